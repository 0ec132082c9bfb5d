package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of a map or set in a setting counts for the build if a command can see it. */
@NullMarked
@Tag("extended")
class OrderedSettingsTests {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private static final String FIRST_MATCH = "for (var rule : rules.entrySet()) { total = rule.getValue(); return; }";

    /** The two versions have the same code, and get the keys of their rules from a property. */
    private boolean differ(String rules, String use) throws IOException {
        CompiledApp app = new CompiledApp(
                directory, """
                public static class Shop {
                    @ReplicatedState int total;
                    final Map<String, Integer> rules;
                    Shop(org.springframework.core.env.Environment environment) {
                        Map<String, Integer> given = new LinkedHashMap<>();
                        for (String key : environment.getProperty("keys").split(",")) given.put(key, key.length());
                        rules = %s;
                    }
                    @ReplicatedCommand("buy") public void buy() { %s }
                }
                """.replace("rules = %s", "rules = " + rules).replace("%s", use));
        assertThat(settings(app, "a,bb")).isNotEqualTo(settings(app, "a,ccc"));
        return !settings(app, "a,bb").equals(settings(app, "bb,a"));
    }

    private static Map<String, String> settings(CompiledApp app, String keys) {
        Map<String, String> values = new TreeMap<>();
        app.context("Shop")
                .withPropertyValues("keys=" + keys)
                .run(context -> context.getBean(ReplicatedBeans.class)
                        .parts()
                        .discovery
                        .settings()
                        .forEach(setting -> values.put(setting.name(), setting.value())));
        return values;
    }

    @Test
    void reorderedFirstMatchRulesAreAnotherSetting() throws IOException {
        assertThat(differ("given", FIRST_MATCH)).isTrue();
        assertThat(differ("Collections.unmodifiableMap(given)", "total = rules.values().stream().findFirst().get();"))
                .isTrue();
    }

    @Test
    void anOrderThatNoCommandSeesDoesNotCount() throws IOException {
        assertThat(differ("given", "total = rules.get(\"a\");")).isFalse();
        assertThat(differ("new TreeMap<>(given)", FIRST_MATCH)).isFalse();
    }

    @Test
    void anOrderThatMayComeFromAHashTableDoesNotCount() throws IOException {
        assertThat(differ("given; rules.putAll(Map.of(\"x\", 1, \"y\", 2))", FIRST_MATCH))
                .isFalse();
    }
}
