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

/** The start refuses a retried method only if a second attempt would run its command again. */
@NullMarked
@Tag("extended")
class RetriedCallFindingsTests {

    private final Path directory;

    RetriedCallFindingsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner checkout(String retryable, String code) throws IOException {
        return new CheckedApp(directory, """
                public static class PayFailed extends RuntimeException { PayFailed() {} PayFailed(Throwable cause) { super(cause); } }
                public static class Entity {
                    final UUID id = UUID.randomUUID();
                    UUID getId() { return id; }
                }
                public static class Order extends Entity {
                    String key;
                    String key() { if (key == null) key = UUID.randomUUID().toString(); return key; }
                }
                public static class Receipt extends Entity { String key; }
                @#resilience.annotation.EnableResilientMethods public static class Cards {
                    @ReplicatedState long charged;
                    @ReplicatedCommand("charge") public void charge(@IdempotencyKey String key) { charged++; }
                    @ReplicatedCommand("fee") public void fee() { charged++; }
                }
                public static class Tasks {
                    Runnable kept;
                    @Async public void inBackground(Runnable task) { task.run(); }
                    public void keep(Runnable task) { kept = task; }
                }
                public static class Checkout {
                    @Autowired Cards cards;
                    @Autowired Tasks tasks;
                    final String instance = newId();
                    final AtomicLong sequence = new AtomicLong();
                    final Random random = new Random();
                    final java.util.concurrent.Executor pool = java.util.concurrent.ForkJoinPool.commonPool();
                    static String newId() { return UUID.randomUUID().toString(); }
                    static PayFailed failure() { return new PayFailed(); }
                    static void fail() { throw new PayFailed(); }
                    private void timed(Runnable task) { task.run(); }
                    private void later(Runnable task) { pool.execute(() -> timed(task)); }
                    private void wrapped(Runnable task) { try { task.run(); } catch (RuntimeException e) { throw new PayFailed(); } }
                    private void wrappedFee() { try { cards.fee(); } catch (RuntimeException e) { throw new PayFailed(); } }
                    @#resilience.annotation.Retryable%s public void pay(Order order) { %s }
                }
                """.formatted(retryable, code)).context("Cards", "Tasks", "Checkout");
    }

    private void assertChargesTwice(String retryable, String code) throws IOException {
        assertRefused(checkout(retryable, code), "inside a @Retryable method", "[REPEAT]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "try { cards.fee(); } catch (RuntimeException e) { throw new PayFailed(e); }",
                "try { cards.fee(); } catch (io.raftify.node.OutcomeUnknownException e) { throw failure(); } finally { sequence.set(0); }",
                "try { cards.fee(); } catch (RuntimeException e) { fail(); }",
                "wrappedFee();",
                "wrapped(cards::fee);"
            })
    void aRetryOfTheWrapperFailsTheStart(String code) throws IOException {
        assertChargesTwice("(includes = PayFailed.class)", code);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "try { cards.fee(); } catch (io.raftify.node.OutcomeUnknownException e) { throw new PayFailed(); }",
                "try { cards.fee(); } catch (RuntimeException e) { if (e instanceof io.raftify.node.OutcomeUnknownException) fail(); throw e; }",
                "wrappedFee();",
                "wrapped(cards::fee);"
            })
    void aRetryThatExcludesTheWrapperStarts(String code) throws IOException {
        assertStarts(checkout("(excludes = PayFailed.class)", code));
    }

    @Test
    void aWrapperOfOtherFailuresStarts() throws IOException {
        String code =
                "try { cards.fee(); } catch (io.raftify.node.ProposalRejectedException e) { throw new PayFailed(e); }";

        assertStarts(checkout("(includes = PayFailed.class)", code));
    }

    @Test
    void aRetryAlsoMatchesTheCause() throws IOException {
        String retryable = "(includes = io.raftify.node.RaftException.class)";

        assertChargesTwice(retryable, "try { cards.fee(); } catch (RuntimeException e) { throw new PayFailed(e); }");
        assertStarts(checkout(retryable, "wrappedFee();"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.micrometer.observation.Observation.createNotStarted(\"pay\", io.micrometer.observation.ObservationRegistry.NOOP).observe(() -> cards.fee());",
                "timed(() -> cards.fee());",
                "timed(new Runnable() { public void run() { cards.fee(); } });",
                "Runnable fee = cards::fee; timed(() -> fee.run());"
            })
    void aCallbackInsideTheAttemptFailsTheStart(String code) throws IOException {
        assertChargesTwice("", code);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timed(() -> cards.charge(order.toString()));",
                "pool.execute(cards::fee); later(cards::fee); tasks.inBackground(cards::fee); tasks.keep(cards::fee);",
                "new Thread(cards::fee).start(); Thread.startVirtualThread(cards::fee); new Thread() { public void run() { cards.fee(); } }.start();",
                "java.util.concurrent.CompletableFuture.runAsync(cards::fee); new ArrayList<Runnable>().add(cards::fee);"
            })
    void aCallbackThatIsHandedOffOrHasAKeyStarts(String code) throws IOException {
        assertStarts(checkout("", code));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cards.charge(\"k\" + java.util.concurrent.ThreadLocalRandom.current().nextLong());",
                "cards.charge(\"k\" + sequence.incrementAndGet());",
                "cards.charge(\"k\" + (long) (Math.random() * 1e9));",
                "cards.charge(\"k\" + random.nextLong());",
                "cards.charge(\"k\" + new Random().nextLong());",
                "cards.charge(String.format(\"k%s\", newId()));",
                "cards.charge(\"k\" + new Order().getId());",
                "Receipt receipt = new Receipt(); receipt.key = newId(); cards.charge(receipt.key);"
            })
    void aKeyThatEachAttemptDrawsFailsTheStart(String code) throws IOException {
        assertChargesTwice("", code);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cards.charge(\"pay-\" + order.getId());",
                "cards.charge(\"pay-\" + order.getId()); new Receipt();",
                "cards.charge(instance + order); System.out.println(newId());",
                "cards.charge(order.key());",
                "AtomicLong line = new AtomicLong(); List.of(1, 2).forEach(each -> cards.charge(order + \"/\" + line.incrementAndGet()));",
                "cards.charge(\"k\" + new Random(order.hashCode()).nextLong());"
            })
    void aKeyThatIsTheSameInEachAttemptStarts(String code) throws IOException {
        assertStarts(checkout("", code));
    }
}
