package com.example.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.ledger.Postings.Posting;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

@Tag("slow")
@RaftClusterTest(
        classes = JournalClusterTests.Member.class,
        freshFor = RaftClusterTest.FreshFor.EACH_METHOD,
        properties = "raftify.effects.drain-timeout=0")
class JournalClusterTests {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @EnableAutoConfiguration
    @Import({Ledger.class, Postings.class})
    static class Client {}

    @Import({Client.class, BooksReceiver.class})
    static class Member {}

    private final Books books = BooksReceiver.reset();

    @Test
    void clientNeedsNoReceiver(RaftCluster cluster) {
        var client = cluster.client(Client.class);

        client.bean(Ledger.class).transfer(1, 2, 5, null);
        cluster.awaitTimers();

        assertThat(books.postings()).containsExactly(new Posting(1, -5), new Posting(2, 5));
        assertThat(client.bean(Postings.class).lastPosition()).isEqualTo(books.position());
    }

    @Test
    void recoveredClusterTakesAClientsTransfersOnlyOnceItIsResumed(RaftCluster cluster) {
        var client = cluster.client(Client.class, "raftify.client.timeout=5s");
        RaftNode survivor = cluster.node("n1").bean(RaftNode.class);
        cluster.kill(cluster.node("n2"), cluster.node("n3"));
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> survivor.recover().join());
        cluster.awaitLeader();

        assertThatThrownBy(() -> client.bean(Ledger.class).transfer(1, 2, 7, null))
                .isInstanceOf(ProposalRejectedException.class)
                .hasMessageContaining("paused");
        cluster.resumeCluster();
        client.bean(Ledger.class).transfer(1, 2, 5, null);
        cluster.awaitTimers();

        assertThat(books.postings()).containsExactly(new Posting(1, -5), new Posting(2, 5));
    }

    @Test
    void formerLeaderNeitherRepeatsItsBatchNorReportsAForeignHistory(RaftCluster cluster) {
        CountDownLatch mayReturn = new CountDownLatch(1);
        AtomicBoolean first = new AtomicBoolean(true);
        BooksReceiver.storing = batch -> {
            books.store(batch);
            if (first.getAndSet(false)) {
                mayReturn.await();
            }
        };
        RaftClusterNode former = cluster.leader();
        // Two batches, so that the former leader continues after the first.
        former.bean(Ledger.class).payOut(999, null);
        await().atMost(PATIENCE).untilFalse(first);
        former.bean(Ledger.class).transfer(1, 2, 5, null);

        cluster.cut(former);
        await().atMost(PATIENCE).until(() -> books.position().number() == 1_002);
        RaftClusterNode successor = cluster.awaitLeader();
        successor.bean(Ledger.class).transfer(2, 3, 7, null);
        await().atMost(PATIENCE).until(() -> books.position().number() == 1_004);
        mayReturn.countDown();
        cluster.heal();

        cluster.awaitTimers();
        cluster.awaitAgreement();
        assertThat(books.entries()).hasSize(1_004);
        assertThat(successor.bean(Postings.class).unsent()).isZero();
        assertThat(cluster.nodes())
                .noneMatch(node -> node.bean(RaftNode.class).warnings().containsKey("journalMismatch"));
    }

    @Test
    void unsentEntriesSurviveAKillOfAllMembers(RaftCluster cluster) {
        BooksReceiver.breakDown();
        cluster.leader().bean(Ledger.class).payOut(2_499, null);
        RaftClusterNode[] all = cluster.nodes().toArray(RaftClusterNode[]::new);

        cluster.kill(all);
        BooksReceiver.repair();
        cluster.restart(all);
        cluster.awaitLeader().bean(PendingTimers.class).retryFailed("postings.send");
        cluster.awaitTimers();

        assertThat(books.entries()).hasSize(2_500);
    }
}
