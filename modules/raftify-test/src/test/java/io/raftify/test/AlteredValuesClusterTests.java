package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** Members of the same version learn from each other that values can be checked, before the first command. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = AlteredValuesClusterTests.App.class,
        timeout = "120s",
        properties = {"raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
class AlteredValuesClusterTests {

    @EnableAutoConfiguration
    @Import(Pages.class)
    static class App {}

    record Html(String text) {
        Html {
            text = text.replace("&", "&amp;");
        }
    }

    static class Pages {

        @ReplicatedState
        private final StoredMap<String, Html> pages = StoredMap.create();

        @ReplicatedCommand("pages.put")
        public void put(String text) {
            pages.put(text, new Html(text));
        }

        @ReplicatedQuery
        public List<String> names() {
            return List.copyOf(pages.keySet());
        }
    }

    @Test
    void everyMemberRejectsARecordThatWouldChange(RaftCluster cluster) {
        for (RaftClusterNode node : cluster.nodes()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.bean(Pages.class).put("a&b"))
                    .withMessageContaining("Html changes 'text'");
        }
        cluster.leader().bean(Pages.class).put("ab");

        cluster.awaitAgreement();
        assertThat(cluster.leader().bean(Pages.class).names()).containsExactly("ab");
    }
}
