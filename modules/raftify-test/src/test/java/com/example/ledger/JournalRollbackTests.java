package com.example.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.stereotype.Component;

/** A build is rolled back after its journal has sent an entry that the earlier build cannot read. */
@NullMarked
@Tag("slow")
@RaftClusterTest(classes = JournalRollbackTests.Later.class, nodes = 1, timeout = "20s")
class JournalRollbackTests {

    enum EarlierKind {
        FEE
    }

    enum LaterKind {
        FEE,
        REFUND
    }

    @Component("kinds")
    static class EarlierKinds extends Journal<EarlierKind> {}

    @Component("kinds")
    static class LaterKinds extends Journal<LaterKind> {}

    static class Receiver implements JournalReceiver<Object> {
        static volatile Position stored = Position.START;
        static volatile Duration keep = Duration.ofHours(1);

        private final Journal<Object> kinds;

        @SuppressWarnings("unchecked")
        Receiver(Journal<?> kinds) {
            this.kinds = (Journal<Object>) kinds;
        }

        @Override
        public Journal<Object> journal() {
            return kinds;
        }

        @Override
        public Position position() {
            return stored;
        }

        @Override
        public void store(Journal.Batch<Object> batch) {
            stored = batch.to();
        }

        @Override
        public Duration keep() {
            return keep;
        }
    }

    @EnableAutoConfiguration
    @Import({EarlierKinds.class, Receiver.class})
    static class Earlier {}

    @EnableAutoConfiguration
    @Import({LaterKinds.class, Receiver.class})
    static class Later {}

    @Test
    void errorNamesTheJournalAndAKeepOfZeroIsTheWay(RaftCluster cluster) {
        RaftClusterNode node = cluster.leader();
        node.bean(LaterKinds.class).add(LaterKind.REFUND, null);
        cluster.awaitTimers();

        assertThatThrownBy(() -> cluster.deploy(ApplicationVersion.of(Earlier.class), node))
                .hasStackTraceContaining("journal 'kinds'")
                .hasStackTraceContaining("keep()");

        Receiver.keep = Duration.ZERO;
        cluster.deploy(ApplicationVersion.of(Later.class), node);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.bean(LaterKinds.class).size() == 0);
        cluster.deploy(ApplicationVersion.of(Earlier.class), node);

        node.bean(EarlierKinds.class).add(EarlierKind.FEE, null);
        cluster.awaitTimers();
        assertThat(Receiver.stored.number()).isEqualTo(2);
    }
}
