package io.raftify.replication.encoding.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftify.replication.CompiledApp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Java class in the heap state gets a field, which its constructor without parameters initializes. */
@NullMarked
class AddedFieldTests {

    @TempDir
    static Path directory;

    private static final AtomicReference<byte[]> SNAPSHOT = new AtomicReference<>();

    private static CompiledApp version(String added) throws IOException {
        return new CompiledApp(directory, """
                public static class Entity { public UUID id = UUID.randomUUID(); }
                public static class Account extends Entity { %s }
                public static class Limits { Account owner; int daily = 5; Limits(Account owner) { this.owner = owner; } }
                static int usual = 3;
                static int serial;
                public static class Bank {
                    @ReplicatedState private final List<Account> accounts = new ArrayList<>();
                    @ReplicatedCommand("open") public void open(Account account) { accounts.add(account); }
                    @ReplicatedQuery public int count() { return accounts.size(); }
                    public static Account create() { return new Account(); }
                }
                """.formatted(added));
    }

    @BeforeAll
    static void storeAnAccount() throws IOException {
        CompiledApp first = version("");
        first.run("Bank", bank -> {
            bank.call("open", first.call("Bank", "create"));
            SNAPSHOT.set(bank.node().writeSnapshot());
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            String added = UUID.randomUUID().toString();                         | uses UUID.randomUUID()
            java.time.LocalDate added = java.time.LocalDate.now();               | uses LocalDate.now()
            long added = now(); long now() { return System.currentTimeMillis(); } | uses System.currentTimeMillis()
            int added = ++serial;                                                | another value each time
            String added = "account " + id;                                      | another value each time
            """)
    void initialValueThatDiffersBetweenMembersIsRefused(String field, String cause) throws IOException {
        version(field).run("Bank", bank -> {
            assertThatIOException()
                    .isThrownBy(() -> bank.node().restore(SNAPSHOT.get()))
                    .withMessageContainingAll("Account.added", cause, "with a constant");
            assertThat(bank.call("count")).isEqualTo(0);
        });
    }

    @Test
    void otherInitialValuesGiveEveryMemberTheSameState() throws IOException {
        CompiledApp second = version("""
                int limit = usual;
                String code = "ab".toUpperCase();
                AtomicLong hits = new AtomicLong(1);
                AtomicReference<String> note = new AtomicReference<>("none");
                Deque<String> recent = new ArrayDeque<>(List.of("opened"));
                Queue<Integer> due = new PriorityQueue<>();
                int[] counts = {1, 2};
                Limits limits = new Limits(this);
                """);
        AtomicReference<List<String>> digests = new AtomicReference<>();
        second.run("Bank", bank -> {
            bank.node().restore(SNAPSHOT.get());
            digests.set(bank.digests());
        });

        second.run("Bank", bank -> {
            bank.node().restore(SNAPSHOT.get());
            assertThat(bank.call("count")).isEqualTo(1);
            assertThat(bank.digests()).isEqualTo(digests.get());
        });
    }
}
