package io.raftify.test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.internal.DataLayout;
import io.raftify.node.RaftNodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;

/** A killed node's context is closed, but its data directory gets nothing of what closing writes. */
@Tag("extended")
@RaftClusterTest(nodes = 1)
class KillTests {

    private static final String LATE = "written-while-closing";

    RaftCluster cluster;

    @Test
    void changesOfTheReplayRecordAfterAKillAreLost() {
        RaftClusterNode node = cluster.leader();
        Path record = moveWhileClosing(node, "killed", "kill-" + LATE);

        cluster.kill(node);

        assertThat(record).isNotEmptyFile();
        assertThat(record.resolveSibling("kill-" + LATE)).doesNotExist();
        cluster.restart(node);
        assertThat(node.bean(Stock.class).available("killed")).isOne();
    }

    @Test
    void changesOfTheReplayRecordDuringAStopAreKept() {
        RaftClusterNode node = cluster.leader();
        Path record = moveWhileClosing(node, "stopped", "stop-" + LATE);

        cluster.stop(node);

        assertThat(record.resolveSibling("stop-" + LATE)).isNotEmptyFile();
    }

    /** The move stands for the flush of the record's buffer, which a test cannot keep full until the kill. */
    private static Path moveWhileClosing(RaftClusterNode node, String thing, String newName) {
        Path directory =
                requireNonNull(node.bean(RaftNodeSettings.class).dataDir()).resolve(DataLayout.REPLAY);
        node.bean(Stock.class).add(thing, 1);
        Path record = await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> newestFile(directory), file -> file.toFile().length() > 0);
        DefaultSingletonBeanRegistry beans =
                (DefaultSingletonBeanRegistry) node.context().getAutowireCapableBeanFactory();
        beans.registerDisposableBean("lateWrite", () -> Files.move(record, record.resolveSibling(newName)));
        return record;
    }

    private static Path newestFile(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> DataLayout.REPLAY_FILE
                            .matcher(file.getFileName().toString())
                            .matches())
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }
}
