package io.raftify.test;

import static io.raftify.test.LargeArgumentsTests.photo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.ProposalTooLargeException;
import io.raftify.test.LargeArgumentsTests.Album;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** An argument that has both a tree and a graph counts once toward what a client can send. */
@NullMarked
@Tag("extended")
@RaftClusterTest(
        nodes = 1,
        classes = LargeClientArgumentsTests.App.class,
        properties = {"raftify.proposal.max-size=4MB", "raftify.client.timeout=60s", "raftify.proposal.timeout=60s"})
class LargeClientArgumentsTests {

    @EnableAutoConfiguration
    static class App {
        @Bean
        Album album() {
            return new Album();
        }
    }

    @Test
    void anArgumentArrivesIfItFitsOnce(RaftCluster cluster) {
        Album album = cluster.client().bean(Album.class);

        assertThat(album.add("large", photo(2_500_000))).isEqualTo("1: 2500000 [MONDAY, FRIDAY] null");
        assertThatThrownBy(() -> album.add("huge", photo(4_300_000))).isInstanceOf(ProposalTooLargeException.class);
    }
}
