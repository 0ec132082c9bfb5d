package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * raftify's own commands compute what they did in each release. They are no part of a build, so members of two releases run them side
 * by side without a standby. A change of their results or of their state needs a new format level.
 */
@Tag("extended")
class OwnCommandsTests {

    /** For another build, the replay check rejects every result and every digest that differs from the record. */
    private static final String OTHER_BUILD = "--raftify.deployment.revision=replay";

    static Stream<Arguments> recordings() {
        return Release.tested()
                .filter(Release::hasSeals)
                .flatMap(release -> release.tableLevels().stream().map(level -> Arguments.of(release, level)));
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void replayGivesTheRecordedResultsAndState(Release release, int level, @TempDir Path work) throws Exception {
        Archives.extract(release.file(OwnCommandsRecorder.directory(level) + "/members.zip"), work);
        try (LocalCluster cluster = new LocalCluster(work)) {
            for (String id : OwnCommandsRecorder.REPLAYING) {
                cluster.start(
                        id,
                        LocalCluster.MEMBERS,
                        DataRecorder.opening(level, DataRecorder.beansOption(level), OTHER_BUILD));
            }

            for (String id : OwnCommandsRecorder.REPLAYING) {
                RaftNode node = cluster.node(id);
                await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
                    assertThat(node.status().parked()).isNull();
                    assertThat(node.deployment().deciding())
                            .isNotNull()
                            .isEqualTo(node.deployment().builds().get(id));
                });
                assertThat(cluster.context(id).getBean(Orders.class).all()).containsOnlyKeys("expired", "pending");
                assertThat(node.warnings()).doesNotContainKey("replayUnchecked");
                assertThat(node.deployment().standbys()).isEmpty();
            }
        }
    }
}
