package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.testnode.SingleMemberNode;
import java.io.FileNotFoundException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Commands and queries whose callers get a promise in hand instead of waiting. */
class ReturnTypesTests extends CallSuite {

    private static final Duration SOON = Duration.ofSeconds(30);

    private final ApplicationContextRunner runner = context(Account.class, Bank.class);

    @BeforeEach
    void letEverythingRun() {
        Account.hold = new CountDownLatch(0);
    }

    @Test
    @MemberOnly
    void theCallerOfAFutureDoesNotWaitForTheCommand() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            Account.hold = new CountDownLatch(1);

            CompletableFuture<Integer> held = account.depositWhenLetGo(3);
            CompletionStage<Integer> behind = account.depositStage(4);

            assertThat(held).isNotDone();
            Account.hold.countDown();
            assertThat(held).succeedsWithin(SOON).isEqualTo(3);
            assertThat(behind).succeedsWithin(SOON).isEqualTo(7);
            assertThat(account.balance()).isEqualTo(7);
            assertThat(commands(node(context))).hasSize(2);
        });
    }

    @Test
    void aPromiseOfNothingIsKept() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            account.deposit(5).get(30, TimeUnit.SECONDS);

            assertThat(account.clear()).succeedsWithin(SOON).isNull();
            assertThat(account.balance()).isZero();
            assertThat(account.nothing()).succeedsWithin(SOON).isNull();
        });
    }

    @Test
    void aCallerThatCancelsItsPromiseDoesNotTakeItsCallBack() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            Account.hold = new CountDownLatch(1);
            CompletableFuture<Integer> first = account.depositWhenLetGo(1);

            account.deposit(6).cancel(true);
            Account.hold.countDown();

            assertThat(first).succeedsWithin(SOON);
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(account.balance()).isEqualTo(7));
        });
    }

    @Test
    void anExceptionComesBackInThePromiseWhetherItWasThrownOrPromised() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);

            for (String how : List.of("thrown", "promised")) {
                CompletableFuture<Integer> withdrawn = account.withdraw(9, how);
                assertThat(withdrawn)
                        .as(how)
                        .failsWithin(SOON)
                        .withThrowableOfType(ExecutionException.class)
                        .withCauseInstanceOf(OverdrawnException.class)
                        .havingCause()
                        .withMessage("9 is too much, " + how);
                assertThat(seenBy(withdrawn)).isExactlyInstanceOf(OverdrawnException.class);
            }
            assertThat(account.withdraw(0, "promised")).succeedsWithin(SOON).isEqualTo(0);
        });
    }

    @Test
    void aCheckedExceptionNeedsNoDeclarationWhereNobodyCatchesIt() {
        runner.run(context -> assertThat(seenBy(context.getBean(Account.class).checked()))
                .isExactlyInstanceOf(FileNotFoundException.class)
                .hasMessage("no statement"));
    }

    @Test
    void anArgumentThatCannotBeEncodedFailsThePromise() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);

            assertThat(seenBy(account.note(new Note() {}))).isInstanceOf(ProposalRejectedException.class);
            assertThat(account.note(new Note())).succeedsWithin(SOON);
            assertThat(commands(node(context))).hasSize(1);
        });
    }

    @Test
    @MemberOnly
    void aRejectionAndAnUnknownOutcomeComeBackInThePromise() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            account.deposit(1).get(30, TimeUnit.SECONDS);
            SingleMemberNode node = node(context);

            node.answerWith(CompletableFuture.failedFuture(new OverloadedException("too much")));
            assertThat(seenBy(account.deposit(1))).isInstanceOf(OverloadedException.class);
            node.answerWith(null);

            node.loseAnswers(Integer.MAX_VALUE);
            Throwable unknown = seenBy(account.deposit(2));
            node.loseAnswers(0);
            assertThat(unknown).isInstanceOf(OutcomeUnknownException.class);
            assertThat(((OutcomeUnknownException) unknown).commandId()).isNotNull();
            assertThat(((OutcomeUnknownException) unknown).resolve()).isEqualTo(3);
        });
    }

    @Test
    void aPromiseThatIsNotKeptWhenTheMethodReturnsIsToldAndTheMemberGoesOn() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);

            List<CompletableFuture<?>> never = List.of(account.never(), account.none());

            assertThat(never).allSatisfy(each -> assertThat(seenBy(each)).isInstanceOf(IllegalStateException.class));
            assertThat(seenBy(never.get(0)))
                    .hasMessageContaining("Account.never() returned a promise that was not kept yet")
                    .hasMessageContaining("CompletableFuture.completedFuture(value)");
            assertThat(seenBy(never.get(1))).hasMessageContaining("returned null instead of a promise");
            assertThat(account.deposit(1)).succeedsWithin(SOON);
        });
    }

    @Test
    void aCommandThatWaitsForAnUnkeptPromiseOfAnotherCommandDoesNotBlockTheMember() {
        runner.run(context -> {
            Bank bank = context.getBean(Bank.class);

            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(bank::waitForNever)
                    .withMessageContaining("Account.never()");
            assertThat(bank.depositTwice(3)).succeedsWithin(SOON).isEqualTo(6);
        });
    }

    @Test
    void commandsAndQueriesCalledByACommandRunInlineWhateverTheyReturn() {
        runner.run(context -> {
            Bank bank = context.getBean(Bank.class);

            assertThat(bank.depositTwice(3)).succeedsWithin(SOON).isEqualTo(6);

            assertThat(context.getBean(Account.class).balance()).isEqualTo(6);
            assertThat(commands(node(context))).hasSize(1);
        });
    }

    @Test
    void aQueryMayPromiseAndRunsOnAThreadThatIsNeitherItsCallersNorTheMembers() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            account.deposit(5).get(30, TimeUnit.SECONDS);

            assertThat(account.balanceFuture()).succeedsWithin(SOON).isEqualTo(5);
            assertThat(account.localThread())
                    .succeedsWithin(SOON)
                    .isNotIn(Thread.currentThread().getName(), "test-apply");
            assertThat(seenBy(account.neverQuery())).hasMessageContaining("Account.neverQuery()");
        });
    }

    @Test
    @MemberOnly
    void aQueryThatCannotBeAnsweredFailsItsPromise() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            node(context).failReads(CompletableFuture.failedFuture(new ReadUnavailableException("no quorum")));

            assertThat(seenBy(account.balanceFuture()))
                    .isInstanceOf(ReadUnavailableException.class)
                    .hasMessage("no quorum");
            assertThat(account.localThread()).succeedsWithin(SOON);
        });
    }

    @Test
    void whatDependsOnAPromiseMayCallCommandsAndWaitForThem() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            List<CompletableFuture<Integer>> all = IntStream.range(0, 40)
                    .mapToObj(each -> account.deposit(1).thenApply(balance -> {
                        // One waits as a caller without a promise does, the other for a promise that needs a thread.
                        return account.depositNow(1) + account.deposit(1).join();
                    }))
                    .toList();

            assertThat(all).allSatisfy(each -> assertThat(each).succeedsWithin(SOON));
            assertThat(account.balance()).isEqualTo(120);
        });
    }

    /** The exception itself, as the first stage that depends on the promise gets it. */
    private static Throwable seenBy(CompletableFuture<?> promise) {
        AtomicReference<Throwable> seen = new AtomicReference<>();
        CompletableFuture<Void> told = new CompletableFuture<>();
        promise.whenComplete((value, failure) -> {
            seen.set(failure);
            told.complete(null);
        });
        assertThat(told).succeedsWithin(SOON);
        assertThat(seen.get()).isNotNull();
        return seen.get();
    }

    static class Account {

        static volatile CountDownLatch hold = new CountDownLatch(0);

        @ReplicatedState
        private int balance;

        @ReplicatedCommand("account.deposit-now")
        public int depositNow(int amount) {
            return balance += amount;
        }

        @ReplicatedCommand("account.deposit")
        public CompletableFuture<Integer> deposit(int amount) {
            balance += amount;
            return CompletableFuture.completedFuture(balance);
        }

        /** Holds the member itself up, which no real command may. */
        @ReplicatedCommand("account.deposit-when-let-go")
        public CompletableFuture<Integer> depositWhenLetGo(int amount) throws InterruptedException {
            hold.await();
            return deposit(amount);
        }

        @ReplicatedCommand("account.deposit-stage")
        public CompletionStage<Integer> depositStage(int amount) {
            return deposit(amount);
        }

        @ReplicatedCommand("account.clear")
        public CompletableFuture<Void> clear() {
            return CompletableFuture.completedFuture(null).thenAccept(nothing -> balance = 0);
        }

        @ReplicatedCommand("account.nothing")
        public CompletableFuture<@Nullable String> nothing() {
            return CompletableFuture.completedFuture(null);
        }

        @ReplicatedCommand("account.withdraw")
        public CompletableFuture<Integer> withdraw(int amount, String how) {
            if (amount <= balance) {
                return CompletableFuture.completedFuture(balance -= amount);
            }
            OverdrawnException overdrawn = new OverdrawnException(amount + " is too much, " + how);
            if (how.equals("thrown")) {
                throw overdrawn;
            }
            return CompletableFuture.failedFuture(overdrawn);
        }

        @ReplicatedCommand("account.checked")
        public CompletableFuture<String> checked() {
            return CompletableFuture.failedFuture(new FileNotFoundException("no statement"));
        }

        @ReplicatedCommand("account.note")
        public CompletableFuture<Void> note(Note note) {
            return CompletableFuture.completedFuture(null);
        }

        @ReplicatedCommand("account.never")
        public CompletableFuture<Integer> never() {
            return new CompletableFuture<>();
        }

        @ReplicatedCommand("account.none")
        @SuppressWarnings("NullAway")
        public CompletableFuture<Integer> none() {
            return null;
        }

        @ReplicatedQuery
        public int balance() {
            return balance;
        }

        @ReplicatedQuery
        public CompletableFuture<Integer> balanceFuture() {
            return CompletableFuture.completedFuture(balance);
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public CompletableFuture<String> localThread() {
            return CompletableFuture.completedFuture(Thread.currentThread().getName());
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public CompletableFuture<String> neverQuery() {
            return new CompletableFuture<>();
        }
    }

    static class Bank {

        @ReplicatedState
        private int calls;

        @Autowired
        private ObjectProvider<Account> account;

        @ReplicatedCommand("bank.deposit-twice")
        public CompletableFuture<Integer> depositTwice(int amount) {
            calls++;
            return account.getObject()
                    .deposit(amount)
                    .thenCompose(balance -> account.getObject().deposit(amount));
        }

        @ReplicatedCommand("bank.wait-for-never")
        public int waitForNever() throws Throwable {
            try {
                return account.getObject().never().join();
            } catch (java.util.concurrent.CompletionException failed) {
                throw failed.getCause();
            }
        }
    }

    static class Note {
        String text = "";
    }

    static class OverdrawnException extends RuntimeException {
        OverdrawnException(String message) {
            super(message);
        }
    }
}
