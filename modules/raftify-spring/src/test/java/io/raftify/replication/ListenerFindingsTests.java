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

/** The start refuses a listener that would miss the event of a command, or would act on it once for each member. */
@NullMarked
@Tag("extended")
class ListenerFindingsTests {

    private final Path directory;

    ListenerFindingsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner shop(String publish, String listeners) throws IOException {
        return new CheckedApp(directory, """
                public interface Change {}
                public record Sold(String id) implements Change {}
                public record Saved(String id) {}
                public record Price(long cents, List<String> tags) {}
                public static class Shop {
                    @ReplicatedState long sold;
                    @ReplicatedCommand("sell") public void sell(String id, CommandContext context) { sold++; %s }
                    @ReplicatedCommand("bonus") public void bonus() { sold++; }
                    @ReplicatedCommand("keyed") public void keyed(@IdempotencyKey String key) { sold++; }
                    @ReplicatedQuery public Price price() { return new Price(sold, List.of()); }
                }
                public static class Helper {
                    @Autowired Shop shop;
                    @Async public void bonus() { shop.bonus(); }
                    @#cache.annotation.CacheEvict("prices") public void evict(String id) {}
                }
                public abstract static class Base {
                    @Autowired Shop shop;
                    @Autowired Helper helper;
                    final Map<String, Price> prices = new java.util.concurrent.ConcurrentHashMap<>();
                    final Map<String, List<String>> groups = new HashMap<>();
                    final Map<String, Long> counts = new HashMap<>();
                    final Map<String, AtomicLong> meters = new HashMap<>();
                    final Map<String, java.util.concurrent.CompletableFuture<Sold>> waiting = new HashMap<>();
                    final Map<String, #data.domain.Page<String>> pages = new HashMap<>();
                    final List<Sold> received = new ArrayList<>();
                    final #cache.Cache cache = new #cache.concurrent.ConcurrentMapCache("prices");
                }
                %s
                """.formatted(publish, listeners)).context("Shop", "Helper", "Listeners");
    }

