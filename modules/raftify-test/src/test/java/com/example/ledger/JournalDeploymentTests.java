package com.example.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.ledger.Postings.Posting;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftException;
import io.raftify.replication.RetiredBean;
import io.raftify.replication.RetiredCommand;
import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.stereotype.Component;

/** Rolling deployments that add a journal, or change what a command adds to it. */
@Tag("slow")
@RaftClusterTest(
        classes = JournalDeploymentTests.WithoutJournal.class,
        freshFor = RaftClusterTest.FreshFor.EACH_METHOD,
        timeout = "30s")
class JournalDeploymentTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Each payment answers with the entries that it has added. */
    abstract static class Till {

        @ReplicatedState
        private long cents;

        @ReplicatedCommand(value = "till.pay", atomic = true)
        public List<Posting> pay(@IdempotencyKey long id, @Nullable CommandContext context) {
            cents += 100;
            return post(id, context);
        }

        abstract List<Posting> post(long id, @Nullable CommandContext context);

        @ReplicatedQuery
        public long cents() {
            return cents;
        }
    }

    @Component("till")
    static class SilentTill extends Till {
        @Override
        List<Posting> post(long id, @Nullable CommandContext context) {
            return List.of();
        }
    }

    @Component("till")
    static class PostingTill extends Till {

        private final Postings postings;

        PostingTill(Postings postings) {
            this.postings = postings;
        }

        @Override
        List<Posting> post(long id, @Nullable CommandContext context) {
            List<Posting> added = entriesOf(id);
            added.forEach(posting -> postings.add(posting, context));
            return added;
        }

        List<Posting> entriesOf(long id) {
            return List.of(new Posting(id, -100), new Posting(0, 100));
        }
    }

    /** It adds as many entries as its predecessor, so both builds compute the same positions. */
    @Component("till")
    static class ChargingTill extends PostingTill {

        ChargingTill(Postings postings) {
            super(postings);
        }

        @Override
        List<Posting> entriesOf(long id) {
            return List.of(new Posting(id, -101), new Posting(0, 101));
        }
    }

    @EnableAutoConfiguration
    @Import(SilentTill.class)
    static class WithoutJournal {}

    @EnableAutoConfiguration
    @Import({PostingTill.class, Postings.class, BooksReceiver.class})
    static class WithJournal {}

    @EnableAutoConfiguration
    @Import({ChargingTill.class, Postings.class, BooksReceiver.class})
    static class WithOtherEntries {}

    @EnableAutoConfiguration
    @Import({SilentTill.class, Postings.class, BooksReceiver.class})
    static class WithUnusedJournal {}

    @Import(WithoutJournal.class)
    static class WithRetiredJournal {
        @Bean
        RetiredBean retiredPostings() {
            return new RetiredBean("postings", "postings.");
        }

        @Bean
        RetiredCommand retiredSending() {
            return new RetiredCommand("postings.send");
        }

        @Bean
        RetiredBean retiredTimers() {
            return new RetiredBean("raftifyTimers");
        }
    }

    private final Books books = BooksReceiver.reset();
    private final List<Posting> answered = new ArrayList<>();
    private long payments;

    @Test
    void receiverGetsExactlyTheAnsweredEntriesThroughTwoDeployments(RaftCluster cluster) {
        payOnEachMember(cluster);

        deployWhilePaying(cluster, WithJournal.class);
        deployWhilePaying(cluster, WithOtherEntries.class);

        cluster.awaitTimers();
        cluster.awaitAgreement();
        assertThat(books.postings())
                .isEqualTo(answered)
                .extracting(Posting::cents)
                .contains(100L, 101L);
        assertThat(cluster.leader().bean(Till.class).cents()).isEqualTo(100 * payments);
    }

    @Test
    void journalIsRemovedInTwoDeployments(RaftCluster cluster) {
        cluster.startOver(ApplicationVersion.of(WithJournal.class));
        payOnEachMember(cluster);

        deployWhilePaying(cluster, WithUnusedJournal.class);
        cluster.awaitTimers();
        deployWhilePaying(cluster, WithRetiredJournal.class);

        RaftClusterNode[] all = cluster.nodes().toArray(RaftClusterNode[]::new);
        cluster.kill(all);
        cluster.restart(all);
        payOnEachMember(cluster);
        cluster.awaitAgreement();
        assertThat(books.postings()).isEqualTo(answered);
        assertThat(cluster.leader().bean(Till.class).cents()).isEqualTo(100 * payments);
    }

    @Test
    void buildWithoutTheJournalDoesNotServeAfterTheFirstEntry(RaftCluster cluster) {
        cluster.startOver(ApplicationVersion.of(WithJournal.class));
        payOnEachMember(cluster);
        cluster.awaitTimers();
        RaftClusterNode reverted = cluster.follower();

        assertThatThrownBy(() -> cluster.deploy(ApplicationVersion.of(WithoutJournal.class), reverted))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("postings");

        cluster.deploy(ApplicationVersion.of(WithJournal.class), reverted);
        payOnEachMember(cluster);
        cluster.awaitTimers();
        assertThat(books.postings()).isEqualTo(answered);
    }

    private void deployWhilePaying(RaftCluster cluster, Class<?> build) {
        RaftClusterNode leader = cluster.leader();
        List<RaftClusterNode> order = new ArrayList<>(cluster.nodes());
        order.remove(leader);
        order.add(leader);
        for (RaftClusterNode node : order) {
            cluster.deploy(ApplicationVersion.of(build), node);
            payOnEachMember(cluster);
        }
    }

    private void payOnEachMember(RaftCluster cluster) {
        for (RaftClusterNode node : cluster.nodes()) {
            long id = ++payments;
            answered.addAll(await().atMost(PATIENCE)
                    .pollInSameThread()
                    .ignoreExceptionsInstanceOf(RaftException.class)
                    .until(() -> node.bean(Till.class).pay(id, null), entries -> true));
        }
    }
}
