package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The start refuses a method with a writing transaction that reaches a command. */
@NullMarked
@Tag("extended")
class TransactionFindingsTests {

    private final Path directory;

    TransactionFindingsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner withoutManager(String checkout) throws IOException {
        return new CheckedApp(directory, """
                public interface Seats { void take(String seat); }
                public static class Tickets implements Seats {
                    @ReplicatedState int taken;
                    @ReplicatedCommand("take") public void take(String seat) { taken++; }
                    @Transactional(propagation = Propagation.NOT_SUPPORTED) @ReplicatedCommand("apart") public void takeApart() { taken++; }
                    @Transactional @ReplicatedCommand("own") public void takeInOwn() { taken++; }
                    @Deterministic(value = "only a count", ignore = Kind.TRANSACTION) @ReplicatedCommand("count") public void count() { taken++; }
                    @ReplicatedQuery public int taken() { return taken; }
                }
                public static class Helper {
                    @Autowired Seats seats;
                    public void take() { seats.take("A1"); }
                    @Async public void takeLater() { seats.take("A1"); }
                    @Transactional(propagation = Propagation.NOT_SUPPORTED) public void takeApart() { seats.take("A1"); }
                    public void afterCommit(Runnable task) {
                        #transaction.support.TransactionSynchronizationManager.registerSynchronization(new #transaction.support.TransactionSynchronization() {
                            public void afterCommit() { task.run(); }
                        });
                    }
                }
                @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) @Transactional public @interface UseCase {}
                public abstract static class Base { @Autowired Tickets tickets; @Autowired Helper helper; }
                public interface Buying { @Transactional void buy(); }
                """ + checkout).context("Tickets", "Helper", "Checkout");
    }

    private ApplicationContextRunner shop(String checkout) throws IOException {
        return withoutManager(checkout).withUserConfiguration(Transactions.class);
    }

    private ApplicationContextRunner checkout(String members) throws IOException {
        return shop("public static class Checkout extends Base {" + members + "}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Transactional public void buy() { tickets.take(null); }",
                "@Transactional void buy() { helper.take(); }",
                "@UseCase public void buy() { take(); } private void take() { tickets.take(null); }",
                "@Transactional(propagation = Propagation.REQUIRES_NEW) public void buy() { tickets.takeInOwn(); }",
                "@Transactional public void buy(List<String> seats) { seats.forEach(tickets::take); }",
                "@Transactional public void buy(Optional<String> seat) { seat.ifPresent(each -> tickets.take(each)); }",
                "@Transactional public void buy() { apart(); } @Transactional(propagation = Propagation.NOT_SUPPORTED) public void apart() { helper.take(); }"
            })
    void aCommandInATransactionFailsTheStart(String members) throws IOException {
        assertRefused(checkout(members), "inside a database transaction (Tickets.take", "outbox", "[TRANSACTION]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Transactional public static class Checkout extends Base { public void buy() { tickets.take(null); } }",
                "public static class Checkout extends Base implements Buying { public void buy() { tickets.take(null); } }",
                "public static class Parent extends Base { @Transactional public void buy() { helper.take(); } } public static class Checkout extends Parent {}"
            })
    void theAnnotationMayStandOnAnotherDeclaration(String checkout) throws IOException {
        assertRefused(shop(checkout), "[TRANSACTION]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "public void buy() { tickets.takeInOwn(); }",
                "@Transactional public int buy() { return tickets.taken(); }",
                "@Transactional(readOnly = true) public void buy() { tickets.take(null); }",
                "@Transactional(propagation = Propagation.SUPPORTS) public void buy() { tickets.take(null); }",
                "@Transactional public void buy() { tickets.takeApart(); helper.takeApart(); helper.takeLater(); }",
                "@Transactional public void buy() { helper.afterCommit(() -> tickets.take(null)); }",
                "@Transactional public void buy() { #transaction.support.TransactionSynchronizationManager.registerSynchronization(new #transaction.support.TransactionSynchronization() { public void afterCommit() { tickets.take(null); } }); }",
                "@Transactional public void buy() { java.util.concurrent.CompletableFuture.runAsync(helper::take); }",
                "@Transactional public void buy() { if (#transaction.support.TransactionSynchronizationManager.isActualTransactionActive()) helper.afterCommit(helper::take); else helper.take(); }",
                "@Transactional public void buy() { tickets.count(); }",
                "@Deterministic(value = \"a hold expires\", ignore = Kind.TRANSACTION) @Transactional public void buy() { helper.take(); }",
                "@ReplicatedCommand(\"buy\") public void buy() { inner(); } @Transactional protected void inner() { tickets.take(null); }"
            })
    void aCommandOutsideTheTransactionStarts(String members) throws IOException {
        assertStarts(checkout(members));
    }

    @Test
    void anAnnotationWithoutTransactionManagementHasNoEffect() throws IOException {
        assertStarts(withoutManager(
                "@Transactional public static class Checkout extends Base { public void buy() { helper.take(); } }"));
    }
}
