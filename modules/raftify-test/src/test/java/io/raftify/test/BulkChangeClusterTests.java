package io.raftify.test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.RaftException;
import io.raftify.replication.BulkChange;
import io.raftify.replication.BulkImport;
import io.raftify.replication.BulkProgress;
import io.raftify.replication.BulkProgress.State;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The examples of docs/bulk-changes.md, in a cluster that loses its leader during each job. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = BulkChangeClusterTests.App.class,
        timeout = "120s",
        properties = {"raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
class BulkChangeClusterTests {

    private static final int ACCOUNTS = 120_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @EnableAutoConfiguration
    @Import(Bank.class)
    static class App {}

    record Account(long id, long cents) {}

    static class Bank {

        @ReplicatedState
        private final StoredMap<Long, Account> accounts = StoredMap.create();

        @ReplicatedState
        private BulkChange<Long> raise = new BulkChange<>();

        @ReplicatedCommand("bank.start-raise")
        public void startRaise(String job, @Nullable CommandContext context) {
            raise.start(job);
            requireNonNull(context).schedule("bank.raise", "step", Duration.ZERO);
        }

        @ReplicatedTimer("bank.raise")
        void raiseStep(String key, CommandContext context) {
            if (raise.replaceAll(accounts, (id, account) -> new Account(id, account.cents() * 11 / 10))) {
                context.schedule("bank.raise", key, Duration.ZERO);
            }
        }

        @ReplicatedQuery
        public BulkProgress raiseProgress() {
            return raise.progress();
        }

        @ReplicatedState
        private BulkImport load = new BulkImport();

        @ReplicatedCommand("bank.load")
        public BulkProgress load(BulkImport.Batch<Account> batch) {
            return load.accept(batch, account -> accounts.put(account.id(), account));
        }

        @ReplicatedState
        private final StoredMap<Long, String> notices = StoredMap.create();

        @ReplicatedCommand("bank.raise-at-once")
        public void raiseAtOnce() {
            multiplyAll(2);
        }

        @ReplicatedCommand("bank.raise-soon")
        public void raiseAtOnceInATimer(@Nullable CommandContext context) {
            requireNonNull(context).schedule("bank.raise-all", "all", Duration.ZERO);
        }

        @ReplicatedTimer("bank.raise-all")
        void raiseAll(String key) {
            multiplyAll(3);
        }

        /** The notices exceed the write limit with any heap. The small accounts alone can fit. */
        private void multiplyAll(int factor) {
            accounts.replaceAll((id, account) -> {
                notices.put(id, "x".repeat(2_000));
                return new Account(id, account.cents() * factor);
            });
        }

        @ReplicatedCommand("bank.visited")
        public long visited() {
            return raise.progress().entries();
        }

        @ReplicatedQuery
        public List<Long> balances() {
            return accounts.values().stream().map(Account::cents).distinct().toList();
        }
    }

    /** Runs the action when half of the accounts have been read. */
    private static Iterator<Account> accounts(Runnable halfway) {
        return LongStream.range(0, ACCOUNTS)
                .mapToObj(id -> {
                    if (id == ACCOUNTS / 2) {
                        halfway.run();
                    }
                    return new Account(id, 1_000);
                })
                .iterator();
    }

    private static BulkProgress importAll(Bank bank, Iterator<Account> accounts) {
        return BulkImport.send("accounts-2027", accounts, bank::load);
    }

    @Nested
    @RaftClusterTest(classes = App.class, timeout = "120s", properties = "raftify.client.timeout=60s")
    class OnAClient {

        @Test
        void jobsSurviveLostResponsesAndTheLossOfTheLeader(RaftCluster cluster) {
            RaftClusterClient client = cluster.client();
            Bank bank = client.bean(Bank.class);
            client.loseResponses(0.1, 1);

            assertThat(importAll(bank, accounts(() -> cluster.kill(cluster.leader()))))
                    .isEqualTo(new BulkProgress("accounts-2027", State.DONE, ACCOUNTS));
            bank.startRaise("raise-2027", null);
            await().atMost(TIMEOUT).until(() -> bank.raiseProgress().state() == State.DONE);

            assertThat(bank.balances()).containsExactly(1_100L);
            assertThat(bank.raiseProgress().entries()).isEqualTo(ACCOUNTS);
        }
    }

    @Test
    void jobsSurviveTheLossOfTheLeaderAndApplyEachEntryOnce(RaftCluster cluster) {
        RaftClusterNode sender = cluster.leader();
        assertThatThrownBy(() -> importAll(sender.bean(Bank.class), accounts(() -> cluster.kill(sender))))
                .isInstanceOf(RaftException.class);
        assertThat(importAll(cluster.awaitLeader().bean(Bank.class), accounts(() -> {})))
                .isEqualTo(new BulkProgress("accounts-2027", State.DONE, ACCOUNTS));
        cluster.restart(sender);
        cluster.awaitAgreement();

        RaftClusterNode leader = cluster.leader();
        Bank bank = cluster.follower().bean(Bank.class);
        assertThatIllegalStateException()
                .isThrownBy(bank::raiseAtOnce)
                .withMessageContainingAll("It changed nothing", "BulkChange");

        bank.raiseAtOnceInATimer(null);
        cluster.awaitTimers();
        assertThat(bank.balances()).containsExactly(1_000L);

        bank.startRaise("raise-2027", null);
        long visited =
                await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(1)).until(bank::visited, n -> n > 0);
        cluster.kill(leader);
        assertThat(visited).as("a command ran between the steps").isLessThan(ACCOUNTS);
        cluster.awaitLeader();
        cluster.restart(leader);
        await().atMost(TIMEOUT).until(() -> bank.raiseProgress().state() == State.DONE);
        bank.startRaise("raise-2027", null);
        cluster.awaitTimers();

        cluster.awaitAgreement();
        for (RaftClusterNode node : cluster.nodes()) {
            assertThat(node.bean(Bank.class).balances()).containsExactly(1_100L);
            assertThat(node.bean(Bank.class).raiseProgress().entries()).isEqualTo(ACCOUNTS);
        }
    }
}
