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

/** The start refuses a command that stores the object of an unreplicated field, if commands change such objects. */
@NullMarked
@Tag("extended")
class SharedEntityTests {

    private final Path directory;

    SharedEntityTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner bank(String code) throws IOException {
        return new CheckedApp(directory, """
                public static class Money {
                    static final Money ZERO = new Money();
                    long cents;
                    Money plus(long more) { Money sum = new Money(); sum.cents = cents + more; return sum; }
                }
                public static class Account {
                    String id; Money balance = Money.ZERO;
                    Account(String id) { this.id = id; }
                    Account(Account template) { this.id = template.id; this.balance = template.balance; }
                    public boolean equals(Object other) { return other instanceof Account account && account.id.equals(id); }
                    public int hashCode() { return id.hashCode(); }
                }
                public record Transfer(Account to) {}
                public static class Bank {
                    static final Account FEES = new Account("fees");
                    static final List<Account> SYSTEM = List.of(new Account("tax"));
                    final Account suspense = new Account("suspense");
                    @ReplicatedState final Map<String, Account> accounts = new TreeMap<>();
                    @ReplicatedState final List<Transfer> transfers = new ArrayList<>();
                    @ReplicatedState List<Account> touched = new ArrayList<>();
                    @ReplicatedState Account current;
                    @ReplicatedCommand("credit") public void credit(String id) { Account account = accounts.get(id); account.balance = account.balance.plus(1); }
                    @ReplicatedCommand("prepare") public void prepare() { %s }
                }
                """.formatted(code)).context("Bank");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "accounts.putIfAbsent(\"fees\", FEES);",
                "accounts.computeIfAbsent(\"fees\", id -> FEES);",
                "accounts.put(\"suspense\", suspense);",
                "touched.addAll(SYSTEM);",
                "touched = new ArrayList<>(SYSTEM);",
                "for (Account each : SYSTEM) accounts.put(each.id, each);",
                "transfers.add(new Transfer(FEES));",
                "accounts.computeIfAbsent(\"new\", id -> suspense).balance = new Money();",
                "current = FEES;"
            })
    void sharedEntityIsRefused(String code) throws IOException {
        assertRefused(bank(code), "stores an object that a field outside the state keeps", "Bank.");
    }

    @Test
    void copiesComparisonsAndUnchangedConstantsAreAccepted() throws IOException {
        assertStarts(bank("""
                accounts.putIfAbsent(FEES.id, new Account(FEES));
                for (Account each : SYSTEM) accounts.put(each.id, new Account(each));
                touched = new ArrayList<>(SYSTEM.stream().map(Account::new).toList());
                touched.remove(FEES);
                touched.removeAll(SYSTEM);
                List<Account> local = new ArrayList<>();
                local.add(FEES);
                if (!touched.contains(FEES)) current = new Account(accounts.getOrDefault("other", suspense));
                current.balance = Money.ZERO;
                """));
    }
}