    private ApplicationContextRunner listeners(String members) throws IOException {
        return shop("context.publish(new Sold(id));", "public static class Listeners extends Base {" + members + "}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Async @EventListener void on(Sold event) { shop.bonus(); }",
                "@EventListener void on(Change event) { helper.bonus(); }",
                "@EventListener(Sold.class) void on() { java.util.concurrent.CompletableFuture.runAsync(shop::bonus); }",
                "@EventListener void on(Sold event) { shop.keyed(event.id()); }",
                "@LeaderOnly @EventListener public void on(Sold event) { shop.bonus(); }",
                "@Async @EventListener void on(Sold event) { shop.keyed(event.id() + System.currentTimeMillis()); }",
                "@Async @EventListener void on(Sold event) { shop.keyed(null); }",
                "@Async @EventListener void on(Sold event) { shop.keyed(UUID.randomUUID().toString()); }"
            })
    void aCommandWithoutItsOwnKeyFailsTheStart(String members) throws IOException {
        assertRefused(listeners(members), "once for each member", "[REPEAT]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Async @EventListener void on(Sold event) { shop.keyed(\"bonus-\" + event.id()); shop.price(); }",
                "@EventListener void on(Sold event) { java.util.concurrent.CompletableFuture.runAsync(() -> shop.keyed(event.id())); }",
                "@EventListener void on(Sold event) { prices.clear(); } @EventListener void any(Object event) { if (event instanceof Resync) prices.clear(); }",
                "final Map<String, Set<String>> users = new HashMap<>(); void watch(String id, String user) { users.computeIfAbsent(id, none -> new HashSet<>()).add(user); } @EventListener void on(Sold event) { for (String user : users.remove(event.id())) System.out.println(user); }",
                "final Map<String, Long> sent = new HashMap<>(); @EventListener void on(Sold event) { if (!sent.containsKey(event.id())) sent.put(event.id(), System.nanoTime()); }",
                "final Map<String, BigDecimal> sums = new HashMap<>(); @EventListener void on(Sold event) { sums.merge(event.id(), BigDecimal.ONE, BigDecimal::add); }",
                "@Async @EventListener void on(Saved event) { shop.bonus(); }",
                "@Async @LeaderOnly @EventListener public void on(Sold event) { shop.bonus(); }",
                "@TransactionalEventListener(fallbackExecution = true) void on(Sold event) {}",
                "@TransactionalEventListener void on(Saved event) {}",
                "@TransactionalEventListener void audit(Object event) {}",
                "@Deterministic(value = \"for rows only\", ignore = Kind.EVENTS) @TransactionalEventListener void on(Change event) {}"
            })
    void aCorrectListenerStarts(String members) throws IOException {
        assertStarts(listeners(members));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "context.publish(new Sold(id));",
                "Change change = sold > 0 ? new Sold(id) : null; context.publish(change);",
                "List<Object> events = List.of(new Sold(id)); events.forEach(context::publish);",
                "for (Change each : List.<Change>of(new Sold(id))) context.publish(each);"
            })
    void aListenerThatWaitsForATransactionFailsTheStart(String publish) throws IOException {
        assertRefused(
                shop(publish, "public static class Listeners { @TransactionalEventListener void on(Sold event) {} }"),
                "never called",
                "fallbackExecution = true",
                "[EVENTS]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "prices.remove(event.id());",
                "prices.put(event.id(), shop.price());",
                "prices.clear();",
                "counts.put(event.id(), shop.price().cents());",
                "groups.computeIfAbsent(event.id(), none -> new ArrayList<>()).add(event.id());",
                "prices.keySet().removeIf(event.id()::equals);",
                "prices.entrySet().removeIf(entry -> entry.getKey().equals(event.id()));",
                "pages.remove(event.id());",
                "cache.evict(event.id());",
                "helper.evict(event.id());"
            })
    void aCacheNeedsAListenerForResync(String code) throws IOException {
        String listener = "@EventListener void on(Sold event) {" + code + "}";

        assertRefused(listeners(listener), "stays stale", "@EventListener(Resync.class)", "[EVENTS]");
        assertStarts(listeners(listener + "@EventListener void reload(Resync resync) {}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "counts.putIfAbsent(event.id(), 0L); counts.put(event.id(), counts.get(event.id()) + 1);",
                "received.add(event);",
                "counts.merge(event.id(), 1L, Long::sum);",
                "counts.put(event.id(), counts.getOrDefault(event.id(), 0L) + 1);",
                "counts.compute(event.id(), (id, count) -> count == null ? 1 : count + 1);",
                "meters.computeIfAbsent(event.id(), none -> new AtomicLong()).incrementAndGet();",
                "waiting.remove(event.id()).complete(event);",
                "Map<String, Object> mail = new HashMap<>(); mail.put(\"id\", event.id()); System.out.println(mail);"
            })
    void aListenerThatCountsOrNotifiesStarts(String code) throws IOException {
        assertStarts(listeners("@EventListener void on(Sold event) {" + code + "}"));
    }

    @Test
    void aMapThatTheListenerReadsIsACacheIfOtherCodeReadsItToo() throws IOException {
        String members = """
                final Map<String, Price> known = new HashMap<>();
                Price find(String id) { return known.computeIfAbsent(id, missing -> shop.price()); }
                @EventListener void on(Sold event) { if (known.containsKey(event.id())) known.remove(event.id()); }
                """;

        assertRefused(listeners(members), "Listeners.known", "stays stale");
    }

    @Test
    void theListenerInterfaceCountsToo() throws IOException {
        String listener = """
                public static class Listeners extends Base implements #context.ApplicationListener<#context.PayloadApplicationEvent<Sold>> {
                    public void onApplicationEvent(#context.PayloadApplicationEvent<Sold> event) { prices.clear(); }
                    %s
                }
                """;
        String publish = "context.publish(new Sold(id));";
        String resync =
                "@Bean #context.ApplicationListener<#context.PayloadApplicationEvent<Resync>> reload() { return event -> prices.clear(); }";

        assertRefused(shop(publish, listener.formatted("")), "stays stale");
        assertStarts(shop(publish, listener.formatted(resync)));
    }
}
