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

/** The initial value of a field has a map that would differ between members, behind a wrapper or inside another object. */
@Tag("extended")
@NullMarked
class InitialValueTests {

    private static final String SOURCE = """
            public static class Lru extends LinkedHashMap<String, Long> {
                Lru() { super(16, .75f, BY_ACCESS); }
                protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) { return size() > 3; }
            }
            public static class Shelf {
                Map<String, Long> pages;
                Shelf next = this;
                Shelf(Map<String, Long> pages) { this.pages = pages; }
            }
            public static class Cache {
                static Map<String, Long> create() { return new LinkedHashMap<>(16, .75f, BY_ACCESS); }
                REVIEW final Map<String, Long> anonymous = Collections.synchronizedMap(new LinkedHashMap<>(16, .75f, BY_ACCESS) {
                    protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) { return size() > 3; }
                });
                REVIEW final Map<String, Long> named = Collections.synchronizedMap(new Lru());
                REVIEW final Map<String, Map<String, Long>> nested = new TreeMap<>(Map.of("users", create()));
                REVIEW final List<Optional<Map<String, Long>>> listed = new ArrayList<>(List.of(Optional.of(Collections.unmodifiableMap(create()))));
                REVIEW final AtomicReference<Map<String, Long>> held = new AtomicReference<>(create());
                REVIEW Shelf[] shelves = {new Shelf(create())};
                @ReplicatedState final StoredMap<String, Long> stored = StoredMap.create();
                // A lookup in a set reorders nothing.
                @ReplicatedState final Set<String> seen = Collections.newSetFromMap(new LinkedHashMap<>(16, .75f, true));
                @ReplicatedCommand("put") public void put(String key) { named.put(key, 1L); seen.add(key); }
            }
            """;

    private static final String WRAPPED = """
            public static class Index extends MAP<String, Long> {}
            public static class Shelf {
                Set<String> titles = Collections.unmodifiableSet(new MAP<String, Long>().keySet());
            }
            public static class Cache {
                @ReplicatedState final Map<String, Long> locked = Collections.synchronizedMap(new MAP<>());
                @ReplicatedState final Map<String, Long> checked = Collections.checkedMap(new MAP<>(), String.class, Long.class);
                @ReplicatedState Map<String, Long> fixed = Collections.unmodifiableMap(new MAP<>(Map.of("a", 1L)));
                @ReplicatedState final Map<String, Long> subclass = Collections.synchronizedMap(new Index());
                @ReplicatedState final Set<String> keys = Collections.newSetFromMap(new MAP<>());
                @ReplicatedState final Set<String> twice = Collections.synchronizedSet(Collections.newSetFromMap(new MAP<>()));
                @ReplicatedState List<Map<String, Long>> nested = List.of(Collections.unmodifiableMap(new MAP<>()));
                @ReplicatedState Shelf shelf = new Shelf();
                @ReplicatedCommand("put") public int put(String key) {
                    Set<String> local = Collections.newSetFromMap(new IdentityHashMap<>());
                    local.add(key);
                    locked.put(key, 1L);
                    return local.size();
                }
            }
            """;

    private final Path directory;

    InitialValueTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner cache(boolean byAccess, String review) throws IOException {
        String source =
                SOURCE.replace("BY_ACCESS", String.valueOf(byAccess)).replace("REVIEW", review + " @ReplicatedState");
        return new CheckedApp(directory, source).context("Cache");
    }

    @Test
    void aMapInTheOrderOfAccessFailsTheStart() throws IOException {
        assertRefused(
                cache(true, ""),
                "in the order of access",
                "Cache.anonymous",
                "Cache.named",
                "Cache.nested",
                "Cache.listed",
                "Cache.held",
                "Cache.shelves");
    }

    @Test
    void aMapInTheOrderOfInsertionStarts() throws IOException {
        assertStarts(cache(false, ""));
    }

    private ApplicationContextRunner wrapped(String map) throws IOException {
        return new CheckedApp(directory, WRAPPED.replace("MAP", map)).context("Cache");
    }

    @ParameterizedTest
    @ValueSource(strings = {"WeakHashMap", "IdentityHashMap"})
    void aWeakOrIdentityMapBehindAWrapperFailsTheStart(String map) throws IOException {
        assertRefused(
                wrapped(map),
                "uses a WeakHashMap or an IdentityHashMap",
                "Cache.locked",
                "Cache.checked",
                "Cache.fixed",
                "Cache.subclass",
                "Cache.keys",
                "Cache.twice",
                "Cache.nested",
                "Cache.shelf");
    }

    @Test
    void aPlainMapBehindAWrapperStarts() throws IOException {
        assertStarts(wrapped("HashMap"));
    }

    @Test
    void aReviewOfTheFieldSuppressesTheFinding() throws IOException {
        assertStarts(cache(true, "@Deterministic(value = \"no query reads it\", ignore = Kind.ORDER)"));
    }
}
