package io.raftify.member.dedup;

import com.google.protobuf.ByteString;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.wire.Key;
import io.raftify.seam.KeyBudget;
import io.raftify.seam.MigratedKeys;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What became of commands that were called with a {@link io.raftify.node.CallKey}, whoever called them. Forgotten after a day
 * by the log's time, the oldest first when there are too many. Used at format level 1; see {@link StoredKeys}.
 *
 * <p>Which keys are known follows from the log alone. How many bytes their outcomes have does not, so when there are too many
 * of those, results are dropped, oldest first, and their keys stay known.
 */
final class KeyedOutcomes implements KeyStore {

    static final Duration KEPT = Duration.ofDays(1);
    static final int MOST = 100_000;
    static final long MOST_BYTES = 64L << 20;

    /** The first call with a key, and when it was applied, by the log's time. */
    record Kept(Key call, Outcome outcome, long since) {}

    /** By the names of the keys, oldest first. */
    private final LinkedHashMap<ByteString, Kept> outcomes = new LinkedHashMap<>();

    /** Those whose results are there, oldest first. */
    private final ArrayDeque<ByteString> whole = new ArrayDeque<>();

    private long bytes;
    private long newestSince;
    private long evictedEarly;
    private long droppedResults;
    private volatile Usage usage = new Usage(0, 0, 0, new KeyBudget(null, MOST, 0, 0, 0));

    @Override
    public Usage usage() {
        return usage;
    }

    private void publishUsage() {
        long oldestSince = outcomes.isEmpty() ? 0 : outcomes.values().iterator().next().since;
        usage = new Usage(
                outcomes.size(), oldestSince, evictedEarly, new KeyBudget(null, MOST, bytes, 0, droppedResults));
    }

    @Override
    public void expire(LogTime time, boolean paced) {
        expire(time.agreed());
    }

    @Override
    public boolean admit() {
        return true;
    }

    /** Removes all keys, oldest first. This object must not be used afterward, except for {@link #usage()}. */
    void drain(Consumer<Kept> receiver) {
        whole.clear();
        for (Iterator<Kept> oldestFirst = outcomes.values().iterator(); oldestFirst.hasNext(); oldestFirst.remove()) {
            receiver.accept(oldestFirst.next());
        }
    }

    void expire(long now) {
        Iterator<Map.Entry<ByteString, Kept>> oldestFirst = outcomes.entrySet().iterator();
        while (oldestFirst.hasNext()) {
            Map.Entry<ByteString, Kept> oldest = oldestFirst.next();
            if (now - oldest.getValue().since <= KEPT.toMillis() && outcomes.size() <= MOST) {
                return;
            }
            bytes -= oldest.getValue().outcome.weight();
            oldestFirst.remove();
            if (oldest.getKey().equals(whole.peek())) {
                whole.remove();
            }
            if (Math.max(now, newestSince) - oldest.getValue().since <= KEPT.toMillis()) {
                evictedEarly++;
            }
            publishUsage();
        }
    }

    /** What became of the first call with the key; null if this is the first. */
    @Override
    public @Nullable Outcome find(Key call) {
        Kept kept = outcomes.get(call.getName());
        if (kept == null) {
            return null;
        }
        return kept.call.getForm() != call.getForm() || kept.call.getArguments().equals(call.getArguments())
                ? kept.outcome
                : Outcome.of(Outcome.Kind.KEY_REUSED);
    }

    /** Keeps the outcome of the first call with the key. */
    @Override
    public void keep(Key inEntry, Outcome outcome, long now) {
        // A copy: a view into the entry would keep the whole command for a day.
        Key call = Key.newBuilder()
                .setName(ByteString.copyFrom(inEntry.getName().asReadOnlyByteBuffer()))
                .setForm(inEntry.getForm())
                .setArguments(ByteString.copyFrom(inEntry.getArguments().asReadOnlyByteBuffer()))
                .build();
        outcomes.put(call.getName(), new Kept(call, outcome, now));
        whole.add(call.getName());
        bytes += outcome.weight();
        while (bytes > MOST_BYTES) {
            droppedResults++;
            outcomes.computeIfPresent(whole.remove(), (name, kept) -> {
                bytes -= kept.outcome.weight();
                return new Kept(kept.call, Outcome.of(Outcome.Kind.NOT_KEPT), kept.since);
            });
        }
        newestSince = now;
        publishUsage();
    }

    /** Migrated keys are the oldest. */
    @Override
    public boolean hasMigratedKeys() {
        return !outcomes.isEmpty() && outcomes.keySet().iterator().next().size() == MigratedKeys.NAME_BYTES;
    }

    int size() {
        return outcomes.size();
    }

    long bytes() {
        return bytes;
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeInt(outcomes.size());
        for (Kept kept : outcomes.values()) {
            byte[] call = kept.call.toByteArray();
            out.writeInt(call.length);
            out.write(call);
            out.writeLong(kept.since);
            kept.outcome.write(out);
        }
    }

    static KeyedOutcomes read(DataInputStream in) throws IOException {
        return read(in, in.readInt());
    }

    static KeyedOutcomes read(DataInputStream in, int count) throws IOException {
        KeyedOutcomes read = new KeyedOutcomes();
        for (int i = 0; i < count; i++) {
            Key call = Key.parseFrom(in.readNBytes(in.readInt()));
            long since = in.readLong();
            Outcome outcome = Outcome.read(in);
            read.outcomes.put(call.getName(), new Kept(call, outcome, since));
            read.whole.add(call.getName());
            read.bytes += outcome.weight();
            read.newestSince = since;
        }
        read.publishUsage();
        return read;
    }
}
