package io.raftify.member;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftify.member.common.MemberCall;
import io.raftify.member.wire.MemberQuery;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers and applications recognize the condition of a member without reading its messages. */
@NullMarked
class ConditionCodesTests {

    @TempDir
    Path directory;

    @Test
    void peerRecognizesADivergenceInAnyWording() {
        try (TestCluster cluster = TestCluster.of(2, directory).startAll()) {
            cluster.leader().write("first");
            assertThat(cluster.member("n1").node.divergedPeers()).isEmpty();

            cluster.member("n2").ledger.diverges("the lines differ");

            assertThat(cluster.member("n2").node.warnings()).containsEntry("diverged", "the lines differ");
            await().atMost(DEADLINE)
                    .untilAsserted(() -> assertThat(cluster.member("n1").node.divergedPeers())
                            .containsExactly("n2"));
        }
    }

    @Test
    void refusalHasItsCodeAndItsCause() {
        ByteString query = MemberQuery.newBuilder()
                .setAddress("localhost:1")
                .setCluster("another")
                .build()
                .toByteString();
        try (TestCluster cluster = TestCluster.of(2, directory).startAll()) {
            cluster.leader().write("first");

            await().atMost(DEADLINE).untilAsserted(() -> {
                CompletableFuture<String> refusal = new CompletableFuture<>();
                cluster.member("n2")
                        .transport()
                        .call(
                                "n1",
                                MemberCall.REPORT,
                                query,
                                DEADLINE,
                                (answer, failure) -> refusal.complete(String.valueOf(failure)));
                assertThat(refusal.join()).contains("[code:other-cluster]", "n2 belongs to another cluster than n1");
            });
        }
    }

    @Test
    void redactedFailureOmitsTheMessageOfWhatACommandThrew() {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            TestCluster.Member member = cluster.leader();
            member.write("first");
            assertThat(member.node.redactedFailure()).isNull();

            CompletableFuture<byte[]> unused = member.propose(Ledger.POISON);

            await().atMost(DEADLINE)
                    .untilAsserted(() -> assertThat(member.status().failure()).contains("this line"));
            assertThat(member.node.redactedFailure())
                    .startsWith("Entry ")
                    .contains("could not be applied: java.lang.")
                    .doesNotContain("this line");
        }
    }
}
