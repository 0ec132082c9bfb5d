package io.raftify.engine;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.wire.EngineAnswer;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A request to install a snapshot, which outlives a reset of its connection. If the call failed, the engine would close its reader, and
 * begin again with its newest snapshot. A repeated request with the same index joins the peer's running download instead.
 */
final class InstallCall implements MemberTransport.Callback {

    /** The reason with which a member refuses the request while it loads a snapshot. Earlier releases send it too. */
    static final String LOADING = "this member is loading a snapshot";

    private static final long PAUSE_MILLIS = 200;

    /** The peer repeats its own request for a part of the snapshot for about 2 s. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final BiConsumer<Duration, MemberTransport.Callback> transport;
    private final BooleanSupplier isTermCurrent;
    private final MemberTransport.Callback engine;
    private final long deadline;

    /** When the peer was last known to be reachable; null until a connection is reset. One attempt runs at a time. */
    private volatile @Nullable Long reachedAt;

    InstallCall(
            BiConsumer<Duration, MemberTransport.Callback> transport,
            BooleanSupplier isTermCurrent,
            Duration timeout,
            MemberTransport.Callback engine) {
        this.transport = transport;
        this.isTermCurrent = isTermCurrent;
        this.engine = engine;
        this.deadline = System.nanoTime() + timeout.toNanos();
    }

    void send() {
        transport.accept(Duration.ofNanos(Math.max(1_000_000, deadline - System.nanoTime())), this);
    }

    @Override
    public void complete(@Nullable ByteString answer, @Nullable CallFailure failure) {
        long now = System.nanoTime();
        CallFailure.Kind kind = failure == null ? null : failure.kind();
        boolean loads = failure != null && failure.message().contains(LOADING);
        boolean mayLoad = reachedAt != null && (loads || isBusy(answer));
        if (kind == CallFailure.Kind.UNKNOWN || mayLoad) {
            reachedAt = now;
        }
        Long reached = reachedAt;
        boolean notTaken = kind == CallFailure.Kind.NOT_SENT || kind == CallFailure.Kind.REFUSED;
        boolean mayReconnect = notTaken && reached != null && now - reached < RECONNECT_NANOS;
        boolean mayContinue = kind == CallFailure.Kind.UNKNOWN || mayLoad || mayReconnect;
        if (mayContinue && now - deadline < 0 && isTermCurrent.getAsBoolean()) {
            CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::send);
        } else {
            engine.complete(answer, failure);
        }
    }

    private static boolean isBusy(@Nullable ByteString answer) {
        try {
            return answer != null && errorCodeOf(EngineAnswer.parseFrom(answer)) == RaftError.EBUSY.getNumber();
        } catch (InvalidProtocolBufferException reportedToTheEngine) {
            return false;
        }
    }

    private static int errorCodeOf(EngineAnswer answer) throws InvalidProtocolBufferException {
        return answer.hasError()
                ? answer.getError().getCode()
                : InstallSnapshotResponse.parseFrom(answer.getMessage())
                        .getErrorResponse()
                        .getErrorCode();
    }
}
