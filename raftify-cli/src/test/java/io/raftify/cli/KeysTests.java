package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureChannelCredentials;
import io.raftify.client.RaftClient;
import io.raftify.node.KeyPolicy;
import io.raftify.seam.InternalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("extended")
class KeysTests {

    private static final String EXPOSED = "--management.endpoints.web.exposure.include=raft,raftkeys";
    private static final String WRITABLE = "--management.endpoint.raftkeys.access=unrestricted";

    @Test
    void policyIsShownChangedAndValidated(@TempDir Path directory) {
        try (WebMember member = WebMember.start(directory, List.of(), EXPOSED, WRITABLE);
                // With a customizer, calls are unary and have no session.
                RaftClient client = new RaftClient(
                        List.of(member.service()),
                        InsecureChannelCredentials.create(),
                        Duration.ofMinutes(1),
                        channel -> {})) {
            InternalNode node = member.context().getBean(InternalNode.class);
            client.call("names.add", "[\"generated\"]");
            assertThat(member.succeeds("keys").out())
                    .as("a generated key is short-lived")
                    .containsPattern("Keys +1 of")
                    .containsPattern("Oldest +0s")
                    .containsPattern("Retention +24h");
            client.call("names.add", "[\"chosen\"]", "order-1");
            await().until(() -> !node.keyRetention().oldestAge().isZero());

            member.succeeds("keys", "--retention=2d", "--minimum=3h");
            assertThat(member.succeeds("keys", "--budget=64ki").out()).contains("2 of 128", "48h", "3h", "64KB");
            assertThat(member.run("keys", "--retention=30m").err()).contains("minimum of 3h", "to 30m or less");
            for (String invalid : List.of(
                    "--retention=86400",
                    "--retention=1h",
                    "--retention=99999999999999999d",
                    "--minimum=-1s",
                    "--minimum=",
                    "--budget=1KB",
                    "--budget=lots",
                    "--budget=99999999999TB")) {
                var run = member.run("keys", invalid);
                assertThat(run.exitCode()).as("%s", run).isEqualTo(Failure.REFUSED);
                assertThat(run.err()).contains("Key policy not changed");
            }
            assertThat(node.keyBudget().policy())
                    .isEqualTo(new KeyPolicy(Duration.ofDays(2), Duration.ofHours(3), 64 << 10));
        }
    }

    @Test
    @Tag("slow")
    void anonymousChangeIsRejectedWithSpringSecurity(@TempDir Path directory) {
        try (WebMember member = WebMember.start(
                directory,
                List.of(SecurityTests.ApiOnly.class),
                EXPOSED,
                WRITABLE,
                "--spring.autoconfigure.exclude=")) {
            assertThat(member.run("keys", "--budget=1GB").err()).contains("allow-anonymous");
        }
    }
}
