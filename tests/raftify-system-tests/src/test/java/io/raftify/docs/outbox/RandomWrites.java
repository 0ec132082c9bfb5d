package io.raftify.docs.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.web.client.RestClientException;

/** Sets and removes prices through random members until it is closed. */
final class RandomWrites implements AutoCloseable {

    static final int ITEMS = 2_000;

    private static final int POPULAR_ITEMS = 5;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final Future<?> task;

    RandomWrites(List<ShopProcess> members, long seed) {
        Random random = new Random(seed);
        task = thread.scheduleWithFixedDelay(() -> write(members, random), 0, 200, TimeUnit.MILLISECONDS);
    }

    /** Changes one item several times in a row, so that changes arrive while its effect runs. */
    private void write(List<ShopProcess> members, Random random) {
        ShopProcess member = members.get(random.nextInt(members.size()));
        int item = random.nextInt(random.nextBoolean() ? POPULAR_ITEMS : ITEMS);
        for (int i = random.nextInt(3); i >= 0; i--) {
            long cents = random.nextInt(4) == 0 ? ShopApplication.REMOVED : random.nextInt(1_000_000);
            try {
                if (member.isRunning()) {
                    member.post("/change/" + item + "/" + cents);
                    acknowledged.incrementAndGet();
                }
            } catch (RestClientException duringFault) {
                return; // The map shows whether the change was applied.
            }
        }
    }

    int acknowledged() {
        return acknowledged.get();
    }

    @Override
    public void close() {
        task.cancel(false);
        thread.shutdown();
        try {
            assertThat(thread.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
