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

/** The start refuses a command that would take effect several times for one intended call. */
@NullMarked
@Tag("extended")
class RepeatFindingsTests {

    private final Path directory;

    RepeatFindingsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner bank(String mark, String members) throws IOException {
        return new CheckedApp(directory, """
                public static class Cards {
                    @ReplicatedState long charged;
                    @ReplicatedCommand("charge") public void charge(long cents, @IdempotencyKey String key) { charged += cents; }
                    @ReplicatedCommand("fee") public void fee() { charged++; }
                }
                public static class OnlyRejected implements #resilience.retry.MethodRetryPredicate {
                    public boolean shouldRetry(java.lang.reflect.Method method, Throwable failure) { return failure instanceof io.raftify.node.ProposalRejectedException; }
                }
                @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) @Scheduled(cron = "@daily") public @interface Daily {}
                %s public static class Bank {
                    @ReplicatedState long total;
                    @Autowired Cards cards;
                    private void chargeWith(String key) { cards.charge(1, key); }
                    %s
                }
                """.formatted(mark, members)).context("Cards", "Bank");
    }

    private ApplicationContextRunner annotated(String annotations) throws IOException {
        return bank("", annotations + " @ReplicatedCommand(\"add\") public void add() { total++; }");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Scheduled(fixedDelay = 1000)",
                "@Daily @Deterministic(value = \"\", ignore = Kind.REPEAT)",
                "@Daily",
                "@Scheduled(cron = \"@daily\") @Scheduled(cron = \"@hourly\")"
            })
    void aScheduledCommandFailsTheStart(String annotations) throws IOException {
        assertRefused(annotated(annotations), "once for each member", "@LeaderOnly", "[REPEAT]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Daily @LeaderOnly",
                "@Daily @net.javacrumbs.shedlock.spring.annotation.SchedulerLock(name = \"add\")",
                "@Daily @Deterministic(value = \"idempotent\", ignore = Kind.REPEAT)"
            })
    void aScheduledCommandThatRunsOnceStarts(String annotations) throws IOException {
        assertStarts(annotated(annotations));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@#resilience.annotation.Retryable",
                "@#resilience.annotation.Retryable(RuntimeException.class)",
                "@#resilience.annotation.Retryable(includes = io.raftify.node.RaftException.class)",
                "@#resilience.annotation.Retryable(excludes = IllegalStateException.class)",
                "@#retry.annotation.Retryable",
                "@#retry.annotation.Retryable(retryFor = io.raftify.node.OutcomeUnknownException.class)"
            })
    void aRetriedCommandWithoutAKeyFailsTheStart(String annotations) throws IOException {
        assertRefused(annotated(annotations), "runs it twice", "@IdempotencyKey", "[REPEAT]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@#resilience.annotation.Retryable(io.raftify.node.ProposalRejectedException.class)",
                "@#resilience.annotation.Retryable(excludes = io.raftify.node.OutcomeUnknownException.class)",
                "@#resilience.annotation.Retryable(maxRetries = 0)",
                "@#resilience.annotation.Retryable(predicate = OnlyRejected.class)",
                "@#retry.annotation.Retryable(io.raftify.node.ProposalRejectedException.class)",
                "@#retry.annotation.Retryable(noRetryFor = io.raftify.node.RaftException.class)",
                "@#retry.annotation.Retryable(maxAttempts = 1)"
            })
    void aRetryThatExcludesUnknownOutcomesStarts(String annotations) throws IOException {
        assertStarts(annotated(annotations));
    }

    @Test
    void aRetryOnTheClassConcernsOnlyCommandsWithoutAKey() throws IOException {
        String retryable = "@#resilience.annotation.Retryable";

        assertRefused(bank(retryable, "@ReplicatedCommand(\"add\") public void add() { total++; }"), "[REPEAT]");
        assertStarts(bank(retryable, """
                @ReplicatedCommand("add") public void add(@IdempotencyKey String key) { total++; }
                @ReplicatedTimer("expire") void expire(String key) { total--; }
                @ReplicatedQuery public long total() { return total; }
                """));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cards.charge(1, key);",
                "chargeWith(key);",
                "cards.charge(1, total > 0 ? key : null);",
                "List.of(key).forEach(each -> cards.charge(1, each));",
                "java.util.function.BiConsumer<Long, String> charge = cards::charge; charge.accept(1L, key);"
            })
    void anIgnoredKeyFailsTheStart(String code) throws IOException {
        assertRefused(
                bank("", "@ReplicatedCommand(\"pay\") public void pay(String key) {" + code + "}"),
                "Bank.pay(String) calls Cards.charge(long, String)",
                "[REPEAT]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@ReplicatedCommand(\"pay\") public void pay(@IdempotencyKey String key) { cards.charge(1, key); }",
                "@ReplicatedCommand(\"pay\") public void pay() { cards.charge(1, null); cards.fee(); }",
                "@ReplicatedCommand(\"pay\") public void pay() { chargeWith(null); }",
                "@ReplicatedTimer(\"pay\") void pay(String key) { cards.charge(1, key); }",
                "@ReplicatedState BulkImport load = new BulkImport(); @ReplicatedCommand(\"load\") public BulkProgress load(BulkImport.Batch<String> batch) { return load.accept(batch, this::chargeWith); }",
                "@Deterministic(value = \"never retried\", ignore = Kind.REPEAT) @ReplicatedCommand(\"pay\") public void pay(String key) { chargeWith(key); }"
            })
    void aKeyThatNoRetryNeedsStarts(String members) throws IOException {
        assertStarts(bank("", members));
    }

    private ApplicationContextRunner caller(String annotation, String code) throws IOException {
        return new CheckedApp(directory, """
                @#resilience.annotation.EnableResilientMethods public static class Cards {
                    @ReplicatedState long charged;
                    @ReplicatedCommand("charge") public void charge(@IdempotencyKey String key) { charged++; }
                    @ReplicatedCommand("fee") public void fee() { charged++; }
                }
                public static class Checkout {
                    @Autowired Cards cards;
                    @#resilience.annotation.Retryable%s public void pay(String order) { %s }
                }
                """.formatted(annotation, code)).context("Cards", "Checkout");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cards.fee();", "cards.charge(null);", "cards.charge(UUID.randomUUID().toString());"})
    void aRetriedCallerWithoutAStableKeyFailsTheStart(String code) throws IOException {
        assertRefused(caller("", code), "inside a @Retryable method", "[REPEAT]");
        assertStarts(caller("(java.io.UncheckedIOException.class)", code));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cards.charge(order);",
                "try { cards.fee(); } catch (io.raftify.node.OutcomeUnknownException unknown) {}"
            })
    void aRetriedCallerThatChargesOnceStarts(String code) throws IOException {
        assertStarts(caller("", code));
    }

    @Test
    void leaderOnlyCannotSkipACommandWithAResult() throws IOException {
        assertRefused(
                bank("", "@Daily @LeaderOnly @ReplicatedCommand(\"add\") public long add() { return ++total; }"),
                "return void");
    }

    @Test
    void theKeyThatAnotherCommandPassesToTheSameHelperDoesNotCount() throws IOException {
        String members = """
                @ReplicatedCommand("keyed") public void keyed(@IdempotencyKey String key) { chargeWith(key); List.of(key).forEach(this::chargeWith); }
                @ReplicatedCommand("pay") public void pay(String key) { chargeWith(%s); }
                """;

        assertStarts(bank("", members.formatted("null")));
        assertRefused(bank("", members.formatted("key")), "Bank.pay(String) calls Cards.charge(long, String)");
    }
}
