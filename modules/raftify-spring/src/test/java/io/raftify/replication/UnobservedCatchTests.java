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

/** The start refuses a catch that would keep half of an inner command, where no member can observe that exception. */
@NullMarked
@Tag("extended")
class UnobservedCatchTests {

    private static final String ON_THIS = "catches unexpected exceptions of a command that it calls on 'this'";

    private final Path directory;

    UnobservedCatchTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner bank(String inBank, String inOffice) throws IOException {
        return new CheckedApp(directory, """
                public static class Unknown extends RuntimeException {}
                public record Payroll(Bank bank) {
                    void run() { try { bank.pay("a"); } catch (RuntimeException skipped) {} }
                    static void all(Bank bank) { try { bank.pay("a"); } catch (RuntimeException skipped) {} }
                }
                public static class Bank {
                    @ReplicatedState long total;
                    @ReplicatedState final Map<String, Long> balances = new TreeMap<>();
                    @ReplicatedState final Map<String, String> notes = StoredMap.create();
                    @ReplicatedState final Queue<String> waiting = new java.util.concurrent.LinkedBlockingQueue<>(9);
                    @ReplicatedState final Queue<String> served = new ArrayDeque<>();
                    private Bank self() { return this; }
                    @ReplicatedCommand("pay") public void pay(String to) { total -= 10; balances.put(to, balances.get(to) + 10); }
                    @ReplicatedCommand("note") public void note(String key) { total--; notes.put(key, key); }
                    @ReplicatedCommand("queue") public void queue(String name) { total--; waiting.add(name); }
                    @ReplicatedCommand("open") public void open(String name) {
                        if (balances.containsKey(name)) throw new Unknown();
                        total--; balances.put(name, 0L); served.add(name);
                    }
                    @ReplicatedCommand("bank") public void run() { %s }
                }
                public static class Office {
                    @Autowired Bank bank;
                    %s
                }
                """.formatted(inBank, inOffice)).context("Bank", "Office");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "new Payroll(this).run();",
                "Payroll.all(this);",
                "try { self().pay(\"a\"); } catch (RuntimeException skipped) {}",
                "try { note(\"a\"); } catch (IllegalArgumentException tooLong) {}",
                "try { queue(\"a\"); } catch (IllegalStateException full) {}"
            })
    void catchAroundACallOnThisIsRefused(String code) throws IOException {
        assertRefused(bank(code, ""), ON_THIS);
    }

    @Test
    void catchInACommandThatKeepsItsChangesIsRefused() throws IOException {
        assertRefused(bank("", """
                @ReplicatedCommand(value = "office", atomic = false) public void run() {
                    try { bank.pay("a"); } catch (RuntimeException skipped) {}
                }
                """), "calls an atomic command inside one with atomic = false");
    }

    @Test
    void helpersWithAProxyAndCatchesOfChecksAreAccepted() throws IOException {
        assertStarts(bank(
                "try { open(\"a\"); } catch (Unknown | IllegalArgumentException | IllegalStateException e) {}", """
                @ReplicatedCommand("office") public void run() { new Payroll(bank).run(); Payroll.all(bank); }
                @ReplicatedCommand(value = "keeping", atomic = false) public void keep() {
                    try { bank.open("a"); } catch (Unknown skipped) {}
                }
                """));
    }
}
