package io.raftify.replication.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.client.wire.Retry;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class CallScopesTests {

    private final CallScopes scopes = new CallScopes();

    /** A retry can arrive with the former secret after its client has begun another session. */
    @Test
    void sessionIsNamedByTheHashOfItsOwnSecret() {
        long first = 0x5c2f1ab8512100ebL;
        long second = 0x57f71ef2b4e77acaL;

        assertThat(nameOf("the first secret")).isEqualTo(first);
        assertThat(nameOf("the first secret")).isEqualTo(first);
        assertThat(nameOf("the other secret")).isEqualTo(second);
        assertThat(nameOf("the first secret")).isEqualTo(first);
    }

    private long nameOf(String secret) {
        Retry retry = Retry.newBuilder()
                .setSessionSecret(ByteString.copyFromUtf8(secret))
                .setSequence(1)
                .build();
        return scopes.of("add", "key", retry, Duration.ofSeconds(1)).session().session();
    }
}
