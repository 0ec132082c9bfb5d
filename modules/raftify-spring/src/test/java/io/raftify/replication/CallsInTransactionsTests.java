package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.LibraryBean;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The warning for a command that is called before the commit of a database transaction. */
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

        /** Has the name of the command that it calls. */
        @Transactional
        public void sell() {
            stock.sell();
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
        return context(Stock.class, Bundles.class, Checkout.class, Transactions.class);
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

    @Test
    void eachCommandIsReportedOnceAndOnlyInTheLog(CapturedOutput output) {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);
            for (int i = 0; i < 2; i++) {
                transaction(context).executeWithoutResult(status -> {
                    stock.take();
                    stock.take();
                    stock.takeLater().join();
                });
            }

            assertThat(stock.taken()).isEqualTo(6);
            assertThat(warnings(output))
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .contains("WARN", "'stock.take'", "effects and events can run before the commit")
                                    .contains("is safe only if", "logging.level.io.raftify."),
                            line -> assertThat(line).contains("'stock.take-later'"));
            assertThat(node(context).warnings()).isEmpty();
        });
    }

    @Test
    void commitThatFailsIsReportedWithTheTrapOfItsRetry(CapturedOutput output) {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);
            context.getBean(Transactions.class).failCommits();

            assertThatExceptionOfType(TransactionSystemException.class)
                    .isThrownBy(() -> transaction(context).executeWithoutResult(status -> stock.take()));

            assertThat(stock.taken()).isOne();
            assertThat(warnings(output)).singleElement().asString().contains("stays applied", "new generated id");
        });
    }

    @Test
    void safeCallsAreNotReported(CapturedOutput output) {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);
            stock.take();
            transaction(context).executeWithoutResult(status -> stock.taken());
            transaction(context).executeWithoutResult(status -> {
                stock.take();
                status.setRollbackOnly();
            });
            TransactionTemplate readOnly = transaction(context);
            readOnly.setReadOnly(true);
            readOnly.executeWithoutResult(status -> stock.take());

            assertThat(stock.taken()).isEqualTo(3);
            assertThat(warnings(output)).isEmpty();
        });
    }

    @Test
    void callsAfterTheCommitRunAndAreNotReported(CapturedOutput output) {
        shop().run(context -> {
            Stock stock = context.getBean(Stock.class);
            transaction(context).executeWithoutResult(status -> {
                context.publishEvent(new Committed());
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        stock.take();
                    }
                });
            });

            assertThat(stock.taken()).isEqualTo(2);
            assertThat(warnings(output)).isEmpty();
        });
    }

    @Test
    void callFromAListenerBeforeTheCommitIsReported(CapturedOutput output) {
        shop().run(context -> {
            transaction(context).executeWithoutResult(status -> context.publishEvent(new Committing()));

            assertThat(warnings(output)).singleElement().asString().contains("'stock.take'");
        });
    }

    @Test
    void transactionalCommandIsReportedOnlyInsideItsCallersTransaction(CapturedOutput output) {
        shop().run(context -> {
            context.getBean(Stock.class).sell();
            assertThat(warnings(output)).isEmpty();

            context.getBean(Checkout.class).sell();
            assertThat(warnings(output)).singleElement().asString().contains("'stock.sell'", "Checkout.sell");
        });
    }

    /** The test itself starts a client. */
    @Test
    @MemberOnly
    @Tag("extended")
    void transactionalCommandOfAnImportedBeanIsReportedOnlyInsideItsCallersTransaction(CapturedOutput output) {
        LoopbackMember.client(Stock.class)
                .withAllowBeanDefinitionOverriding(true)
                .withUserConfiguration(Importer.class, Transactions.class)
                .run(context -> {
                    RemoteStock stock = context.getBean(RemoteStock.class);
                    stock.sell();
                    assertThat(warnings(output)).isEmpty();

                    transaction(context).executeWithoutResult(status -> stock.sell());
                    assertThat(warnings(output)).singleElement().asString().contains("'stock.sell'");
                });
    }

    @Test
    void nestedCommandIsNotReported(CapturedOutput output) {
        shop().run(context -> {
            transaction(context)
                    .executeWithoutResult(
                            status -> context.getBean(Bundles.class).take());

            assertThat(warnings(output)).singleElement().asString().contains("'bundles.take'");
        });
    }

    @Test
    @MemberOnly
    void libraryBeanIsNotReported(CapturedOutput output) {
        context(Quota.class, Transactions.class).run(context -> {
            Integer used = transaction(context)
                    .execute(status -> context.getBean(Quota.class).use());

            assertThat(used).isOne();
            assertThat(warnings(output)).isEmpty();
        });
    }
}
