package io.raftify.cli;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The bean whose data is in {@code bc57241/ledger.zip}. It compiles against that release too; changing it invalidates the data. */
class Ledger implements StreamedState {

    enum Kind {
        PAYMENT,
        REFUND
    }

    record Booking(Kind kind, long amount, List<String> tags) {}

    /** Set only while the data is recorded, so that a replay of {@link #hang} would show in the state. */
    static volatile boolean hanging;

    @ReplicatedState
    private final Map<String, SortedMap<Integer, Booking>> accounts = new TreeMap<>();

    @ReplicatedState
    private final AtomicLong total = new AtomicLong();

    @ReplicatedState
    private List<String> stamps = List.of();

    @ReplicatedState(rollback = false)
    private long attempts;

    private long streamedAttempts;

    @ReplicatedCommand("pay")
    public long pay(@IdempotencyKey String key, long amount, Set<String> tags) {
        attempts++;
        streamedAttempts++;
        SortedMap<Integer, Booking> account = accounts.computeIfAbsent(key, unused -> new TreeMap<>());
        account.put(
                account.size(),
                new Booking(amount < 0 ? Kind.REFUND : Kind.PAYMENT, amount, List.copyOf(new TreeSet<>(tags))));
        if (total.addAndGet(amount) < 0) {
            throw new IllegalStateException("overdrawn by " + key);
        }
        return total.get();
    }

    @ReplicatedCommand("stamp")
    public String stamp(CommandContext context) {
        String stamp = context.commandId() + " " + context.index() + " " + context.term() + " " + context.proposer()
                + " " + context.time() + " " + context.random().nextInt() + " " + context.uuid();
        stamps = Stream.concat(stamps.stream(), Stream.of(stamp)).toList();
        return stamp;
    }

    @ReplicatedCommand("hang")
    public void hang(@IdempotencyKey String key) throws InterruptedException {
        total.addAndGet(1_000_000);
        while (hanging) {
            Thread.sleep(10);
        }
    }

    @ReplicatedQuery
    public String state() {
        return accounts + "\n" + total + " " + attempts + " " + streamedAttempts + "\n" + String.join("\n", stamps);
    }

    @Override
    public StateSnapshot snapshot() {
        long value = streamedAttempts;
        return out -> new DataOutputStream(out).writeLong(value);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        streamedAttempts = new DataInputStream(in).readLong();
    }
}
