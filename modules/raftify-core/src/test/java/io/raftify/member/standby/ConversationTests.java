package io.raftify.member.standby;

import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;
import io.raftify.member.ConnectedTransport;
import io.raftify.member.wire.StandbyRequest;
import io.raftify.transport.CallFailure;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A standby reports these messages beside those of its local failures, so they must name the peer. */
@NullMarked
class ConversationTests {

    @Test
    void refusalNamesThePeer() {
        try (Conversation conversation = new Conversation(new Refusing(), "n2", Duration.ofMinutes(1), () -> true)) {
            assertThatIOException()
                    .isThrownBy(() -> conversation.request(StandbyRequest.newBuilder()))
                    .withMessage("the call to n2 failed: it is busy");
        }
    }

    @Test
    void silenceNamesThePeer() {
        try (Conversation conversation = new Conversation(new Refusing(), "n2", Duration.ofMinutes(1), () -> false)) {
            assertThatIOException()
                    .isThrownBy(() -> conversation.request(StandbyRequest.newBuilder()))
                    .withMessage("n2 does not answer");
        }
    }

    private static final class Refusing extends ConnectedTransport {

        @Override
        public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
            callback.complete(null, new CallFailure(CallFailure.Kind.REFUSED, "it is busy"));
        }
    }
}
