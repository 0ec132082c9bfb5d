package io.raftify.benchmarks.peers;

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
import io.grpc.stub.StreamObserver;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Four calls of etcd's v3 gRPC API, over one connection. Messages are built by field number. */
final class EtcdClient implements AutoCloseable {

    private static final MethodDescriptor<Empty, Empty> PUT = method("KV/Put");
    private static final MethodDescriptor<Empty, Empty> RANGE = method("KV/Range");
    private static final MethodDescriptor<Empty, Empty> TXN = method("KV/Txn");
    private static final MethodDescriptor<Empty, Empty> STATUS = method("Maintenance/Status");

    private static final int REQUEST_KEY = 1;
    private static final int PUT_VALUE = 2;
    private static final int RANGE_END = 2;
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

    private static final int PAGE = 10_000;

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
        return balance(message(call(RANGE, field(REQUEST_KEY, key(id))), RANGE_ENTRIES));
    }

    /** Writes at most 128 keys, etcd's default limit for a transaction. */
    void fill(long from, long to) {
        UnknownFieldSet.Builder transaction = UnknownFieldSet.newBuilder();
        for (long id = from; id < to; id++) {
            transaction.mergeLengthDelimitedField(TXN_ON_SUCCESS, putOperation(id, id));
        }
        call(TXN, transaction);
    }

    /** The sum of the balances of the ids before {@code to}. */
    long total(long to) {
        long total = 0;
        for (long from = 0; from < to; from += PAGE) {
            UnknownFieldSet page = call(
                    RANGE,
                    field(REQUEST_KEY, key(from)).mergeLengthDelimitedField(RANGE_END, key(Math.min(to, from + PAGE))));
            for (ByteString entry : page.getField(RANGE_ENTRIES).getLengthDelimitedList()) {
                total += balance(parse(entry));
            }
        }
        return total;
    }

    /** A linearizable get and a compare-and-swap, repeated on conflict. Returns the new balance. */
    long deposit(long id) {
        return depositLater(id).join();
    }

    CompletableFuture<Long> depositLater(long id) {
        return depositLater(id, 1);
    }

    private CompletableFuture<Long> depositLater(long id, int attempt) {
        if (attempt > 1_000) {
            throw new IllegalStateException("1,000 conflicts in a row on key " + id + ". Use more entries.");
        }
        return send(RANGE, field(REQUEST_KEY, key(id))).thenCompose(range -> {
            UnknownFieldSet entry = message(range, RANGE_ENTRIES);
            long balance = balance(entry) + 1;
            ByteString unchanged = field(COMPARE_KEY, key(id))
                    .mergeVarintField(COMPARE_TARGET, TARGET_MOD_REVISION)
                    .addField(COMPARE_MOD_REVISION, entry.getField(ENTRY_MOD_REVISION))
                    .build()
                    .toByteString();
            return send(
                            TXN,
                            field(TXN_COMPARE, unchanged)
                                    .mergeLengthDelimitedField(TXN_ON_SUCCESS, putOperation(id, balance)))
                    .thenCompose(reply -> number(reply, TXN_SUCCEEDED) != 0
                            ? CompletableFuture.completedFuture(balance)
                            : depositLater(id, attempt + 1));
        });
    }

    private UnknownFieldSet call(MethodDescriptor<Empty, Empty> method, UnknownFieldSet.Builder request) {
        return ClientCalls.blockingUnaryCall(channel, method, deadline(), wrap(request))
                .getUnknownFields();
    }

    private CompletableFuture<UnknownFieldSet> send(
            MethodDescriptor<Empty, Empty> method, UnknownFieldSet.Builder request) {
        CompletableFuture<UnknownFieldSet> reply = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(channel.newCall(method, deadline()), wrap(request), new StreamObserver<>() {
            @Override
            public void onNext(Empty message) {
                reply.complete(message.getUnknownFields());
            }

            @Override
            public void onError(Throwable failure) {
                reply.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        return reply;
    }

    private static CallOptions deadline() {
        return CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static Empty wrap(UnknownFieldSet.Builder request) {
        return Empty.newBuilder().setUnknownFields(request.build()).build();
    }

    private static long balance(UnknownFieldSet entry) {
        return bytes(entry, ENTRY_VALUE).asReadOnlyByteBuffer().getLong();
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
        return parse(bytes(parent, field));
    }

    private static UnknownFieldSet parse(ByteString bytes) {
        try {
            return UnknownFieldSet.parseFrom(bytes);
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
