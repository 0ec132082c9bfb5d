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

/** The start refuses code that gives out the bean itself, or a view of its state. */
@NullMarked
@Tag("extended")
class EscapingStateTests {

    private final Path directory;

    EscapingStateTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner shop(String members, String others) throws IOException {
        return new CheckedApp(directory, """
                public interface Observer { void changed(); }
                public static class Registry<T> {
                    final List<Observer> observers = new ArrayList<>();
                    final Map<String, List<Observer>> byTopic = new HashMap<>();
                    final Set<T> any = new HashSet<>();
                    final List<AutoCloseable> resources = new ArrayList<>();
                    void register(Observer observer) { observers.add(observer); }
                    void subscribe(String topic, Observer observer) { byTopic.computeIfAbsent(topic, none -> new ArrayList<>()).add(observer); }
                    record Subscription(Observer observer) {}
                    final List<Subscription> subscriptions = new ArrayList<>();
                    void wrap(Observer observer) { subscriptions.add(new Subscription(observer)); }
                    void keep(T each) { any.add(each); }
                    void closeLater(AutoCloseable resource) { resources.add(resource); }
                    void check(Observer observer) { observers.add(Objects.requireNonNull(observer)); }
                    void addAll(Observer... all) { Collections.addAll(observers, all); }
                    void addList(Observer... all) { observers.addAll(Arrays.asList(all)); }
                    void addEach(Observer... all) { for (Observer each : all) observers.add(each); }
                    void closeAll(AutoCloseable first, AutoCloseable... rest) { resources.add(Objects.requireNonNull(first)); Collections.addAll(resources, rest); }
                    void count(Observer... all) { List<Observer> local = new ArrayList<>(); Collections.addAll(local, all); }
                }
                @FunctionalInterface public interface Check { boolean test(String item); }
                public record Cursor(int size, Iterator<String> items) {}
                public static class Rows { Iterator<String> items; }
                public static class MoreRows extends Rows {}
                public static class Lazy { java.util.function.Supplier<String> first; }
                public enum Format { PLAIN; final java.util.function.UnaryOperator<String> apply = String::trim; }
                public static class Listing { static Runnable hook; List<String> items; Comparator<String> order; Format format; Listing next; }
                public static class Shop implements Observer, AutoCloseable {
                    @ReplicatedState List<String> items = new ArrayList<>();
                    @ReplicatedState final Map<String, Long> prices = new TreeMap<>();
                    @ReplicatedCommand("changed") public void changed() { items.add("item"); }
                    public void close() {}
                    %s
                }
                public static class Page { @Autowired Shop shop; %s }
                """.formatted(members, others)).context("Registry", "Shop", "Page");
    }

    private ApplicationContextRunner shop(String members) throws IOException {
        return shop(members, "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "registry.register(this);",
                "registry.subscribe(\"items\", this);",
                "registry.wrap(this);",
                "registry.keep(this);",
                "registry.check(this);",
                "registry.addAll(this);",
                "registry.addList(this);",
                "registry.addEach(this);",
                "registry.observers.add(this);"
            })
    void aBeanInACollectionFailsTheStart(String code) throws IOException {
        assertRefused(shop("Shop(Registry<Observer> registry) {" + code + "}"), "hands out 'this'", "ObjectProvider");
    }

