package io.raftify.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

/**
 * A leader's statement on an append that it will not count the response toward a lease. It is a field that the engine does not define,
 * so a member of preview 3 ignores it and never sends it.
 */
final class LeaseWaiver {

    private static final int FIELD = 1_000;

    private static final ByteString ENCODED = UnknownFieldSet.newBuilder()
            .addField(FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build()
            .toByteString();

    private LeaseWaiver() {}

    static ByteString addTo(ByteString append) {
        return append.concat(ENCODED);
    }

    static boolean isOn(AppendEntriesRequest append) {
        return append.getUnknownFields().hasField(FIELD);
    }
}
