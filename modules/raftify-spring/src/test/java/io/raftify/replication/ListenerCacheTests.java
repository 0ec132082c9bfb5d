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

/** The start tells the cache of a listener, which needs {@code Resync}, from its other maps. */
@NullMarked
@Tag("extended")
class ListenerCacheTests {

    private static final String REVIEW = "@Deterministic(value = \"may be stale\", ignore = Kind.EVENTS) ";

    private final Path directory;

    ListenerCacheTests(@TempDir Path directory) {
        this.directory = directory;
    }

    /** @param types declares the bean {@code Listeners} */
    private ApplicationContextRunner shop(String types) throws IOException {
        return new CheckedApp(directory, """
                public record Sold(String id, long net, long tax) {}
                public static class Shop {
                    @ReplicatedState long sold;
                    @ReplicatedCommand("sell") public void sell(String id, CommandContext context) { sold++; context.publish(new Sold(id, 10, 2)); }
                    @ReplicatedQuery public long sold() { return sold; }
                }
                """ + types).context("Shop", "Listeners");
    }

    /** Other code reads each of these maps. */
    private ApplicationContextRunner listener(String code) throws IOException {
        return shop("""
                public interface Watcher { void changed(String id); }
                public interface Named { String name(); void setName(String name); }
                public static class Stats { final LongAdder count = new LongAdder(); long total; long last; void add(long net) { total += net; } }
                public static class Listeners {
                    @Autowired Shop shop;
                    final Map<String, Stats> stats = new HashMap<>();
                    final Map<String, Map<String, Long>> nested = new HashMap<>();
                    final Map<String, Long> sums = new HashMap<>();
                    final Map<String, Watcher> watchers = new HashMap<>();
                    final Map<String, Named> named = new HashMap<>();
                    final Map<String, String> texts = new HashMap<>();
                    public List<Object> show() { return List.of(stats, nested, sums, watchers, named, texts); }
                    String template(String name) { return texts.computeIfAbsent(name, key -> "<" + key + ">"); }
                    String load(String name) { String text = texts.get(name); if (text == null) { text = name.trim(); texts.put(name, text); } return text; }
                    @EventListener void on(Sold event) { %s }
                }
                """.formatted(code));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stats.computeIfAbsent(event.id(), _ -> new Stats()).count.increment();",
                "stats.putIfAbsent(event.id(), new Stats()); stats.get(event.id()).add(event.net()); stats.remove(\"old\");",
                "nested.computeIfAbsent(\"shop\", _ -> new HashMap<>()).merge(event.id(), 1L, Long::sum);",
                "Long old = sums.get(event.id()); if (old == null) sums.put(event.id(), event.net()); else sums.put(event.id(), old + event.net() + event.tax());",
                "watchers.remove(event.id()).changed(event.id());",
                "System.out.println(template(\"sold\") + template(event.id()));",
                "System.out.println(load(\"sold\"));"
            })
    void aMapOfCountersCallbacksOrTemplatesStarts(String code) throws IOException {
        assertStarts(listener(code));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sums.put(event.id(), event.net() + event.tax());",
                "sums.compute(event.id(), (id, old) -> event.net() + event.tax());",
                "Stats each = stats.computeIfAbsent(event.id(), _ -> new Stats()); each.count.increment(); each.last = event.net();",
                "nested.computeIfAbsent(\"shop\", _ -> new HashMap<>()).put(event.id(), event.net());",
                "named.remove(event.id());",
                "List.of(event).forEach(each -> System.out.println(texts.computeIfAbsent(\"sold\", _ -> each.id())));",
                "texts.computeIfAbsent(event.id(), _ -> \"sold\");",
                "System.out.println(texts.computeIfAbsent(\"sold\", _ -> \"v\" + shop.sold()));",
                "System.out.println(texts.computeIfAbsent(\"sold\", _ -> \"v\" + event.net()));"
            })
    void aMapThatFollowsTheStateFailsTheStart(String code) throws IOException {
        assertRefused(listener(code), "stays stale", "[EVENTS]");
    }

    private ApplicationContextRunner store(String listener, String page) throws IOException {
        return shop("""
                public interface Finder<T> { T find(String id); }
                public static class Store implements Finder<Long> {
                    final Map<String, Long> all = new HashMap<>();
                    public Map<String, Long> getAll() { return all; }
                    public Long find(String id) { return all.get(id); }
                    public void sendOnce(String id) { if (find(id) == null) getAll().put(id, System.nanoTime()); }
                }
                public static class Listeners { final Store store = new Store(); %s }
                public static class Page { Store store; Finder<Long> finder; %s }
                """.formatted(listener, page));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Long show() { return store.getAll().get(\"a\"); }",
                "Long show() { return store.find(\"a\"); }",
                "Long show() { return finder.find(\"a\"); }",
                "Long show() { return store.all.get(\"a\"); }"
            })
    void anAccessorThatTheListenerCallsTooDoesNotHideACache(String page) throws IOException {
        String listener = """
                @EventListener void on(Sold event) { if (store.find(event.id()) == null) store.getAll().put(event.id(), event.net()); }
                """;

        assertRefused(store(listener, page), "Store.all", "stays stale");
        assertStarts(store(REVIEW + listener, page));
    }

    @Test
    void aThrottleStartsAlthoughOtherCodeSendsThroughIt() throws IOException {
        assertStarts(store(
                "@EventListener void on(Sold event) { store.sendOnce(event.id()); }",
                "void send() { store.sendOnce(\"a\"); }"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "public interface Views { @CACHE(\"v\") void on(Sold event); } public static class Listeners implements Views { REVIEW @EventListener public void on(Sold event) {} }",
                "@CACHE(\"v\") public static class Listeners { REVIEW @EventListener public void on(Sold event) {} }",
                "@java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) @CACHE(\"v\") public @interface Own {} public static class Listeners { REVIEW @Own @EventListener public void on(Sold event) {} }",
                "public interface Views { @CACHE(\"v\") void touch(String id); } public static class Listeners { @Autowired Views views; @Bean static Views views() { return id -> {}; } REVIEW @EventListener public void on(Sold event) { views.touch(event.id()); } }"
            })
    void anEvictionIsFoundWhereverSpringFindsIt(String types) throws IOException {
        String evicts = types.replace("CACHE", "#cache.annotation.CacheEvict");
        String reads = types.replace("CACHE", "#cache.annotation.Cacheable");

        assertRefused(shop(evicts.replace("REVIEW", "")), "a cache of Spring", "stays stale");
        assertStarts(shop(evicts.replace("REVIEW", REVIEW)));
        assertStarts(shop(reads.replace("REVIEW", "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "switch (event) { case %s _ -> texts.clear(); default -> {} }",
                "if (event.getClass() == %s.class) texts.clear();"
            })
    void aListenerForEveryEventMayTestForResync(String test) throws IOException {
        String types = """
                public static class Listeners {
                    final Map<String, String> texts = new HashMap<>();
                    @EventListener void on(Sold event) { texts.remove(event.id()); }
                    @EventListener void any(Object event) { %s }
                }
                """;

        assertStarts(shop(types.formatted(test.formatted("Resync"))));
        assertRefused(shop(types.formatted(test.formatted("String"))), "stays stale");
    }
}
