package io.raftify.replication.deploy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.replication.wire.CommandOutcome;
import io.raftify.replication.wire.OutcomeRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a retry from getting other {@linkplain RunningHash details} than the first caller got.
 *
 * <p>For example, build X throws {@code Declined(missing=30)}, and a member of build Y computes 38 for that call. The next seal shows the
 * difference, and the member copies the outcomes of X. If no peer has them any more, the outcome is <em>lost</em>, and a retry gets an
 * error. A seal has one sum for each command, so the member loses all unchecked exceptions of that command.
 *
 * <p>Any thread may call {@link #forCaller}. The other methods are called between entries.
 *
 * <p>A member can continue after some smaller differences in a replay, such as another field of an exception. An only voter also continues
 * if a result has another type, or has its values in another order. Only a member that had run the call before the crash knows that its
 * outcome has changed.
 */
public final class RetriedOutcomes {

    private static final String UNAVAILABLE =
            "it is no longer available, because a member has replayed the call with edited code, which computes another outcome; do not repeat the call with a new key, but read its effect with a query";

    /** By command, the outcomes that neither the replay record nor a seal has checked. */
    private final Map<Integer, OutcomeRange> unchecked = new HashMap<>();

    /** One range for each command bounds the size. A later loss widens it. */
    private final Map<Integer, OutcomeRange> lost = new ConcurrentHashMap<>();

    RetriedOutcomes() {}

    /** The error that a retry gets in place of that outcome. */
    public static CommandOutcome unavailable(CommandOutcome outcome) {
        return CommandOutcome.newBuilder()
                .setIndex(outcome.getIndex())
                .setCommand(outcome.getCommand())
                .setVersion(outcome.getVersion())
                .setCodec(outcome.getCodec())
                .setValue(ByteString.EMPTY)
                .setResultProblem(UNAVAILABLE)
                .build();
    }

    /** This member has computed the details of a call that another build may have answered. */
    void computed(CommandOutcome outcome) {
        OutcomeRange range = OutcomeRange.newBuilder()
                .setCommand(outcome.getCommand().hashCode())
                .setFirst(outcome.getIndex())
                .setLast(outcome.getIndex())
                .setResults(!outcome.hasException())
                .build();
        unchecked.merge(range.getCommand(), range, RetriedOutcomes::join);
    }

    /** The state has matched the seal of that mark, except for the details of these commands. */
    void sealed(long mark, Set<Integer> otherDetails) {
        for (OutcomeRange range : List.copyOf(unchecked.values())) {
            if (range.getFirst() > mark) {
                continue;
            }
            if (otherDetails.contains(range.getCommand())) {
                lost.merge(range.getCommand(), upTo(range, mark), RetriedOutcomes::join);
            }
            if (range.getLast() > mark) {
                unchecked.put(
                        range.getCommand(), range.toBuilder().setFirst(mark + 1).build());
            } else {
                unchecked.remove(range.getCommand());
            }
        }
    }

    private static OutcomeRange join(OutcomeRange one, OutcomeRange other) {
        return one.toBuilder()
                .setFirst(Math.min(one.getFirst(), other.getFirst()))
                .setLast(Math.max(one.getLast(), other.getLast()))
                .setResults(one.getResults() || other.getResults())
                .build();
    }

    private static OutcomeRange upTo(OutcomeRange range, long index) {
        return range.toBuilder().setLast(Math.min(index, range.getLast())).build();
    }

    /** What a snapshot or a copy carries. */
    List<OutcomeRange> lost() {
        return List.copyOf(lost.values());
    }

    /** @param keptThrough the entry up to which this member may still have its own outcomes, because a copy brings only later rows */
    void restore(List<OutcomeRange> ranges, long keptThrough) {
        unchecked.clear();
        lost.values().removeIf(own -> own.getFirst() > keptThrough);
        lost.replaceAll((command, own) -> upTo(own, keptThrough));
        ranges.forEach(range -> lost.merge(range.getCommand(), range, RetriedOutcomes::join));
    }

    /** Returns the stored outcome, or the error that replaces it. */
    byte[] forCaller(byte[] stored) {
        if (lost.isEmpty()) {
            return stored;
        }
        try {
            CommandOutcome outcome = CommandOutcome.parseFrom(stored);
            return isLost(outcome) ? unavailable(outcome).toByteArray() : stored;
        } catch (InvalidProtocolBufferException unreadable) {
            // The caller reports that.
            return stored;
        }
    }

    private boolean isLost(CommandOutcome outcome) {
        OutcomeRange range = lost.get(outcome.getCommand().hashCode());
        return range != null
                && range.getFirst() <= outcome.getIndex()
                && outcome.getIndex() <= range.getLast()
                && (outcome.hasException() || range.getResults());
    }
}
