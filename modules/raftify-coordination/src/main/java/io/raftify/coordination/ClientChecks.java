package io.raftify.coordination;

import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.ValueTable.Operation;
import io.raftify.coordination.ValueTable.Space;
import io.raftify.coordination.ValueTable.Write;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Repeats the callers' checks on a member, because the tables apply whatever is in the log. It admits only what the adapters send. */
final class ClientChecks {

    private static final Pattern OWNER = Pattern.compile("[\\w-]{1,32}@[\\w-]{1,64}");
    private static final int MAX_CLIENT_LENGTH = 64;
    private static final long MIN_RETENTION_MILLIS = 1_000;

    private ClientChecks() {}

    static Change change(@Nullable Change change) {
        if (change == null || change.operation() == null || change.owners() == null) {
            throw invalid("it is incomplete");
        }
        List<String> owners = change.owners();
        require(owners.size() <= LockClient.BATCH, "it has more than " + LockClient.BATCH + " owners");
        require(
                owners.stream()
                        .allMatch(owner -> owner != null && OWNER.matcher(owner).matches()),
                "an owner's id is malformed");
        Arguments.name("lock name", change.name());
        boolean validTtl = LockClient.supports(Duration.ofMillis(change.ttlMillis()));
        switch (change.operation()) {
            case TRY, ENQUEUE -> require(owners.size() == 1, "it must have one owner");
            case RENEW, RELEASE -> validTtl |= change.ttlMillis() == 0;
            case EXPIRE -> throw onlyMembers("expire locks");
        }
        require(validTtl, "a lease must be from one second to one day");
        return change;
    }

    static Write write(@Nullable Write write) {
        if (write == null || write.space() == null || write.operation() == null) {
            throw invalid("it is incomplete");
        }
        Operation operation = write.operation();
        boolean removal = write.value() == null;
        boolean permitted = switch (write.space()) {
            case SHEDLOCK -> operation == Operation.SWAP_BACKDATED || (operation == Operation.SWAP && !removal);
            case METADATA -> operation == Operation.SET || operation == Operation.SWAP;
            case BUCKETS ->
                removal
                        ? operation == Operation.SET
                        : operation == Operation.SWAP || operation == Operation.SWAP_OR_RESERVE;
        };
        if (!permitted) {
            throw onlyMembers("make this write to " + write.space());
        }
        Arguments.name("key", write.key());
        for (String value : new @Nullable String[] {write.withoutClient().expected(), write.value()}) {
            if (value != null) {
                Arguments.text("value", value, Values.MAX_VALUE_LENGTH);
            }
        }
        long minTtlMillis = write.space() == Space.METADATA && !removal ? MIN_RETENTION_MILLIS : 0;
        require(write.ttlMillis() >= minTtlMillis, "its time to live must be at least " + minTtlMillis + " ms");
        String client = write.client();
        require(client == null || client.length() <= MAX_CLIENT_LENGTH, "the client's id is too long");
        return write;
    }

    static void read(@Nullable Space space, @Nullable String key) {
        require(space != null, "it is incomplete");
        if (space == Space.SHEDLOCK) {
            throw onlyMembers("read the tokens of ShedLock's locks");
        }
        Arguments.text("key", key, Arguments.MAX_NAME_LENGTH);
    }

    static IllegalArgumentException onlyMembers(String action) {
        return new IllegalArgumentException(
                "The call was rejected: only members may " + action + ". Use RaftLocks or one of its adapters.");
    }

    private static void require(boolean valid, String cause) {
        if (!valid) {
            throw invalid(cause);
        }
    }

    private static IllegalArgumentException invalid(String cause) {
        return new IllegalArgumentException(
                "The call was rejected: " + cause + ". Use RaftLocks or one of its adapters.");
    }
}
