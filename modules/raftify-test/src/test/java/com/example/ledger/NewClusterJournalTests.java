package com.example.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.example.ledger.Postings.Posting;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.stereotype.Component;

/** A journal gets its first entry only once its receiver is known to have none. */
@NullMarked
@Tag("slow")
@RaftClusterTest(classes = NewClusterJournalTests.Member.class, freshFor = RaftClusterTest.FreshFor.EACH_METHOD)
class NewClusterJournalTests {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Position USED = new Position(40, 0xabc);

    @Component("audit")
    static class Audit extends Journal<Posting> {}

    /** It keeps its position where the postings do, if a test says so. */
    static class AuditReceiver implements JournalReceiver<Posting> {
        static volatile Books books = new Books();
        private final Audit audit;

        AuditReceiver(Audit audit) {
            this.audit = audit;
        }

        @Override
        public Journal<Posting> journal() {
            return audit;
        }

        @Override
        public Position position() {
            return books.position();
        }

        @Override
        public void store(Journal.Batch<Posting> batch) {
            books.store(batch);
        }
    }

    static class Fees {
        private final Postings postings;
        private final Audit audit;

        @ReplicatedState
        private int charged;

        Fees(Postings postings, Audit audit) {
            this.postings = postings;
            this.audit = audit;
        }

        @ReplicatedCommand("fees.plan")
        public void plan(@Nullable CommandContext context) {
            Objects.requireNonNull(context).schedule("fees.charge", "january", Duration.ZERO);
        }

        @ReplicatedTimer("fees.charge")
        void charge(String month, CommandContext context) {
            charged++;
            postings.add(new Posting(1, -3), context);
        }

        @ReplicatedCommand("fees.note")
        public void note(@Nullable CommandContext context) {
            audit.add(new Posting(1, 0), context);
        }

        @ReplicatedCommand("fees.both")
        public void addToBoth(@Nullable CommandContext context) {
            postings.add(new Posting(1, 1), context);
            audit.add(new Posting(1, 1), context);
        }

        @ReplicatedQuery
        public int charged() {
            return charged;
        }
    }

    @EnableAutoConfiguration
    @Import({Ledger.class, Postings.class, Audit.class, Fees.class})
    static class Client {}

    @Import({Client.class, BooksReceiver.class, AuditReceiver.class})
    static class Member {}

    private final Books books = BooksReceiver.reset();

    @AfterEach
    void resetReceivers() {
        BooksReceiver.reset();
        AuditReceiver.books = new Books();
    }

    @Test
    void usedPositionHoldsUpAddingCommandsAndTimersUntilTheJournalContinuesAfterIt(RaftCluster cluster) {
        books.rebuildAt(USED);
        cluster.startOver(ApplicationVersion.of(Member.class));
        RaftClusterNode leader = cluster.leader();

        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(leader.bean(RaftNode.class).warnings().get("journalMismatch"))
                                .contains("is at 40:abc", "continueAfter"));
        for (RaftClusterNode node : cluster.nodes()) {
            assertThatExceptionOfType(OverloadedException.class)
                    .isThrownBy(() -> node.bean(Ledger.class).transfer(1, 2, 5, null))
                    .withMessageContaining("is at 40:abc");
        }
        var client = cluster.client(Client.class, "raftify.client.timeout=5s");
        assertThatExceptionOfType(ProposalRejectedException.class)
                .isThrownBy(() -> client.bean(Ledger.class).transfer(1, 2, 5, null));
        leader.bean(Fees.class).plan(null);
        leader.bean(Fees.class).note(null);
        await().atMost(PATIENCE).until(() -> AuditReceiver.books.entries().size() == 1);
        assertThat(leader.bean(Fees.class).charged()).isZero();

        cluster.follower().bean(Postings.class).continueAfter(Position.START, USED, USED.number(), null);
        cluster.nodes().forEach(node -> node.bean(Ledger.class).transfer(1, 2, 5, null));
        cluster.awaitTimers();

        assertThat(leader.bean(Fees.class).charged()).isOne();
        assertThat(books.position().number()).isEqualTo(47);
        assertThat(leader.bean(RaftNode.class).warnings()).doesNotContainKey("journalMismatch");
    }

    @Test
    void followerDoesNotTrustAnOldMatch(RaftCluster cluster) {
        RaftNode leader = cluster.leader().bean(RaftNode.class);
        Instant matched = Instant.now();
        books.rebuildAt(USED);
        await().atMost(PATIENCE)
                .until(() -> leader.warnings().containsKey("journalMismatch")
                        && Instant.now().isAfter(matched.plusSeconds(12)));

        assertThatExceptionOfType(OverloadedException.class)
                .isThrownBy(() -> cluster.follower().bean(Ledger.class).transfer(1, 2, 5, null));
    }

    @Test
    void outageHoldsUpOnlyTheFirstEntry(RaftCluster cluster) {
        BooksReceiver.reachable = false;
        cluster.startOver(ApplicationVersion.of(Member.class));
        Ledger ledger = cluster.follower().bean(Ledger.class);
        assertThatExceptionOfType(OverloadedException.class)
                .isThrownBy(() -> ledger.transfer(1, 2, 5, null))
                .withMessageContaining("cannot be reached");

        BooksReceiver.repair();
        ledger.transfer(1, 2, 5, null);
        cluster.awaitTimers();

        BooksReceiver.reachable = false;
        RaftClusterNode[] all = cluster.nodes().toArray(RaftClusterNode[]::new);
        cluster.kill(all);
        cluster.restart(all);
        RaftClusterNode leader = cluster.awaitLeader();
        cluster.nodes().forEach(node -> node.bean(Ledger.class).transfer(1, 2, 5, null));
        assertThat(leader.bean(Postings.class).unsent()).isEqualTo(6);
    }

    @Test
    void journalsThatGetTheSameEntriesDoNotShareAPosition(RaftCluster cluster) {
        AuditReceiver.books = books;
        RaftClusterNode leader = cluster.leader();

        leader.bean(Fees.class).addToBoth(null);

        assertThat(leader.bean(Audit.class).lastPosition())
                .isNotEqualTo(leader.bean(Postings.class).lastPosition());
        await().atMost(PATIENCE)
                .until(() -> leader.bean(RaftNode.class).warnings().containsKey("journalMismatch"));
    }
}
