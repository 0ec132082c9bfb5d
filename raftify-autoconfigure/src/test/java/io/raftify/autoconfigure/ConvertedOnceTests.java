package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedState;
import io.raftify.autoconfigure.Banks.Bank;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** What rejected and repeated starts of another version do to the table file of a real member. */
@NullMarked
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class ConvertedOnceTests {

    private static final int ACCOUNTS = 20_000;

    @Configuration(proxyBeanMethods = false)
    @Import(Banks.App.class)
    static class FailsLate {

        @Bean
        ApplicationRunner failing() {
            return arguments -> {
                throw new IllegalStateException("fails after the member has started");
            };
        }
    }

    record Checked(int cents) {
        Checked {
            if (cents < 0) {
                throw new IllegalArgumentException();
            }
        }
    }

    record Cents(int cents) {}

    static class Tightened extends Bank<Banks.Id, Checked> {

        @ReplicatedState
        private final Map<Banks.Id, Checked> accounts = StoredMap.create();

        @Override
        Map<Banks.Id, Checked> accounts() {
            return accounts;
        }

        @Override
        Map.Entry<Banks.Id, Checked> account(int id) {
            return Map.entry(new Banks.Id(Banks.Region.WEST, id), new Checked(id));
        }
    }

    static class Indexed extends Bank<Banks.Id, Banks.Account> {

        @ReplicatedState
        private final StoredMap<Banks.Id, Banks.Account> accounts = StoredMap.create();

        final StoredIndex<Cents, Banks.Id, Banks.Account> byCents = accounts.index(Cents.class);

        @Override
        Map<Banks.Id, Banks.Account> accounts() {
            return accounts;
        }

        @Override
        Map.Entry<Banks.Id, Banks.Account> account(int id) {
            return Map.entry(new Banks.Id(Banks.Region.WEST, id), new Banks.Account(id));
        }
    }

    private final Path tables;
    private final Members members;
    private final long size;

    ConvertedOnceTests(@TempDir Path directory) throws IOException {
        tables = directory.resolve("n1/tables");
        members = new Members(1, directory, Banks.App.class);
        start(Banks.Stored.class).open(ACCOUNTS);
        members.stop("n1");
        // Completes the merge of the shutdown snapshot.
        start(Banks.Stored.class);
        await().until(() -> size() > 20L * ACCOUNTS);
        members.stop("n1");
        size = size();
    }

    @AfterEach
    void close() {
        members.close();
    }

    @Test
    void rejectedStartsAddNothing() throws IOException {
        for (int i = 0; i < 2; i++) {
            start(Banks.ValueRenamed.class);
            assertThat(members.status("n1").parked()).contains("RenamedAccount.cents");
            members.stop("n1");
            assertThatThrownBy(() -> start(Banks.KeyShortened.class)).hasStackTraceContaining("'accounts'");
        }

        assertThat(size()).isEqualTo(size);
        assertThat(start(Banks.Stored.class).audit()).isEqualTo(ACCOUNTS);
    }

    @Test
    void conversionHappensOnceAndCanBeRolledBack(CapturedOutput output) throws IOException {
        members.runs("n1", FailsLate.class);
        assertThatThrownBy(() -> start(Banks.Widened.class)).hasStackTraceContaining("fails after");
        members.runs("n1", Banks.App.class);
        long converted = size();

        restartTwice(Banks.Widened.class);

        assertThat(output.getOut()).containsOnlyOnce("Converting the");
        assertThat(size()).isCloseTo(converted, withinPercentage(10));
        assertThat(start(Banks.Stored.class).audit()).isEqualTo(ACCOUNTS);
    }

    @Test
    void changedConstructorIsCheckedOnce(CapturedOutput output) {
        restartTwice(Tightened.class);

        assertThat(output.getOut()).containsOnlyOnce("Checking the").doesNotContain("Converting the");
    }

    @Test
    void indexIsBuiltOnce(CapturedOutput output) {
        restartTwice(Indexed.class);

        assertThat(output.getOut()).containsOnlyOnce("Building the index");
    }

    @Test
    void eachStartHasToDeclareALoss() {
        start(Banks.ValueRenamed.class, "raftify.state.discard=RenamedAccount.cents");
        assertThat(members.status("n1").parked()).isNull();
        members.stop("n1");

        start(Banks.ValueRenamed.class);

        assertThat(members.status("n1").parked()).contains("RenamedAccount.cents");
    }

    @Test
    void mapIsMovedToDiskOnce() throws IOException {
        restartTwice(Banks.InHeap.class);
        start(Banks.InHeap.class).open(0);
        members.stop("n1");
        assertThat(start(Banks.Stored.class).audit()).isEqualTo(ACCOUNTS);
        members.stop("n1");
        long moved = size();

        restartTwice(Banks.Stored.class);
        start(Banks.Stored.class).open(1);
        members.stop("n1");

        assertThat(size()).isLessThan(moved * 11 / 10);
        assertThat(start(Banks.Stored.class).audit()).isEqualTo(ACCOUNTS + 1);
    }

    private void restartTwice(Class<?> version) {
        for (int i = 0; i < 2; i++) {
            assertThat(start(version).audit()).isEqualTo(ACCOUNTS);
            members.stop("n1");
        }
    }

    private Bank<?, ?> start(Class<?> version, String... properties) {
        members.with(
                "n1",
                Stream.concat(Stream.of("bank=" + version.getName()), Stream.of(properties))
                        .toList());
        return members.start("n1").getBean(Bank.class);
    }

    private long size() throws IOException {
        try (Stream<Path> files = Files.list(tables)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
