package io.raftify.chaos.round;

import io.raftify.chaos.history.Fate;
import io.raftify.chaos.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Clients that call members at random, each with bursts of calls that do not wait for one another, so that reads are
 * pipelined behind writes on the same leader.
 */
final class Clients {

    private static final int LONGEST_BURST = 4;
    private static final Duration HANGS = Duration.ofSeconds(20);
    private static final Duration AFTER_HEALING = Duration.ofSeconds(15);

    private final Subject subject;
    private final Duration deadline;
    private final History history = new History();
    private final Queue<String> offences = new ConcurrentLinkedQueue<>();
    private final long begin = System.nanoTime();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;
    private volatile @Nullable Availability availability;

    private final Workload workload;

    /** @param round see {@link Workload} */
    Clients(Subject subject, Duration deadline, long round) {
        this.subject = subject;
        this.deadline = deadline;
        // Only a leader whose lease is not in use is replaced before the election timeout.
        this.workload = new Workload(round, round % 3 == 2 ? 400 : 0);
    }

    void start(int count, int callsPerSecond, SplittableRandom random) {
        stopping = false;
        for (int i = 0; i < count; i++) {
            int client = i;
            SplittableRandom own = random.split();
            Thread thread = new Thread(() -> run(client, (double) callsPerSecond / count, own), "chaos-client-" + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    /** Keeps two clients on each member, so that one that does not answer cannot hold up all of them. */
    Availability startOnEachMember(int callsPerSecond, SplittableRandom random) {
        Availability measured = new Availability();
        availability = measured;
        start(2 * subject.members().size(), callsPerSecond, random);
        return measured;
    }

    History stop() {
        stopping = true;
        for (Thread thread : threads) {
            try {
                thread.join(HANGS.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
            if (thread.isAlive()) {
                offences.add("a call hangs: " + thread.getName() + " did not end");
            }
        }
        return history;
    }

    List<String> offences() {
        return List.copyOf(offences);
    }

    private void run(int client, double callsPerSecond, SplittableRandom random) {
        List<String> members = subject.callers();
        String member = members.get(random.nextInt(members.size()));
        while (!stopping) {
            // Mostly the same member, as a caller inside an application would.
            if (random.nextInt(4) == 0) {
                member = members.get(random.nextInt(members.size()));
            }
            if (availability != null) {
                member = members.get(client % members.size());
            }
            int burst = 1 + random.nextInt(LONGEST_BURST);
            List<CompletableFuture<?>> ends = new ArrayList<>();
            long next = System.nanoTime() + (long) (burst * 1e9 / callsPerSecond);
            for (int i = 0; i < burst; i++) {
                ends.add(call(client, member, workload.next(random)));
            }
            for (CompletableFuture<?> end : ends) {
                await(end, member);
            }
            if (!subject.running(member)) {
                // Would only be refused again, and again.
                member = members.get(random.nextInt(members.size()));
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            }
            LockSupport.parkNanos(next - System.nanoTime());
        }
    }

    private void await(CompletableFuture<?> end, String member) {
        try {
            end.get(HANGS.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException hanging) {
            offences.add("a call at " + member + " did not end within " + HANGS);
        } catch (ExecutionException unpromised) {
            offences.add(String.valueOf(unpromised.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private CompletableFuture<Reply> call(int client, String member, Workload.Numbered numbered) {
        return call(client, member, numbered, deadline);
    }

    private CompletableFuture<Reply> call(int client, String member, Workload.Numbered numbered, Duration deadline) {
        long invoked = System.nanoTime();
        return subject.call(member, numbered.id(), numbered.action(), deadline)
                .whenComplete((reply, offence) -> {
                    Availability measured = availability;
                    if (measured != null
                            && reply != null
                            && reply.result() != null
                            && !numbered.action().verb().isRead()) {
                        measured.endOutage();
                    }
                })
                .whenComplete((reply, offence) -> history.add(
                        numbered.ended(client, member, invoked - begin, System.nanoTime() - begin, reply, offence)));
    }

    /**
     * Heals the subject. All members must become ready without a command, and then a write must succeed through each caller. Last, every
     * object is read everywhere. The calls are part of the history.
     */
    void healAndCheck() {
        subject.recover();
        for (String caller : subject.callers()) {
            expectReturn(caller, workload.write(), "a write at " + caller + " failed after healing");
        }
        subject.recover(); // The judge needs those writes on every member.
        readEverything();
    }

    /** A write and a read must succeed through each caller but the sick one. The calls are part of the history. */
    void checkServiceWithout(String sick, String when) {
        for (String caller : subject.callers()) {
            if (!caller.equals(sick)) {
                expectReturn(caller, workload.write(), "a write at " + caller + " failed " + when);
                expectReturn(caller, workload.reads().get(0), "a read at " + caller + " failed " + when);
            }
        }
    }

    private void expectReturn(String caller, Workload.Numbered action, String offence) {
        await(
                call(-1, caller, action, AFTER_HEALING).thenAccept(reply -> {
                    if (reply.fate() != Fate.RETURNED) {
                        offences.add(offence + ": " + reply.reason());
                    }
                }),
                caller);
    }

    private void readEverything() {
        List<CompletableFuture<?>> ends = new ArrayList<>();
        for (String member : subject.callers()) {
            workload.reads().forEach(read -> ends.add(call(-1, member, read)));
        }
        ends.forEach(end -> await(end, "any"));
    }
}
