package io.raftify.replication.encoding.exact;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Why a tree does not hold a whole value, as far as that decides what a caller receives. */
@NullMarked
public enum LossReason {

    /** A collection has the same elements in another order. */
    ORDER(
            " would have another order, because a comparator is not serialized or a constructor reorders it; use a List or a LinkedHashMap"),

    /** An object lacks its transient fields, but has others. */
    TRANSIENT_FIELDS("; or mark a transient field that is not needed @Derived"),

    OTHER("");

    /** An outcome stores the reason only as this end of its text, so it must never change. */
    private final String ending;

    LossReason(String ending) {
        this.ending = ending;
    }

    /** Decodes the reason from the problem that an outcome of any release holds. */
    public static LossReason ofStored(String problem) {
        return Stream.of(ORDER, TRANSIENT_FIELDS)
                .filter(reason -> problem.endsWith(reason.ending))
                .findFirst()
                .orElse(OTHER);
    }

    String clause(String beginning) {
        return beginning + ending;
    }
}
