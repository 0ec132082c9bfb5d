package io.raftify.docs.moving;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.core.ConditionFactory;

/** Callers that pay through any instance of either version, and repeat each call until it is answered. */
final class Traffic implements AutoCloseable {

    private static final int CALLERS = 48;
    private static final int ACCOUNTS = 2_000;
    private static final Duration LONG_HOLD = Duration.ofMinutes(10);
    private static final Duration ABANDONED_HOLD = Duration.ofSeconds(2);

    private final List<Service> instances;
    private final ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    private final List<Future<?>> running = new ArrayList<>();
    private final Set<String> paid = ConcurrentHashMap.newKeySet();
    private final Semaphore calls = new Semaphore(CALLERS, true);
    private volatile boolean stopped;

    /** The list of instances changes while the callers run. */
    Traffic(List<Service> instances, long seed) {
        this.instances = instances;
        System.out.println("Seed: " + seed);
        for (int i = 0; i < CALLERS; i++) {
            Random random = new Random(seed + i);
            running.add(threads.submit(() -> {
                while (!stopped) {
                    pay(random);
                }
            }));
        }
    }

    private void pay(Random random) {
        String reference = UUID.randomUUID().toString();
        long payer = 1L + random.nextInt(ACCOUNTS);
        long payee = 1L + random.nextInt(ACCOUNTS);
        long cents = 1L + random.nextInt(50);
        boolean abandons = random.nextInt(10) == 0;
        Duration time = abandons ? ABANDONED_HOLD : LONG_HOLD;
        long id = call(random, service -> service.hold(reference, payer, cents, time));
        if (!abandons && call(random, service -> service.capture(id, payee))) {
            paid.add(reference);
        }
    }

    private <T> T call(Random random, Function<Service, T> call) {
        return patiently()
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .until(() -> callOnce(instances.get(random.nextInt(instances.size())), call), answer -> true);
    }

    private <T> T callOnce(Service service, Function<Service, T> call) {
        calls.acquireUninterruptibly();
        try {
            return call.apply(service);
        } finally {
            calls.release();
        }
    }

    /** Returns when no call is under way. The callers can be in the middle of their payments. */
    void pause() {
        calls.acquireUninterruptibly(CALLERS);
    }

    void proceed() {
        calls.release(CALLERS);
    }

    /** The pause before each call leaves CPU time for a member that starts. */
    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(4)).pollInSameThread().pollInterval(Duration.ofMillis(400));
    }

    void awaitMore() {
        int before = paid.size();
        patiently().until(() -> paid.size() >= before + 100);
    }

    /** Returns the references of the answered payments, once each caller has finished its last one. */
    Set<String> finish() throws Exception {
        stopped = true;
        for (Future<?> caller : running) {
            caller.get(5, TimeUnit.MINUTES);
        }
        return Set.copyOf(paid);
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdownNow();
    }
}
