package io.raftify.docs.journals;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.docs.outbox.ShopProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Transfers money through random members. Each transfer has its own amount, and is repeated until it is answered. */
final class Callers implements AutoCloseable {

    private static final int CALLERS = 4;
    private static final int ACCOUNTS = 10;

    /** Leaves CPU time for a member that starts. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private record Transfer(Amount debit, Amount credit) {}

    private final ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    private final List<Future<?>> running = new ArrayList<>();
    private final List<List<Transfer>> answeredByCaller = new ArrayList<>();
    private final AtomicLong amounts = new AtomicLong();
    private volatile boolean stopped;

    Callers(List<ShopProcess> members, long seed) {
        System.out.println("Seed: " + seed);
        for (int i = 0; i < CALLERS; i++) {
            Random random = new Random(seed + i);
            List<Transfer> answered = new CopyOnWriteArrayList<>();
            answeredByCaller.add(answered);
            running.add(threads.submit(() -> {
                while (!stopped) {
                    answered.add(transfer(members, random));
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }));
        }
    }

    private Transfer transfer(List<ShopProcess> members, Random random) {
        long cents = amounts.incrementAndGet();
        int from = random.nextInt(ACCOUNTS);
        int to = random.nextInt(ACCOUNTS);
        String path = "/transfer/" + UUID.randomUUID() + "/" + from + "/" + to + "/" + cents;
        JournalFaultTests.patiently().untilAsserted(() -> {
            ShopProcess member = members.get(random.nextInt(members.size()));
            assertThat(member.isRunning()).isTrue();
            member.post(path);
        });
        return new Transfer(new Amount(from, -cents), new Amount(to, cents));
    }

    void awaitMore() {
        int before = answered();
        JournalFaultTests.patiently().until(() -> answered() >= before + 25);
    }

    private int answered() {
        return answeredByCaller.stream().mapToInt(List::size).sum();
    }

    /** Returns when each transfer has its answer. */
    void finish() throws Exception {
        stopped = true;
        for (Future<?> caller : running) {
            caller.get(3, TimeUnit.MINUTES);
        }
    }

    void assertEachTransferIsOnceAndInOrderIn(List<Amount> rows) {
        assertThat(rows).hasSize(2 * answered());
        List<Transfer> stored = IntStream.range(0, answered())
                .mapToObj(i -> new Transfer(rows.get(2 * i), rows.get(2 * i + 1)))
                .toList();
        for (List<Transfer> answered : answeredByCaller) {
            assertThat(stored).filteredOn(answered::contains).isEqualTo(answered);
        }
        System.out.println("The database has all " + answered() + " transfers.");
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdownNow();
    }
}
