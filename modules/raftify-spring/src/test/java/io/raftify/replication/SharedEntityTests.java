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

/** The start refuses a command that stores the object of an unreplicated field, where commands change it. */
@NullMarked
@Tag("extended")
class SharedEntityTests {

    private static final String COLLECTOR = "(?<![.\\w])(toMap|toList|groupingBy|mapping)\\b";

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
                public abstract static class Entity {
                    String id; int version;
                    void touch() { version++; }
                    public boolean equals(Object other) { return other instanceof Entity entity && entity.id.equals(id); }
                    public int hashCode() { return id.hashCode(); }
                }
                public static class Customer extends Entity {
                    static final Customer GUEST = new Customer();
                }
                public static class Account extends Entity implements Cloneable {
                    Money balance = Money.ZERO; Customer owner; List<String> tags = new ArrayList<>();
                    Account(String id) { this.id = id; }
                    Account(Account template) { id = template.id; balance = template.balance; tags = new ArrayList<>(template.tags); }
                    List<String> getTags() { return tags; }
                    public Account clone() { try { return (Account) super.clone(); } catch (CloneNotSupportedException e) { throw new Error(e); } }
                    Account copy() { Account copy = clone(); copy.tags = new ArrayList<>(tags); return copy; }
                }
                public record Transfer(Account to) {}
                public static class Settings { final Account template = new Account("template"); Account getTemplate() { return template; } }
                public static class Bank {
                    static final Account FEES = new Account("fees");
                    static final List<Account> SYSTEM = List.of(new Account("tax"));
                    static final Map<String, Account> BY_ID = Map.of("tax", new Account("tax"));
                    static final List<String> NO_TAGS = List.of();
                    static final int[] START = {1, 2};
                    static final Set<java.time.DayOfWeek> WEEKEND = EnumSet.of(java.time.DayOfWeek.SUNDAY);
                    final Account suspense = new Account("suspense");
                    @Autowired Settings settings;
                    @ReplicatedState final Map<String, Account> accounts = new TreeMap<>();
                    @ReplicatedState final Map<String, List<String>> notes = new TreeMap<>();
                    @ReplicatedState final List<Transfer> transfers = new ArrayList<>();
                    @ReplicatedState List<Account> touched = new ArrayList<>();
                    @ReplicatedState Map<String, List<Account>> groups = new TreeMap<>();
                    @ReplicatedState Account current;
                    @ReplicatedState int[] board = {};
                    @ReplicatedState Set<java.time.DayOfWeek> days = Set.of();
                    @ReplicatedState Account[] seats = new Account[1];
                    @ReplicatedCommand("credit") public void credit(String id) {
                        Account account = accounts.get(id); account.balance = account.balance.plus(1); account.touch();
                    }
                    @ReplicatedCommand("prepare") public void prepare() { %s }
                }
                """.formatted(code.replaceAll(COLLECTOR, "java.util.stream.Collectors.$1")))
                .context("Settings", "Bank");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "accounts.putIfAbsent(\"fees\", FEES);",
                "accounts.computeIfAbsent(\"fees\", id -> FEES);",
                "accounts.computeIfAbsent(\"new\", id -> settings.getTemplate());",
                "accounts.put(\"new\", accounts.getOrDefault(\"new\", suspense));",
                "accounts.getOrDefault(\"new\", suspense).touch();",
                "for (Account each : SYSTEM) accounts.put(each.id, each);",
                "touched.addAll(SYSTEM); touched.forEach(Account::touch);",
                "touched = new ArrayList<>(SYSTEM); touched.getFirst().getTags().add(\"first\");",
                "transfers.add(new Transfer(FEES)); transfers.getLast().to().touch();",
                "current = Objects.requireNonNullElse(current, FEES); current.touch();",
                "current.tags = FEES.tags; current.getTags().add(\"copied\");",
                "accounts.replace(\"fees\", FEES);",
                "accounts.merge(\"fees\", FEES, (old, given) -> old);",
                "seats[0] = suspense; seats[0].touch();",
                "board = START; board[0]++;",
                "new StringJoiner(\",\").merge(new StringJoiner(\";\")); board = START; board[0]++;",
                "accounts.putAll(SYSTEM.stream().collect(toMap(each -> each.id, each -> each)));",
                "accounts.putAll(SYSTEM.stream().collect(toMap(each -> each.id, java.util.function.Function.identity())));",
                "groups = SYSTEM.stream().collect(groupingBy(each -> each.id)); groups.get(\"a\").getFirst().touch();",
                "groups = SYSTEM.stream().collect(groupingBy(each -> each.id, TreeMap::new, toList())); groups.get(\"a\").getFirst().touch();",
                "BY_ID.forEach(accounts::put);",
                "SYSTEM.forEach(touched::add); touched.getFirst().touch();",
                "Map<String, Account> all = new TreeMap<>(); SYSTEM.forEach(each -> all.put(each.id, each)); accounts.putAll(all);",
                "Collections.addAll(touched, FEES, suspense); touched.getFirst().touch();",
                "touched = java.util.stream.Stream.concat(touched.stream(), SYSTEM.stream()).toList(); touched.getFirst().touch();",
                "accounts.put(\"old\", Collections.max(SYSTEM, Comparator.comparing(each -> each.id)));",
                "current = FEES.clone(); current.getTags().add(\"copied\");",
                "days = WEEKEND; days.add(java.time.DayOfWeek.FRIDAY);"
            })
    void sharedObjectIsRefused(String code) throws IOException {
        assertRefused(bank(code), "uses an object of a field outside the state");
    }

    @Test
    void comparatorsFactoriesAndConstantsWithoutContentAreAccepted() throws IOException {
        assertStarts(new CheckedApp(directory, """
                public static class Order { long price; int left; }
                public sealed interface Discount permits None, Coupon {}
                public record None() implements Discount {}
                public static final class Coupon implements Discount { int uses; }
                public static class Book {
                    static final Comparator<Order> BY_PRICE = Comparator.comparingLong(order -> order.price);
                    static final Discount NONE = new None();
                    static final int[] NO_TRADES = new int[0];
                    final TreeSet<Order> bids = new TreeSet<>(BY_PRICE);
                    Discount discount = NONE;
                    int[] trades = NO_TRADES;
                }
                public static class Exchange {
                    static final java.util.function.Function<String, Book> NEW_BOOK = name -> new Book();
                    @ReplicatedState final Map<String, Book> books = new TreeMap<>();
                    @ReplicatedCommand("open") public void open(String name) { books.putIfAbsent(name, new Book()); }
                    @ReplicatedCommand("trade") public void trade(String name) {
                        Book book = books.computeIfAbsent(name, NEW_BOOK);
                        book.bids.first().left--;
                        if (book.discount instanceof Coupon coupon) coupon.uses++;
                        book.trades = Arrays.copyOf(book.trades, 1);
                        book.trades[0]++;
                        TreeSet<Order> local = new TreeSet<>(Book.BY_PRICE);
                        local.addAll(book.bids);
                        local.first().left--;
                    }
                }
                """).context("Exchange"));
    }

    @Test
    void collectedAndClonedCopiesAreAccepted() throws IOException {
        assertStarts(bank("""
                accounts.putAll(SYSTEM.stream().collect(toMap(each -> each.id, Account::new, (first, second) -> first)));
                accounts.putAll(SYSTEM.stream().map(Account::new).collect(toMap(each -> each.id, each -> each)));
                groups = SYSTEM.stream().collect(groupingBy(each -> each.id, TreeMap::new, mapping(Account::new, toList())));
                groups.get("a").getFirst().touch();
                SYSTEM.stream().map(Account::new).forEach(touched::add);
                BY_ID.forEach((id, account) -> accounts.put(id, new Account(account)));
                Map<String, Account> local = new TreeMap<>();
                BY_ID.forEach(local::put);
                touched.getFirst().touch();
                current = FEES.copy();
                current.getTags().add("copied");
                """));
    }

    @Test
    void copiesComparisonsAndUnchangedConstantsAreAccepted() throws IOException {
        assertStarts(bank("""
                accounts.putIfAbsent(FEES.id, new Account(FEES));
                for (Account each : SYSTEM) accounts.put(each.id, new Account(each));
                touched = new ArrayList<>(SYSTEM.stream().map(Account::new).toList());
                touched.remove(FEES);
                touched.removeAll(SYSTEM);
                touched.forEach(Account::touch);
                List<Account> local = new ArrayList<>();
                local.add(FEES);
                if (!touched.contains(FEES)) current = new Account(accounts.getOrDefault("other", suspense));
                current.balance = Money.ZERO;
                current.owner = Customer.GUEST;
                current.touch();
                current.tags = NO_TAGS;
                current.tags = new ArrayList<>(current.tags);
                current.getTags().add("new");
                notes.getOrDefault("none", NO_TAGS).remove("old");
                transfers.add(new Transfer(FEES));
                board = START.clone();
                board[0]++;
                """));
    }
}
