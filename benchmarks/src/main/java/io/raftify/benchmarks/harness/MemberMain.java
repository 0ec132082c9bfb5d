package io.raftify.benchmarks.harness;

import com.sun.management.OperatingSystemMXBean;
import io.raftify.benchmarks.contender.Cell;
import io.raftify.benchmarks.contender.Contender;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.contender.Member;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** A process with one or all members of one contender; does what it is told and ends when nobody talks to it any more. */
public final class MemberMain {

    private static final int WRITTEN = 128;

    private final Map<Integer, Member> members = new LinkedHashMap<>();

    private MemberMain(String[] arguments) throws Exception {
        Contender contender = Contender.of(arguments[0]);
        Path directory = Path.of(arguments[1]);
        List<Integer> ports = numbers(arguments[2]);
        for (int index : numbers(arguments[3])) {
            members.put(index, contender.member(index, ports, directory.resolve("n" + (index + 1))));
        }
    }

    /** Arguments: contender, directory, ports, indexes of the members here; lists with commas. */
    public static void main(String[] arguments) {
        ChildJvm.serve(() -> new MemberMain(arguments));
    }

    /** The index of the member of this process that leads, or -1. */
    int leader() {
        for (Map.Entry<Integer, Member> member : members.entrySet()) {
            if (member.getValue().leading()) {
                return member.getKey();
            }
        }
        return -1;
    }

    /** All at once, since some return only when a majority is there. */
    void start() throws InterruptedException {
        List<Thread> starting = members.values().stream()
                .map(member -> new Thread(() -> {
                    try {
                        member.start();
                    } catch (Exception failed) {
                        failed.printStackTrace();
                        Runtime.getRuntime().halt(2);
                    }
                }))
                .toList();
        starting.forEach(Thread::start);
        for (Thread each : starting) {
            each.join();
        }
    }

    /** Writes and reads, one call of each kind at a time. Returns the longest call, in nanoseconds. */
    public long longestCall(Duration time, boolean leases) throws Exception {
        Member member = members.values().iterator().next();
        FutureTask<Long> reads = new FutureTask<>(() -> longest(leases ? member::leaseRead : member::read, time));
        new Thread(reads).start();
        return Math.max(longest(() -> member.write(new byte[WRITTEN]), time), reads.get());
    }

    private static long longest(Callable<Future<?>> call, Duration time) throws Exception {
        long end = System.nanoTime() + time.toNanos();
        long longest = 0;
        for (long begin = System.nanoTime(); begin - end < 0; begin = System.nanoTime()) {
            call.call().get();
            longest = Math.max(longest, System.nanoTime() - begin);
            Thread.sleep(1); // Leaves processor time for the members.
        }
        return longest;
    }

    /** Measures on these members at once, and returns the measurement of the first. */
    Measurement measure(List<Integer> indexes, Cell cell, Duration warmUp, Duration time)
            throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(indexes.size());
        try {
            List<Future<Measurement>> measuring = new ArrayList<>();
            for (int index : indexes) {
                Member member = Objects.requireNonNull(members.get(index), "no such member here");
                measuring.add(threads.submit(() -> member.measure(cell, warmUp, time)));
            }
            for (Future<Measurement> each : measuring) {
                each.get();
            }
            return measuring.get(0).get();
        } finally {
            threads.shutdownNow();
        }
    }

    long cpuNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }

    private static List<Integer> numbers(String list) {
        return Arrays.stream(list.split(",", -1)).map(Integer::valueOf).toList();
    }
}