    @Test
    void theProxyOrATypeWithoutCommandsMayBeKept() throws IOException {
        assertStarts(shop("Shop(Registry<Observer> registry) { registry.closeLater(this); }"));
        assertStarts(shop("Shop(Registry<Observer> all) { all.closeAll(this, this); all.count(this); }"));
        assertStarts(shop(
                "", "@Autowired void register(Registry<Observer> registry, Shop proxy) { registry.register(proxy); }"));
        assertStarts(shop("""
                @Autowired Registry<Observer> registry;
                @Autowired #beans.factory.ObjectProvider<Shop> self;
                public void start() { registry.register(self.getObject()); }
                """));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@ReplicatedState List<String> view = Collections.unmodifiableList(items);",
                "static <T> List<T> tail(List<T> all) { return all.subList(1, all.size()); } @ReplicatedCommand(\"trim\") public void trim() { items = tail(items); }",
                "@ReplicatedCommand(\"trim\") public void trim() { items = items.subList(1, items.size()); }",
                "@ReplicatedState Set<String> view; @ReplicatedCommand(\"open\") public void open() { view = Collections.unmodifiableSet(prices.keySet()); }",
                "@ReplicatedState List<String> view; @ReplicatedCommand(\"open\") public void open() { List<String> all = new ArrayList<>(); items = all; view = Collections.unmodifiableList(all); }",
                "static class Cart { final List<String> lines = new ArrayList<>(); final List<String> view = Collections.unmodifiableList(lines); } @ReplicatedState final List<Cart> carts = new ArrayList<>();",
                "static class Cart { final List<String> lines = new ArrayList<>(); List<String> lines() { return Collections.unmodifiableList(lines); } } @ReplicatedState Cart cart = new Cart(); @ReplicatedCommand(\"show\") public void show() { items = cart.lines(); }"
            })
    void aStoredViewFailsTheStart(String members) throws IOException {
        assertRefused(shop(members), "stores a view", "List.copyOf");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@ReplicatedState List<String> copy; @ReplicatedCommand(\"copy\") public void copy() { copy = List.copyOf(items); }",
                "@ReplicatedState List<String> copy; @ReplicatedCommand(\"copy\") public void copy() { copy = Collections.unmodifiableList(new ArrayList<>(items)); }",
                "@ReplicatedState List<String> closed; @ReplicatedCommand(\"end\") public void end() { closed = Collections.unmodifiableList(items); items = new ArrayList<>(); }",
                "@ReplicatedState List<String> given; @ReplicatedCommand(\"set\") public void set(List<String> all) { given = Collections.unmodifiableList(all); }",
                "@ReplicatedCommand(\"trim\") public void trim() { items = new ArrayList<>(items.subList(1, items.size())); }",
                "@ReplicatedQuery public List<String> view() { return Collections.unmodifiableList(items); }"
            })
    void aCopyOrAViewOfNothingElseStarts(String members) throws IOException {
        assertStarts(shop(members));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Iterator<String> all() { return items.iterator(); }",
                "ListIterator<String> all() { return items.listIterator(); }",
                "java.util.function.Supplier<List<String>> all() { return () -> items; }",
                "Iterable<String> all() { return items::iterator; }",
                "Check all() { return items::contains; }",
                "Optional<Runnable> all() { return Optional.of(items::size); }",
                "Rows all() { return new Rows(); }",
                "List<MoreRows> all() { return List.of(); }",
                "Lazy all() { return new Lazy(); }",
                "Cursor all() { return new Cursor(1, items.iterator()); }"
            })
    void aResultThatCannotBeCopiedFailsTheStart(String query) throws IOException {
        assertRefused(shop("@ReplicatedQuery public " + query), "an iterator or a function", "Return a list");
    }

    @Test
    void aClassOfDataMayBeAResult() throws IOException {
        assertStarts(shop("@ReplicatedQuery public Listing all() { return new Listing(); }"));
    }

    @Test
    void aReviewLiftsTheRefusalOfAResultAndOfAKeptBean() throws IOException {
        assertStarts(shop("""
                @Deterministic(value = "a copy", ignore = Kind.LOCAL_CHANGE) @ReplicatedQuery public Rows all() { return new Rows(); }
                @Deterministic(value = "never called", ignore = Kind.LOCAL_CHANGE) @Autowired void join(Registry<Observer> registry) { registry.addAll(this); }
                """));
    }

    @Test
    void suchAQueryStartsIfOnlyCommandsCallIt() throws IOException {
        String members = """
                @ReplicatedQuery public Iterator<String> all() { return items.iterator(); }
                @ReplicatedQuery public Iterable<String> list() { return items; }
                @ReplicatedCommand("first") public String first() { return all().next(); }
                """;

        assertStarts(shop(members));
        assertRefused(shop(members, "String show() { return shop.all().next(); }"), "an iterator or a function");
    }

    private ApplicationContextRunner tally(String code) throws IOException {
        return shop("""
                static class Tally extends LinkedHashMap<String, Integer> { final int limit; int total; final List<String> history = new ArrayList<>(); Tally(int limit) { this.limit = limit; } }
                @ReplicatedState final Tally tally = new Tally(3);
                @ReplicatedCommand("vote") public void vote(String name) { if (tally.size() < tally.limit) tally.put(name, 1); %s }
                """.formatted(code));
    }

    @Test
    void aSubclassOfACollectionMayHaveOnlyFieldsThatStayTheSame() throws IOException {
        assertRefused(tally("tally.total++;"), "Tally.total", "only the elements");
        assertRefused(tally("tally.history.add(name);"), "Tally.history");
        assertStarts(tally(""));
    }

    private ApplicationContextRunner feed(String declaration) throws IOException {
        return shop("""
                %s {
                    private final List<String> posts = new ArrayList<>();
                    public boolean add(String post) { posts.addFirst(post); return true; }
                    public String get(int index) { return posts.get(index); }
                    public String remove(int index) { return posts.remove(index); }
                    public int size() { return posts.size(); }
                }
                @ReplicatedState Feed feed = new Feed();
                @ReplicatedCommand("post") public void post(String text) { feed.add(text); }
                """.formatted(declaration));
    }

    /** A refill through {@code add} would reverse this list. */
    @Test
    void anOwnCollectionClassMustBecomeAnOrdinaryClassOrBeMarked() throws IOException {
        assertRefused(feed("static class Feed extends AbstractList<String>"), "Feed.posts", "only the elements");
        assertStarts(feed("static class Feed"));
        assertStarts(feed("@Deterministic(\"reviewed\") static class Feed extends AbstractList<String>"));
    }

    @Test
    void onlyAFieldOfABeanMayBeginWithAStoredMap() throws IOException {
        String tenants = """
                @ReplicatedState final io.raftify.replication.StoredMap<String, Long> totals = io.raftify.replication.StoredMap.create();
                @ReplicatedState final Map<String, Map<String, Long>> tenants = new TreeMap<>();
                @ReplicatedCommand("open") public void open(String id) { totals.put(id, 0L); tenants.computeIfAbsent(id, none -> %s); }
                """;
        assertRefused(shop(tenants.formatted("io.raftify.replication.StoredMap.create()")), "creates a StoredMap");
        assertStarts(shop(tenants.formatted("new TreeMap<>()")));
    }
}
