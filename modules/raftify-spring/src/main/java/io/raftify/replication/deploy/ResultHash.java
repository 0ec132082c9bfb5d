package io.raftify.replication.deploy;

import com.google.protobuf.ByteString;
import io.raftify.replication.hash.TreeHash;
import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandOutcome;
import java.util.Map;

/** Hashes the outcome of a command, so that two builds can compare it. See {@link TreeHash} for what counts. */
public final class ResultHash {

    private static final int ARRAY = 4;
    private static final int MAP = 5;

    private ResultHash() {}

    public static long of(CommandOutcome outcome) {
        byte[] value = outcome.getValue().toByteArray();
        int majorType = value.length == 0 ? 0 : Byte.toUnsignedInt(value[0]) >> 5;
        boolean composite = outcome.getCodec().equals("cbor") && (majorType == ARRAY || majorType == MAP);
        return mix(composite ? TreeHash.of(value) : TreeHash.ofBytes(value), outcome.getResultChecksum());
    }

    /** Hashes what a caller can read of an exception besides its type and its text. It is 0 if there is nothing. */
    public static long ofFields(BusinessException exception) {
        long hash = 0;
        for (Map.Entry<String, ByteString> field : exception.getFieldsMap().entrySet()) {
            long value = TreeHash.of(field.getValue().toByteArray());
            hash += value == TreeHash.NULL ? 0 : mix(TreeHash.ofText(field.getKey()), value);
        }
        BusinessException cause = exception.getCause();
        return exception.hasCause() ? mix(mix(hash, TreeHash.ofText(cause.getType())), ofFields(cause)) : hash;
    }

    static long mix(long hash, long next) {
        return TreeHash.mix(hash, next);
    }
}
