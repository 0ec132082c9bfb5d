package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.CallFailedException;
import io.raftify.client.ClientOptions;
import io.raftify.client.RaftClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** A client whose listed members are gone. */
@NullMarked
@Tag("slow")
class ClientDiscoveryTests {

    @EnableAutoConfiguration
    @Import(Counter.class)
    static class Application {}

    static class Counter {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("add")
        public int add() {
            return ++count;
        }
    }

    @Test
    void learnedMembersServeUnlessDiscoveryIsOff(@TempDir Path directory) {
        try (Members members = new Members(
                        3,
                        directory,
                        Application.class,
                        "raftify.service.enabled=true",
                        "spring.grpc.server.address=127.0.0.1",
                        "spring.grpc.server.port=0")
                .start()) {
            String listed = members.follower();
            List<String> address = List.of("127.0.0.1:"
                    + members.bean(listed, GrpcServerLifecycle.class).getPort());
            AtomicInteger channels = new AtomicInteger();
            ChannelCredentials plain = InsecureChannelCredentials.create();
            Duration minute = Duration.ofMinutes(1);
            try (RaftClient streaming = new RaftClient(address, plain, minute);
                    RaftClient unary = new RaftClient(address, plain, minute, channel -> channels.incrementAndGet());
                    RaftClient fixed = new RaftClient(
                            address,
                            plain,
                            Duration.ofSeconds(5),
                            ClientOptions.defaults().withDiscovery(false))) {
                await().atMost(minute).until(() -> !unary.call("add", "").isEmpty() && channels.get() == 3);
                fixed.call("add", "");
                int count = Integer.parseInt(streaming.call("add", ""));

                members.stop(listed);

                assertThat(streaming.call("add", "")).isEqualTo("" + (count + 1));
                assertThat(unary.call("add", "")).isEqualTo("" + (count + 2));
                assertThatThrownBy(() -> fixed.call("add", "")).isInstanceOf(CallFailedException.class);
            }
        }
    }
}
