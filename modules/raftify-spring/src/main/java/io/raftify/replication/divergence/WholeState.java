package io.raftify.replication.divergence;

import io.raftify.replication.encoding.HashedOutput;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.wire.Checkpoint;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Compares all digests of two builds. Unlike a vote, it counts whatever cannot be compared as a difference. */
final class WholeState {

    /** The digest of a timer table without rows, which stands for the initial value that streamed state does not announce. */
    private static final long NO_TIMERS =
            StateDigests.shortened(HashedOutput.hashOf(new byte[Long.BYTES + Integer.BYTES]));

    private static final long UNKNOWN = 0;

    private final CodeVersion version;
    private final Map<String, Long> digests = new HashMap<>();

    WholeState(CodeVersion version, Checkpoint checkpoint) {
        this.version = version;
        checkpoint
                .getFieldsList()
                .forEach(field -> digests.put(
                        field.getField(),
                        StateDigests.shortened(field.getDigest().toByteArray())));
    }

    /** A field that only one build has differs unless it holds its initial value. */
    Set<String> differencesFrom(WholeState other) {
        Set<String> different = new TreeSet<>();
        Set<FieldForm> unpaired = new HashSet<>(version.fields());
        for (FieldForm theirs : other.version.fields()) {
            FieldForm mine = version.successorOf(theirs).orElse(null);
            unpaired.remove(mine);
            boolean same = mine == null
                    ? other.isInitial(theirs)
                    : digest(mine) != UNKNOWN && digest(mine) == other.digest(theirs);
            if (!same) {
                different.add(mine == null ? theirs.name() : mine.name());
            }
        }
        unpaired.stream().filter(field -> !isInitial(field)).forEach(field -> different.add(field.name()));
        return different;
    }

    /** A checkpoint omits a new field that has its initial value. */
    private long digest(FieldForm field) {
        return digests.getOrDefault(field.name(), field.initial());
    }

    private boolean isInitial(FieldForm field) {
        return digest(field) != UNKNOWN
                && digest(field) == (field.layout() == FieldForm.STREAMED ? NO_TIMERS : field.initial());
    }
}
