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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop.keyed(event.id() + Math.random());",
                "shop.keyed(\"k\" + sequence.incrementAndGet());",
                "shop.keyed(instance + event.id());"
            })
    void aKeyThatDiffersBetweenMembersFailsTheStart(String code) throws IOException {
        String members = """
                final AtomicLong sequence = new AtomicLong();
                final String instance = UUID.randomUUID().toString();
                @Async @EventListener void on(Sold event) { %s }
                """.formatted(code);

        assertRefused(listeners(members), "once for each member", "[REPEAT]");
    }

    private ApplicationContextRunner points(String command) throws IOException {
        return shop("context.publish(new Sold(id));", """
                public static class Listeners { @ReplicatedState long points; @Autowired Shop shop; %s }
                """.formatted(command));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Async @EventListener @ReplicatedCommand(\"on\") public void on(Sold event) { points++; }",
                "@EventListener @ReplicatedCommand(\"on\") public void on(Sold event) { points++; }",
                "@EventListener @ReplicatedCommand(\"on\") public void on(@IdempotencyKey Sold event) { points++; }"
            })
    void aListenerThatIsACommandFailsTheStart(String command) throws IOException {
        assertRefused(points(command), "Listeners.on(Sold)", "once for each member", "[REPEAT]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Async @EventListener @ReplicatedCommand(\"on\") public void on(@IdempotencyKey Sold event) { points++; shop.bonus(); }",
                "@Async @LeaderOnly @EventListener @ReplicatedCommand(\"on\") public void on(Sold event) { points++; }",
                "@EventListener @ReplicatedCommand(\"on\") public void on(Saved event) { points++; }"
            })
    void aListeningCommandThatRunsOnceStarts(String command) throws IOException {
        assertStarts(points(command));
    }

    private ApplicationContextRunner chain(String first, String second) throws IOException {
        return listeners("@Autowired #context.ApplicationEventPublisher events;" + first + second);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@EventListener void on(Sold event) { events.publishEvent(new Saved(event.id())); }",
                "@EventListener Saved on(Sold event) { return new Saved(event.id()); }",
                "@EventListener List<Saved> on(Sold event) { return List.of(new Saved(event.id())); }",
                "@EventListener Price on(Sold event) { return shop.price(); } @Async @EventListener void on(Price event) { send(new Saved(\"a\")); } void send(Object event) { events.publishEvent(event); }"
            })
    void anEventThatAListenerPassesOnReachesEveryMemberToo(String first) throws IOException {
        String second = "@Async @EventListener void then(Saved event) { %s }";

        assertRefused(chain(first, second.formatted("shop.bonus();")), "once for each member", "[REPEAT]");
        assertStarts(chain(first, second.formatted("shop.keyed(event.id());")));
    }

    @Test
    void aSecondListenerRunsOnTheThreadOfTheFirst() throws IOException {
        String first = "@EventListener void on(Sold event) { events.publishEvent(new Saved(event.id())); }";
        String second = "@EventListener void then(Saved event) { shop.keyed(event.id()); }";

        assertRefused(chain(first, second), "own thread", "[REPEAT]");
        assertStarts(chain("@Async " + first, second));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Async @LeaderOnly @EventListener public void on(Sold event) { events.publishEvent(new Saved(event.id())); }",
                "@Deterministic(value = \"one member has a customer\", ignore = Kind.REPEAT) @EventListener Saved on(Sold event) { return new Saved(event.id()); }",
                "@EventListener void on(Sold event) { System.out.println(new Saved(event.id())); events.publishEvent(shop.price()); }"
            })
    void anEventThatNotEveryMemberPassesOnStarts(String first) throws IOException {
        assertStarts(chain(first, "@Async @EventListener void then(Saved event) { shop.bonus(); }"));
    }

    private ApplicationContextRunner log(String command) throws IOException {
        return new CheckedApp(directory, """
                public sealed interface Change {}
                public record Opened(String id) implements Change {}
                public record Closed(String id) implements Change {}
                public static class Log {
                    @ReplicatedState long size;
                    private void emit(Change change, CommandContext context) { context.publish(change); }
                    @ReplicatedCommand("append") public void %s
                }
                public static class Listeners { @TransactionalEventListener void on(Opened event) {} }
                """.formatted(command)).context("Log", "Listeners");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "append(Change change, CommandContext context) { emit(change, context); }",
                "append(List<Change> changes, CommandContext context) { changes.forEach(context::publish); }",
                "append(Change change, CommandContext context) { if (change instanceof Closed closed) size--; context.publish(change); }"
            })
    void aSealedArgumentCanBeAnyOfItsSubtypes(String command) throws IOException {
        assertRefused(log(command), "never called", "[EVENTS]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "append(String id, CommandContext context) { emit(new Closed(id), context); }",
                "append(Change change, CommandContext context) { if (change instanceof Closed closed) context.publish(closed); }"
            })
    void aSubtypeThatNoCommandPublishesStarts(String command) throws IOException {
        assertStarts(log(command));
    }
}
