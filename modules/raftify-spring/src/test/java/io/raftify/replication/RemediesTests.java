package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The remedies of the startup check can be followed literally. */
@NullMarked
@Tag("extended")
class RemediesTests {

    private final Path directory;

    RemediesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void noRemedyAdvisesAnArgumentThatARetryCannotRepeat() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                public static class Shop {
                    @ReplicatedState String last;
                    org.springframework.cache.Cache cache;
                    @ReplicatedCommand("buy") public void buy(@IdempotencyKey String key) {
                        last = "" + System.nanoTime() + Math.random() + UUID.randomUUID() + System.getProperty(key)
                                + new java.io.File(key).length() + Runtime.getRuntime().freeMemory() + cache.get(key, String.class);
                    }
                }
                """);

        assertThat(findings(app.context("Shop")))
                .contains("[CLOCK]", "[RANDOM]", "[IO]", "a property", "its process", "a local cache")
                .doesNotContain("argument");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@ReplicatedState Map<String, Object> json = new TreeMap<>();",
                "@ReplicatedState final StoredMap<String, Document> rows = StoredMap.create();",
                "@ReplicatedCommand(\"put\") public void put(Document document) {}"
            })
    void parsedJsonCanBeKeptAsText(String member) throws IOException {
        String source = """
                record Document(Map<String, Object> json) {}
                public static class Shop { %s @ReplicatedState int count; @ReplicatedCommand("add") public void add() { count++; } }
                """.formatted(member);
        String followed = source.replace("Map<String, Object>", "String").replace("new TreeMap<>()", "\"{}\"");

        assertThat(findings(new CompiledApp(directory, source).context("Shop"))).contains("JSON text in a String");
        assertThat(findings(new CompiledApp(directory, followed).context("Shop")))
                .isEmpty();
    }
}
