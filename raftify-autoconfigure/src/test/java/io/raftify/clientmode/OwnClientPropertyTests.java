package io.raftify.clientmode;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.replication.client.RemoteCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A member of preview 3 may use the name {@code raftify.client.members} for a property of its own. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class OwnClientPropertyTests {

    private static final String PREVIEW_3 = "raftify.compatibility=preview-3";
    private static final String WARNING = "starts as a client";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class, RaftifyAutoConfiguration.class, RaftifyClientAutoConfiguration.class))
            .withPropertyValues("raftify.client.members=127.0.0.1:" + FreePorts.one());

    private final ApplicationContextRunner member = application.withPropertyValues(
            "raftify.node-id=n1",
            "raftify.storage.type=memory",
            "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one());

    @Test
    void memberStaysAMemberOnRequest(CapturedOutput output) {
        member.withPropertyValues(PREVIEW_3)
                .run(context ->
                        assertThat(context).hasSingleBean(RaftNode.class).doesNotHaveBean(RemoteCluster.class));

        assertThat(output).contains("'raftify.client.members' is ignored");
    }

    @Test
    void memberBecomesAClientWithAWarningByDefault(CapturedOutput output) {
        member.run(context ->
                assertThat(context).hasSingleBean(RemoteCluster.class).doesNotHaveBean(RaftNode.class));

        assertThat(output).contains(WARNING, "raftify.node-id", PREVIEW_3);
    }

    @Test
    void clientWarnsOfTheDataOfAMember(@TempDir Path directory, CapturedOutput output) throws IOException {
        Files.createFile(directory.resolve("member.id"));

        application
                .withPropertyValues("raftify.data-dir=" + directory)
                .run(context -> assertThat(context).hasSingleBean(RemoteCluster.class));

        assertThat(output).contains(WARNING, directory.toString());
    }

    @Test
    void applicationWithoutANodeIdIsAClientEitherWay(CapturedOutput output) {
        ApplicationContextRunner client = application.withPropertyValues("raftify.data-dir=data/${raftify.node-id}");

        client.run(context -> assertThat(context).hasSingleBean(RemoteCluster.class));
        client.withPropertyValues(PREVIEW_3).run(context -> assertThat(context).hasSingleBean(RemoteCluster.class));

        assertThat(output).doesNotContain(WARNING, "is ignored", "is unknown");
    }

    @Test
    void unknownReleaseFailsTheStartOfAClient() {
        application
                .withPropertyValues("raftify.compatibility=preview-9")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("raftify.compatibility", "'preview-9'"));
    }
}
