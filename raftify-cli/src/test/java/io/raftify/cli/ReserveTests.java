package io.raftify.cli;

import static io.raftify.cli.FullDiskCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.DiskFullException;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs no small disk: the reserve is larger than the free space. {@link FullDiskTests} fills real ones. */
@NullMarked
@Tag("extended")
class ReserveTests {

    @Test
    void onlyNamedCommandsRunUntilTheReserveCloses(@TempDir Path directory) {
        long reserve = 3 * directory.toFile().getUsableSpace();
        try (WebMember member =
                WebMember.start(directory, List.of(), "--raftify.storage.min-free-space=" + reserve + "B")) {
            RaftNode node = member.context().getBean(RaftNode.class);
            eventually().until(() -> node.status().storage().full() != null);
            assertRejected(member);

            assertThat(member.run("reserve", "names.typo").err()).contains("'names.typo'", "names.add");
            for (String invalid :
                    List.of("--for=30", "--for=soon", "--for=-1m", "--for=2d", "--for=999999999999999d")) {
                assertThat(member.run("reserve", "names.add", invalid).err())
                        .as(invalid)
                        .containsAnyOf("with a unit", "at most a day");
            }
            assertThat(node.warnings()).doesNotContainKey("reserveOpen");
            member.succeeds("reserve");
            assertRejected(member);

            assertThat(member.succeeds("reserve", "names.add").out()).contains("For 1h", "names.add");
            assertThat(member.addName()).isOne();
            assertThat(member.succeeds("status").out()).contains("reserve is open", "names.add");
            assertThat(member.succeeds("reserve", "--close").out()).contains("closed");
            assertRejected(member);

            member.succeeds("reserve", "names.add", "--for=100ms");
            eventually().until(() -> !node.warnings().containsKey("reserveOpen"));
            assertRejected(member);
        }
    }

    private static void assertRejected(WebMember member) {
        assertThatThrownBy(member::addName)
                .isInstanceOf(DiskFullException.class)
                .hasMessageContaining("raftify reserve");
    }
}
