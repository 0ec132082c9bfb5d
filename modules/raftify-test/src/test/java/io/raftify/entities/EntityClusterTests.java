package io.raftify.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.entities.FolderApplication.Folder;
import io.raftify.entities.FolderApplication.Folders;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterTest;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("extended")
@RaftClusterTest(nodes = 3)
class EntityClusterTests {

    /** The format level of a new cluster is set only by its first command. */
    @Test
    void firstCommandTakesAnEntityWithACycleAndAConvertedField(RaftCluster cluster) {
        Folder root = new Folder(null, 1);
        Folder child = new Folder(root, 2);

        cluster.follower().bean(Folders.class).save("a", root);
        cluster.kill(cluster.leader());
        Folder repeated = cluster.awaitLeader().bean(Folders.class).save("a", root);

        assertThat(repeated.children).singleElement().satisfies(copy -> {
            assertThat(copy.parent).isSameAs(repeated);
            assertThat(copy.settings).isEqualTo(child.settings);
        });
        assertThat(cluster.leader().bean(Folders.class).all()).hasSize(1);
        cluster.awaitAgreement();
    }
}
