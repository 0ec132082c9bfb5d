package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.LibraryBean;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A command that is called before the commit of a database transaction is refused, also where the start cannot see that. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class CallsInTransactionsTests extends CallSuite {

    @Component("stock")
    static class Stock {
        @ReplicatedState
        private int taken;

        @ReplicatedCommand("stock.take")
        public void take() {
            taken++;
        }

        @ReplicatedCommand("stock.take-later")
        public CompletableFuture<Integer> takeLater() {
            return CompletableFuture.completedFuture(++taken);
        }

        @Transactional
        @ReplicatedCommand("stock.sell")
        public void sell() {
            taken++;
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        @ReplicatedCommand("stock.take-apart")
        public void takeApart() {
            taken++;
        }

        @ReplicatedQuery
        public int taken() {
            return taken;
        }
    }

    static class Bundles {
        private final Stock stock;

        Bundles(Stock stock) {
            this.stock = stock;
        }

        @ReplicatedCommand("bundles.take")
        public void take() {
            stock.take();
        }
    }

    @LibraryBean
    static class Quota {
        @ReplicatedState
        private int used;

        @ReplicatedCommand("quota.use")
        public int use() {
            return ++used;
        }
    }

    public interface RemoteStock {
        @Transactional
        @ReplicatedCommand("stock.sell")
        void sell();
    }

    @ImportReplicatedBean(name = "stock", type = RemoteStock.class)
    static class Importer {}

    record Committing() {}

    record Committed() {}

    static class Checkout {
        private final Stock stock;

        Checkout(Stock stock) {
            this.stock = stock;
        }

        /** Has the name of the command that it calls. The start does not follow the callback. */
        @Transactional
        public void sell(Runnable command) {
            command.run();
        }

        @Deterministic(value = "a ticket expires", ignore = Deterministic.Kind.TRANSACTION)
        public void takeAnyway() {
            stock.take();
        }

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        public void before(Committing event) {
            stock.take();
        }

        @TransactionalEventListener
        public void after(Committed event) {
            stock.take();
        }
    }

    private ApplicationContextRunner shop() {
        return shop(DeterminismCheck.STRICT);
    }

    private ApplicationContextRunner shop(DeterminismCheck level) {
        return checking(level, context(Stock.class, Bundles.class, Checkout.class, Transactions.class));
    }

    private static TransactionTemplate transaction(ApplicationContext context) {
        return new TransactionTemplate(context.getBean(Transactions.class));
    }

    private static List<String> warnings(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains("before its commit"))
                .toList();
    }

    private static void assertRefused(ThrowingCallable call, String... texts) {
        assertThatIllegalStateException()
                .isThrownBy(call)
                .withMessageContainingAll("before its commit", "was not sent", "docs/database.md")
                .withMessageContainingAll(texts);
    }

    private static void afterCommit(Runnable task) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                task.run();
            }
        });
    }

    @Test
    void commandInATemplateIsNotSent() {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);
            Bundles bundles = context.getBean(Bundles.class);

            assertRefused(() -> transaction(context).executeWithoutResult(status -> stock.take()), "'stock.take'");
            assertRefused(() -> transaction(context).executeWithoutResult(status -> bundles.take()), "'bundles.take'");
            assertThat(transaction(context).<CompletableFuture<Integer>>execute(status -> stock.takeLater()))
                    .isCompletedExceptionally();
            assertThat(stock.taken()).isZero();
        });
    }

    @Test
    void warnRunsTheCommandAndLogsItOnce(CapturedOutput output) {
        shop(DeterminismCheck.WARN).run(context -> {
            Stock stock = context.getBean(Stock.class);
            for (int i = 0; i < 2; i++) {
                transaction(context).executeWithoutResult(status -> {
                    stock.take();
                    stock.takeLater().join();
                });
            }

            assertThat(stock.taken()).isEqualTo(4);
            assertThat(warnings(output))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("WARN", "'stock.take'"),
                            line -> assertThat(line).contains("'stock.take-later'"));
        });
    }

    @Test
    void safeCallsRun() {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);
            TransactionTemplate readOnly = transaction(context);
            readOnly.setReadOnly(true);

            stock.take();
            readOnly.executeWithoutResult(status -> stock.take());
            transaction(context).executeWithoutResult(status -> {
                stock.taken();
                stock.takeApart();
                context.getBean(Checkout.class).takeAnyway();
            });

            assertThat(stock.taken()).isEqualTo(4);
        });
    }

    @Test
    void callsAfterTheCommitRun() {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);
            transaction(context).executeWithoutResult(status -> {
                context.publishEvent(new Committed());
                afterCommit(stock::take);
                afterCommit(stock::sell);
            });

            assertThat(stock.taken()).isEqualTo(3);
        });
    }

    @Test
    void newTransactionAfterTheCommitIsRefused() {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);
            TransactionTemplate inner = transaction(context);
            inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            Runnable task = () -> inner.executeWithoutResult(status -> stock.take());

            assertRefused(() -> transaction(context).executeWithoutResult(status -> afterCommit(task)), "'stock.take'");
            assertThat(stock.taken()).isZero();
        });
    }

    @Test
    void callFromAListenerBeforeTheCommitIsRefused() {
        shop().run(context -> assertRefused(
                () -> transaction(context).executeWithoutResult(status -> context.publishEvent(new Committing())),
                "'stock.take'"));
    }

    @Test
    void transactionalCommandIsRefusedOnlyInsideItsCallersTransaction() {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);

            stock.sell();
            assertRefused(() -> context.getBean(Checkout.class).sell(stock::sell), "'stock.sell'", "Checkout.sell");
            assertThat(stock.taken()).isOne();
        });
    }

    /** The test itself starts a client. */
    @Test
    @MemberOnly
    @Tag("extended")
    void transactionalCommandOfAnImportedBeanIsRefusedOnlyInsideItsCallersTransaction() {
        checking(DeterminismCheck.STRICT, LoopbackMember.client(Stock.class))
                .withAllowBeanDefinitionOverriding(true)
                .withUserConfiguration(Importer.class, Transactions.class)
                .run(context -> {
                    RemoteStock stock = context.getBean(RemoteStock.class);

                    stock.sell();
                    assertRefused(
                            () -> transaction(context).executeWithoutResult(status -> stock.sell()), "'stock.sell'");
                });
    }

    @Test
    @MemberOnly
    void libraryBeanMayBeCalled() {
        checking(DeterminismCheck.STRICT, context(Quota.class, Transactions.class))
                .run(context -> {
                    Integer used = transaction(context)
                            .execute(status -> context.getBean(Quota.class).use());

                    assertThat(used).isOne();
                });
    }
}
