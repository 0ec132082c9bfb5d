package io.raftify.replication;

import java.util.Set;

/**
 * The replicated state of members differs, although they applied the same entries: the state was changed outside a
 * command, or a command did not do the same everywhere. Published as an application event by every member that finds out,
 * once for each index.
 *
 * <p>A diverged member normally copies the leader's state. If a majority shares another state, that one counts instead. The exception
 * is a leader that has already given callers results which differ from the majority's: its state stays.
 *
 * @param index of the entry after which the members were compared
 * @param odd members whose state is not the one that counts, and that copy it or stop serving; empty while that is undecided
 * @param fields in which they differ, as {@code bean.field}
 */
public record StateDivergence(long index, Set<String> odd, Set<String> fields) {

    public StateDivergence {
        odd = Set.copyOf(odd);
        fields = Set.copyOf(fields);
    }
}
