package io.raftify.replication.replay;

import com.google.protobuf.ByteString;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.deploy.ResultHash;
import io.raftify.replication.wire.CommandOutcome;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What one command produced, reduced to what a refactoring leaves unchanged.
 *
 * @param entry tells this entry from another one at the same index, as after a restore from a backup
 * @param form identifies the result type, or is {@link #THREW}; the type and message of an exception are free to change
 * @param value the hash of the result
 */
record OutcomeHash(long index, int entry, int form, int value) {

    private static final int THREW = 0;

    /** The form of a result is always odd. */
    private static final int EXACT = 2;

    private static final int FIELDS = 4;

    private static final int CBOR_ARRAY = 4;

    /** What each byte adds to a hash. */
    private static final int[] MIXED =
            IntStream.range(0, 256).map(each -> mix((byte) each)).toArray();

    static OutcomeHash of(CommittedCommand command, CommandOutcome outcome) {
        int entry = command.id().hashCode();
        return outcome.hasException()
                ? new OutcomeHash(command.index(), entry, THREW, 0)
                : new OutcomeHash(command.index(), entry, Long.hashCode(outcome.getResultForm()) | 1, hash(outcome));
    }

    /**
     * A second hash, which also depends on the order of the values and on the type of an exception. It follows the first one in the
     * record, where earlier releases skip it.
     *
     * @param resultHash the outcome's {@link ResultHash}
     */
    static OutcomeHash exact(CommittedCommand command, CommandOutcome outcome, long resultHash) {
        int value = outcome.hasException() ? outcome.getException().getType().hashCode() : Long.hashCode(resultHash);
        return new OutcomeHash(command.index(), command.id().hashCode(), EXACT, value);
    }

    /** What the record keeps of an outcome: the two hashes above, and for an exception a third one of its fields. */
    static List<OutcomeHash> all(CommittedCommand command, CommandOutcome outcome, long resultHash) {
        OutcomeHash first = of(command, outcome);
        OutcomeHash second = exact(command, outcome, resultHash);
        if (!outcome.hasException()) {
            return List.of(first, second);
        }
        int fields = Long.hashCode(ResultHash.ofFields(outcome.getException()));
        return List.of(first, second, new OutcomeHash(first.index, first.entry, FIELDS, fields));
    }

    boolean threw() {
        return form == THREW;
    }

    /** Ignores the order of the bytes in a composite result: hash tables iterate differently after a restart. */
    private static int hash(CommandOutcome outcome) {
        ByteString value = outcome.getValue();
        int majorType = value.isEmpty() ? 0 : Byte.toUnsignedInt(value.byteAt(0)) >> 5;
        boolean scalar = outcome.getCodec().equals("cbor") && (majorType & ~1) != CBOR_ARRAY;
        int hash = 0;
        for (int i = 0; i < value.size(); i++) {
            hash = (scalar ? hash * 31 : hash) + MIXED[Byte.toUnsignedInt(value.byteAt(i))];
        }
        return hash + outcome.getResultChecksum();
    }

    private static int mix(byte value) {
        int mixed = (value + 129) * 0x9E3779B1;
        mixed = (mixed ^ (mixed >>> 15)) * 0x85EBCA6B;
        return mixed ^ (mixed >>> 13);
    }
}
