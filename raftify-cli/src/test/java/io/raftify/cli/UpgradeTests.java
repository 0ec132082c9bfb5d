package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.member.FreePorts;
import io.raftify.node.FormatStatus;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code raftify upgrade} from format level 4, which makes commands atomic by default. */
@NullMarked
@Tag("slow")
class UpgradeTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    static class Logins {
        @ReplicatedState
        int failures;

        @ReplicatedCommand("logins.attempt")
        public void attempt(boolean valid) {
            if (!valid) {
                failures++;
                throw new IllegalArgumentException("wrong password");
            }
        }

        @ReplicatedQuery
        public int failures() {
            return failures;
        }
    }

    static class KeepingLogins extends Logins {
        @Override
        @ReplicatedCommand(value = "logins.attempt", atomic = false)
        public void attempt(boolean valid) {
            super.attempt(valid);
        }
    }

    @Test
    void listedCommandNeedsAConfirmation() throws Exception {
        try (WebMember member = atLevel4(Logins.class)) {
            RaftNode node = member.context().getBean(RaftNode.class);
            assertThat(member.succeeds("status").out())
                    .contains("keeps changes", "'logins.attempt'", "UpgradeTests.java:");

            Run unconfirmed = upgradeTyping("", member);
            assertThat(unconfirmed.exitCode()).isEqualTo(Failure.REFUSED);
            assertThat(unconfirmed.err()).contains("'logins.attempt'", "atomic = false", "--confirm");
            HttpResponse<String> plain = postUpgrade(member);
            assertThat(plain.statusCode()).isEqualTo(409);
            assertThat(plain.body()).contains("'logins.attempt'", "--confirm");
            assertThatThrownBy(() -> node.upgradeFormat(TIMEOUT).join())
                    .hasCauseInstanceOf(ProposalRejectedException.class);
            assertThat(failuresAfterAnother(member)).isEqualTo(2);

            Run confirmed = member.succeeds("upgrade", "--confirm");

            assertThat(confirmed.err()).contains("'logins.attempt'");
            assertThat(confirmed.out()).contains("now at format level 5");
            assertThat(failuresAfterAnother(member)).isEqualTo(2);
            assertThat(member.succeeds("status").out()).doesNotContain("keeps changes");
        }
        try (WebMember replayed = WebMember.start(directory, List.of(Logins.class))) {
            assertThat(replayed.context().getBean(Logins.class).failures()).isEqualTo(2);
        }
    }

    @Test
    void operatorCanTypeTheConfirmation() {
        try (WebMember member = atLevel4(Logins.class)) {
            assertThat(upgradeTyping("confirm\n", member).out()).contains("now at format level 5");
        }
    }

    @Test
    void commandThatStatesAtomicNeedsNoConfirmation() {
        try (WebMember member = atLevel4(KeepingLogins.class)) {
            assertThat(member.succeeds("status").out()).doesNotContain("keeps changes");

            assertThat(upgradeTyping("", member).out()).contains("now at format level 5");
            assertThat(failuresAfterAnother(member)).isEqualTo(2);
        }
    }

    private WebMember atLevel4(Class<? extends Logins> bean) {
        String address = "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one();
        try (WebMember first = WebMember.start(directory, List.of(bean), address, "--raftify.format.max-level=4")) {
            assertThat(failuresAfterAnother(first)).isEqualTo(1);
        }
        WebMember member = WebMember.start(directory, List.of(bean), address);
        await().atMost(TIMEOUT)
                .until(member.context().getBean(RaftNode.class)::formatStatus, FormatStatus::upgradePending);
        return member;
    }

    private static int failuresAfterAnother(WebMember member) {
        Logins logins = member.context().getBean(Logins.class);
        assertThatThrownBy(() -> logins.attempt(false)).hasMessage("wrong password");
        return logins.failures();
    }

    private static Run upgradeTyping(String input, WebMember member) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return member.run("upgrade");
        } finally {
            System.setIn(original);
        }
    }

    /** The request of an earlier CLI. */
    private static HttpResponse<String> postUpgrade(WebMember member) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(member.url() + "/actuator/raft/upgrade"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
