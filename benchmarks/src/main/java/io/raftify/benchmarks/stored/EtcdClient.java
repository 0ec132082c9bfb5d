package io.raftify.benchmarks.stored;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Four calls of etcd's v3 gRPC API, over one connection. Messages are built by field number. */
final class EtcdClient implements AutoCloseable {

    private static final MethodDescriptor<Empty, Empty> PUT = method("KV/Put");
    private static final MethodDescriptor<Empty, Empty> RANGE = method("KV/Range");
    private static final MethodDescriptor<Empty, Empty> TXN = method("KV/Txn");
    private static final MethodDescriptor<Empty, Empty> STATUS = method("Maintenance/Status");

    private static final int REQUEST_KEY = 1;
    private static final int PUT_VALUE = 2;
    private static final int RANGE_ENTRIES = 2;
    private static final int ENTRY_MOD_REVISION = 3;
    private static final int ENTRY_VALUE = 5;
    private static final int COMPARE_TARGET = 2;
    private static final int COMPARE_KEY = 3;
    private static final int COMPARE_MOD_REVISION = 6;
    private static final int TARGET_MOD_REVISION = 2;
    private static final int TXN_COMPARE = 1;
    private static final int TXN_ON_SUCCESS = 2;
    private static final int TXN_SUCCEEDED = 2;
    private static final int OPERATION_PUT = 2;
    private static final int STATUS_HEADER = 1;
    private static final int STATUS_LEADER = 4;
    private static final int HEADER_MEMBER = 2;

    private final ManagedChannel channel;

    EtcdClient(String address) {
        channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .directExecutor()
                .disableRetry()
                .build();
    }

    boolean isLeader() {
        UnknownFieldSet status = call(STATUS, UnknownFieldSet.newBuilder());
        return number(status, STATUS_LEADER) == number(message(status, STATUS_HEADER), HEADER_MEMBER);
    }

    void put(long id, long balance) {
        call(PUT, putRequest(id, balance));
    }

    /** A linearizable read. */
    long balance(long id) {
        UnknownFieldSet entry = message(call(RANGE, field(REQUEST_KEY, key(id))), RANGE_ENTRIES);
        return bytes(entry, ENTRY_VALUE).asReadOnlyByteBuffer().getLong();
    }

    /** Writes at most 128 keys, etcd's default limit for a transaction. */
    void fill(long from, long to) {
        UnknownFieldSet.Builder transaction = UnknownFieldSet.newBuilder();
        for (long id = from; id < to; id++) {
            transaction.mergeLengthDelimitedField(TXN_ON_SUCCESS, putOperation(id, id));
        }
        call(TXN, transaction);
    }

    /** A linearizable get and a compare-and-swap, repeated on conflict. Returns the new balance. */
    long deposit(long id) {
        for (int attempt = 0; attempt < 1_000; attempt++) {
            UnknownFieldSet entry = message(call(RANGE, field(REQUEST_KEY, key(id))), RANGE_ENTRIES);
            long balance = bytes(entry, ENTRY_VALUE).asReadOnlyByteBuffer().getLong() + 1;
            ByteString unchanged = field(COMPARE_KEY, key(id))
                    .mergeVarintField(COMPARE_TARGET, TARGET_MOD_REVISION)
                    .addField(COMPARE_MOD_REVISION, entry.getField(ENTRY_MOD_REVISION))
                    .build()
                    .toByteString();
            UnknownFieldSet reply = call(
                    TXN,
                    field(TXN_COMPARE, unchanged).mergeLengthDelimitedField(TXN_ON_SUCCESS, putOperation(id, balance)));
            if (number(reply, TXN_SUCCEEDED) != 0) {
                return balance;
            }
        }
        throw new IllegalStateException("1,000 conflicts in a row on key " + id + ". Use more entries.");
    }

    private UnknownFieldSet call(MethodDescriptor<Empty, Empty> method, UnknownFieldSet.Builder request) {
        return ClientCalls.blockingUnaryCall(
                        channel,
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
                        Empty.newBuilder().setUnknownFields(request.build()).build())
                .getUnknownFields();
    }

    private static ByteString putOperation(long id, long balance) {
        return field(OPERATION_PUT, putRequest(id, balance).build().toByteString())
                .build()
                .toByteString();
    }

    private static UnknownFieldSet.Builder putRequest(long id, long balance) {
        return field(REQUEST_KEY, key(id))
                .mergeLengthDelimitedField(
                        PUT_VALUE, ByteString.copyFrom(ByteBuffer.allocate(100).putLong(0, balance)));
    }

    private static ByteString key(long id) {
        return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, id));
    }

    private static UnknownFieldSet.Builder field(int number, ByteString value) {
        return UnknownFieldSet.newBuilder().mergeLengthDelimitedField(number, value);
    }

    private static long number(UnknownFieldSet message, int field) {
        List<Long> values = message.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.get(0);
    }

    private static ByteString bytes(UnknownFieldSet message, int field) {
        return message.getField(field).getLengthDelimitedList().get(0);
    }

    private static UnknownFieldSet message(UnknownFieldSet parent, int field) {
        try {
            return UnknownFieldSet.parseFrom(bytes(parent, field));
        } catch (InvalidProtocolBufferException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static MethodDescriptor<Empty, Empty> method(String name) {
        MethodDescriptor.Marshaller<Empty> marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .build();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
