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
                public static class Seats extends ArrayList<String> {
                    @Override public boolean add(String name) { if (size() > 9) throw new Unknown(); return super.add(name); }
                }
                public static class Bank {
                    @ReplicatedState final List<String> seats = new Seats();
                    @ReplicatedState final java.util.concurrent.atomic.AtomicLong stock = new java.util.concurrent.atomic.AtomicLong();
                    @ReplicatedState final NavigableMap<Long, String> slots = new TreeMap<>();
                    @ReplicatedState final Queue<String> jobs = new java.util.concurrent.LinkedBlockingQueue<>();
                    @ReplicatedCommand("seat") public void seat(String name) { total--; seats.add(name); }
                    @ReplicatedCommand("seat-first") public void seatFirst(String name) { seats.add(name); total--; }
                    @ReplicatedCommand("buy") public void buy() { total--; stock.updateAndGet(Bank::take); }
                    @ReplicatedCommand("buy-first") public void buyFirst() { stock.updateAndGet(Bank::take); total--; }
                    @ReplicatedCommand("stock") public void stock(long more) { total--; stock.accumulateAndGet(more, Math::addExact); }
                    @ReplicatedCommand("free") public void free(long from, long to) { total--; slots.subMap(from, to).clear(); }
                    @ReplicatedCommand("parse") public void parse(String line) { long fee = Long.parseLong(line); total -= fee; notes.put(line, line); }
                    @ReplicatedCommand("job") public void job(String name) { if (name.isEmpty()) throw new IllegalStateException(); total--; jobs.add(name); }
                    @ReplicatedState final Map<String, AtomicLong> wallets = new TreeMap<>();
                    @ReplicatedState BigDecimal sum = BigDecimal.ZERO;
                    @ReplicatedCommand("tip") public void tip(String to) { AtomicLong wallet = wallets.get(to); total--; wallet.addAndGet(1); }
                    @ReplicatedCommand("add") public void add(BigDecimal amount) { total--; sum = sum.add(amount); }
                    @ReplicatedCommand("post") public void post(String line) { history.add(line); history.subList(0, history.size() / 2).clear(); }
                    @ReplicatedCommand("cut") public void cut(int from, int to) { total--; history.subList(from, to).clear(); }
                    @ReplicatedState final List<String> history = new ArrayList<>();
                    private static long take(long left) { if (left < 1) throw new Unknown(); return left - 1; }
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
                "try { stock(1); } catch (ArithmeticException overflow) {}",
                "try { free(5, 1); } catch (IllegalArgumentException reversed) {}",
                "try { tip(\"a\"); } catch (RuntimeException unknown) {}",
                "try { add(null); } catch (NullPointerException missing) {}",
                "try { open(\"a\"); } catch (ClassCastException | ConcurrentModificationException skipped) {}",
                "try { cut(2, 1); } catch (IllegalArgumentException reversed) {}",
                "try { note(\"a\"); } catch (IllegalArgumentException tooLong) {}",
                "try { queue(\"a\"); } catch (IllegalStateException full) {}"
            })
    void catchAroundACallOnThisIsRefused(String code) throws IOException {
        assertRefused(bank(code, ""), ON_THIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"buy();", "seat(\"a\");"})
    void catchOfWhatACallbackOrAnOwnCollectionThrowsAfterAWriteIsRefused(String call) throws IOException {
        assertRefused(bank("try { " + call + " } catch (Unknown skipped) {}", ""), "can fail after a write");
    }

    @Test
    void catchOfWhatIsThrownBeforeTheFirstWriteIsAccepted() throws IOException {
        assertStarts(bank("""
                try { buyFirst(); } catch (Unknown soldOut) {}
                try { seatFirst("a"); } catch (Unknown full) {}
                try { parse("a"); } catch (NumberFormatException skipped) {}
                try { post("a"); } catch (IllegalArgumentException refused) {}
                try { job("a"); } catch (IllegalStateException empty) {}
                """, ""));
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
