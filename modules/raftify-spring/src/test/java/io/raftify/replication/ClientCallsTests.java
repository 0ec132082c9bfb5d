package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.node.ProposalTooLargeException;
import io.raftify.replication.CallSuite.OnClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The suites of calls, results and exceptions, with their callers on a client. */
@NullMarked
@Tag("extended")
class ClientCallsTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @Nested
    @OnClient
    class Calls extends ReplicatedCallsTests {

        @Test
        void aPermanentRejectionKeepsItsTypeAndMessage() {
            context(Stock.class).run(context -> {
                node(context).answerWith(CompletableFuture.failedFuture(new ProposalTooLargeException("too large")));

                assertThatThrownBy(() -> context.getBean(Stock.class).put("a", 1))
                        .isExactlyInstanceOf(ProposalTooLargeException.class)
                        .hasMessage("too large");
            });
        }

        @Test
        void aResponseThatTheMemberLostIsRetriedAndAppliedOnce() {
            context(Stock.class).run(context -> {
                node(context).loseAnswers(2);

                assertThat(context.getBean(Stock.class).put("a", 1)).isOne();
                assertThat(context.getBean(Stock.class).amount("a")).isOne();
            });
        }
    }

    @Nested
    @OnClient
    class Futures extends ReturnTypesTests {

        /** Unlike the member's case, this one does not rely on the order of two futures. */
        @Test
        void theCallerDoesNotWaitForTheCommand() {
            context(ReturnTypesTests.Account.class).run(context -> {
                ReturnTypesTests.Account account = context.getBean(ReturnTypesTests.Account.class);
                ReturnTypesTests.Account.hold = new CountDownLatch(1);

                CompletableFuture<Integer> held = account.depositWhenLetGo(3);

                assertThat(held).isNotDone();
                ReturnTypesTests.Account.hold.countDown();
                assertThat(held).succeedsWithin(DEADLINE).isEqualTo(3);
                assertThat(account.depositStage(4)).succeedsWithin(DEADLINE).isEqualTo(7);
            });
        }
    }

    @Nested
    @OnClient
    class ReactiveResults extends ReactiveResultTests {

        @Test
        void aPermanentRejectionIsAnErrorSignal() {
            context(ReactiveResultTests.Account.class).run(context -> {
                node(context).answerWith(CompletableFuture.failedFuture(new ProposalTooLargeException("too large")));

                assertThatThrownBy(() -> context.getBean(ReactiveResultTests.Account.class)
                                .deposit(1)
                                .block(DEADLINE))
                        .isInstanceOf(ProposalTooLargeException.class);
            });
        }
    }

    @Nested
    @OnClient
    class IdempotencyKeys extends IdempotencyKeyTests {}

    @Nested
    @OnClient
    class InTransactions extends CallsInTransactionsTests {}

    @Nested
    @OnClient
    class Exceptions extends BusinessExceptionsTests {

        @Test
        void theCallerAndTheCallerOfAFutureGetAnEqualException() {
            withShop(shop -> assertThat(new Throwable[] {
                        catchThrowable(() -> shop.sell("pen")),
                        shop.sellLater("pen").handle((value, thrown) -> thrown).join()
                    })
                    .allSatisfy(thrown -> assertThat(thrown)
                            .isExactlyInstanceOf(SoldOut.class)
                            .hasMessage("sold out: pen")
                            .hasCauseExactlyInstanceOf(IOException.class)
                            .hasFieldOrPropertyWithValue("left", 3)));
        }
    }
}
