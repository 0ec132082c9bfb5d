package io.raftify.chaos.process;

import io.raftify.chaos.history.Action;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Gives some changes an idempotency key and repeats them a few snapshots later. A member that has lost the key applies the change twice. */
@NullMarked
final class KeyedChanges {

    private static final int KEYED_ONE_IN = 4;
    private static final int RETRY_DISTANCE = 10;

    private record Acknowledged(long id, Action action, UUID key) {}

    private final SharedObjects objects;
    private final Queue<Acknowledged> acknowledged = new ArrayBlockingQueue<>(2 * RETRY_DISTANCE);

    KeyedChanges(SharedObjects objects) {
        this.objects = objects;
    }

    CompletableFuture<String> call(long id, Action action) {
        return switch (action.verb()) {
            case READ -> objects.read(action);
            case LEASE_READ -> objects.leaseRead(action);
            default -> change(id, action);
        };
    }

    private CompletableFuture<String> change(long id, Action action) {
        if (id % KEYED_ONE_IN != 0) {
            return objects.change(id, action, null, null);
        }
        Acknowledged earlier = acknowledged.size() >= RETRY_DISTANCE ? acknowledged.poll() : null;
        if (earlier != null) {
            var unused = objects.change(earlier.id(), earlier.action(), earlier.key(), null);
        }
        UUID key = UUID.randomUUID();
        CompletableFuture<String> call = objects.change(id, action, key, null);
        var unused = call.thenRun(() -> acknowledged.offer(new Acknowledged(id, action, key)));
        return call;
    }
}
