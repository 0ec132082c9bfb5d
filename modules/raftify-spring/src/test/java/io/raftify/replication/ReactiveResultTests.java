package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OverloadedException;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Single;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.databind.json.JsonMapper;

class ReactiveResultTests extends CallSuite {

    private static final Duration DEADLINE = Duration.ofSeconds(60);

    private final ApplicationContextRunner runner = context(Account.class, Bank.class);

    @Test
    void eachSubscriptionIsOneCall() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            Mono<Integer> deposit = account.deposit(2);
            Mono<Integer> balance = account.balance();

            assertThat(balance.block(DEADLINE)).isZero();
            assertThat(deposit.block(DEADLINE)).isEqualTo(2);
            assertThat(deposit.block(DEADLINE)).isEqualTo(4);
            assertThat(balance.block(DEADLINE)).isEqualTo(4);
            assertThat(commands(node(context))).hasSize(2);
        });
    }

    @Test
    void emptyResultsAndOtherReactiveTypesWork() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);

            assertThat(account.depositSingle(3).blockingGet()).isEqualTo(3);
            account.doubleBalance().blockingAwait();
            assertThat(account.balance().block(DEADLINE)).isEqualTo(6);
            assertThat(account.clear().blockOptional(DEADLINE)).isEmpty();
            assertThat(account.balance().block(DEADLINE)).isZero();
        });
    }

    @Test
    void errorSignalReachesTheSubscriberAndRollsBackAnAtomicCommand() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);

            assertThat(account.depositThenFail().toFuture())
                    .failsWithin(DEADLINE)
                    .withThrowableThat()
                    .withCauseInstanceOf(IOException.class);
            assertThat(account.balance().block(DEADLINE)).isZero();
        });
    }

    @Test
    @MemberOnly
    void rejectionIsAnErrorSignal() {
        runner.run(context -> {
            node(context).answerWith(CompletableFuture.failedFuture(new OverloadedException("busy")));
            Mono<Integer> deposit = context.getBean(Account.class).deposit(1);

            assertThatThrownBy(() -> deposit.block(DEADLINE)).isInstanceOf(OverloadedException.class);
        });
    }

    @Test
    void cancellingDoesNotWithdrawTheCommand() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);
            account.deposit(5).subscribe().dispose();

            await().atMost(DEADLINE)
                    .untilAsserted(
                            () -> assertThat(account.balance().block(DEADLINE)).isEqualTo(5));
        });
    }

    @Test
    void asynchronousResultFailsEvenIfItCompletesInTime() {
        runner.run(context -> {
            Account account = context.getBean(Account.class);

            for (Mono<Integer> call : List.of(account.never(), account.onAnotherThread())) {
                assertThatThrownBy(() -> call.block(DEADLINE)).hasMessageContaining("Mono.just(value)");
            }
            assertThat(account.deposit(1).block(DEADLINE)).isOne();
        });
    }

    @Test
    void nestedCommandsRunInline() {
        runner.run(context -> {
            assertThat(context.getBean(Bank.class).depositTwice(3).block(DEADLINE))
                    .isEqualTo(6);
            assertThat(commands(node(context))).hasSize(1);
        });
    }

    @Test
    void sessionTokenFollowsASubscriptionOnAnotherThread() {
        runner.run(context -> {
            try (SessionToken session = SessionToken.begin()) {
                context.getBean(Account.class)
                        .deposit(1)
                        .subscribeOn(Schedulers.boundedElastic())
                        .block(DEADLINE);

                assertThat(session.index()).isPositive();
            }
        });
    }

    @Test
    @MemberOnly
    void remoteCallsGetTheValueAndKeepTheirKey() {
        runner.run(context -> {
            JsonCaller calls = new JsonCaller(context, new JsonMapper());

            assertThat(calls.command("deposit", "[2]", "key")).isEqualTo("2");
            assertThat(calls.command("deposit", "[2]", "key")).isEqualTo("2");
            assertThat(calls.query(context.getBeanNamesForType(Account.class)[0] + ".balance", ""))
                    .isEqualTo("2");
        });
    }

    @Test
    @MemberOnly
    void fluxIsRejectedAtStartup() {
        context(Streaming.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("a Mono, for example of a list"));
    }

    static class Account {
        @ReplicatedState
        private int balance;

        @ReplicatedCommand("deposit")
        public Mono<Integer> deposit(int amount) {
            return Mono.fromSupplier(() -> balance += amount);
        }

        @ReplicatedCommand("deposit-single")
        public Single<Integer> depositSingle(int amount) {
            balance += amount;
            return Single.just(balance);
        }

        @ReplicatedCommand("double")
        public Completable doubleBalance() {
            return Completable.fromAction(() -> balance *= 2);
        }

        @ReplicatedCommand("clear")
        public Mono<Void> clear() {
            return Mono.fromRunnable(() -> balance = 0);
        }

        @ReplicatedCommand(value = "fail", atomic = true)
        public Mono<Integer> depositThenFail() {
            balance++;
            return Mono.error(new IOException("declined"));
        }

        @ReplicatedCommand("never")
        public Mono<Integer> never() {
            return Mono.never();
        }

        @ReplicatedCommand("another-thread")
        public Mono<Integer> onAnotherThread() {
            return Mono.create(
                    sink -> CompletableFuture.runAsync(() -> sink.success(1), task -> new Thread(task).start())
                            .join());
        }

        @ReplicatedQuery
        public Mono<Integer> balance() {
            return Mono.fromSupplier(() -> balance);
        }
    }

    static class Bank {
        private final Account account;

        @ReplicatedState
        int transfers;

        Bank(Account account) {
            this.account = account;
        }

        @ReplicatedCommand("deposit-twice")
        public Mono<Integer> depositTwice(int amount) {
            transfers++;
            return account.deposit(amount).then(account.deposit(amount));
        }
    }

    static class Streaming extends Account {
        @ReplicatedQuery
        public Flux<Integer> history() {
            return Flux.empty();
        }
    }
}
