package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The initial value of a field has a map that a query would reorder, behind a wrapper or inside another object. */
@Tag("extended")
@NullMarked
class AccessOrderTests {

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

    private final Path directory;

    AccessOrderTests(@TempDir Path directory) {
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

    @Test
    void aReviewOfTheFieldSuppressesTheFinding() throws IOException {
        assertStarts(cache(true, "@Deterministic(value = \"no query reads it\", ignore = Kind.ORDER)"));
    }
}
