package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;
import static io.raftify.replication.ReplicationTestSupport.failure;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A finding fails the start by default, and {@code @Deterministic} with its kind suppresses it. */
@NullMarked
@Tag("extended")
class DefaultCheckTests {

    private final Path directory;

    DefaultCheckTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner shop(String mark, String members) throws IOException {
        return new CheckedApp(directory, """
                %s public static class Shop {
                    @ReplicatedState long total;
                    @ReplicatedCommand("clear") public void clear() { total = 0; }
                    %s
                }
                """.formatted(mark, members)).context("Shop");
    }

    static Stream<Arguments> mistakes() {
        String command = "@ReplicatedCommand(\"run\") public void run() ";
        return Stream.of(
                Arguments.of(
                        "UNREPLICATED",
                        "final List<String> invoices = new ArrayList<>();" + command + "{ invoices.add(null); }"),
                Arguments.of("LOCAL_READ", "public long getTotal() { return total; }"),
                Arguments.of(
                        "EVENTS",
                        "@Autowired #context.ApplicationEventPublisher events;" + command
                                + "{ events.publishEvent(1); }"),
                Arguments.of("CLOCK", command + "{ total = System.currentTimeMillis(); }"),
                Arguments.of("RANDOM", command + "{ total = UUID.randomUUID().getLeastSignificantBits(); }"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistakeFailsTheStartWithDefaultSettings(String kind, String members) throws IOException {
        ApplicationContextRunner defaults = shop("", members)
                .withBean(
                        "defaults",
                        ReplicationSettings.class,
                        () -> new ReplicationSettings("n1", Duration.ofMinutes(1), Duration.ofMinutes(1)),
                        bean -> bean.setPrimary(true));

        assertThat(failure(defaults))
                .contains("[" + kind + "]", "once with raftify.determinism.check=warn", "stop them gracefully");
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMarkOnTheClassSuppressesOnlyItsKind(String kind, String members) throws IOException {
        assertStarts(shop(mark(kind), members));
        assertRefused(shop(mark("ARITHMETIC"), members), "[" + kind + "]");
    }

    private static String mark(String kind) {
        return "@Deterministic(value = \"reviewed\", ignore = Kind." + kind + ") ";
    }

    @Test
    void aMarkOnAFieldCoversTheClassesInIt() throws IOException {
        String members = """
                static class Entry { long at; void touch() { at = System.nanoTime(); } }
                static class Book { final List<Entry> entries = new ArrayList<>(); }
                %s @ReplicatedState Book book = new Book();
                @ReplicatedCommand("touch") public void touch() { book.entries.get(0).touch(); }
                """;

        assertRefused(shop("", members.formatted(mark("ORDER"))), "[CLOCK]");
        assertStarts(shop("", members.formatted(mark("CLOCK"))));
    }

    @Test
    void aMarkOnAFieldCoversItsOrderAndItsReads() throws IOException {
        String members = """
                %s @ReplicatedState final Map<String, Long> amounts = new HashMap<>();
                @ReplicatedCommand("sum") public void sum() { for (long each : amounts.values()) total += each; }
                public int size() { return amounts.size(); }
                """;

        assertThat(findings(shop("", members.formatted(mark("ORDER")))))
                .contains("[LOCAL_READ]")
                .doesNotContain("[ORDER]");
        assertThat(findings(shop("", members.formatted(mark("LOCAL_READ")))))
                .contains("[ORDER]")
                .doesNotContain("[LOCAL_READ]");
    }

    @Test
    void aMarkOnTheBeanCoversInheritedCommands() throws IOException {
        String source = """
                public static class Base { @ReplicatedState long at; @ReplicatedCommand("touch") public void touch() { at = System.nanoTime(); } }
                %s public static class Shop extends Base {}
                """;

        assertRefused(new CheckedApp(directory, source.formatted("")).context("Shop"), "[CLOCK]");
        assertStarts(new CheckedApp(directory, source.formatted(mark("CLOCK"))).context("Shop"));
    }

    @Test
    void aMarkSuppressesTheFindingOfASnapshotQuery() throws IOException {
        List<Path> library = List.of(CompiledApp.jar(directory, "Calls", """
                package org.acme;
                public class Calls {
                    public final java.util.List<String> items;
                    public Calls(java.util.List<String> items) { this.items = items; }
                    public int count() { return items.size(); }
                }
                """));
        String source = """
                public static class Shop {
                    @ReplicatedState final List<String> notes = new ArrayList<>();
                    static class Holder { org.acme.Calls calls; }
                    final Holder holder = new Holder();
                    { holder.calls = new org.acme.Calls(notes); }
                    @ReplicatedCommand("clear") public void clear() { notes.clear(); }
                    %s @ReplicatedQuery(snapshot = true) public int count() { return holder.calls.count(); }
                }
                """;
        String reviewed = mark("LOCAL_READ").replace("Kind.", "Deterministic.Kind.");

        assertThat(findings(new CompiledApp(directory, library, source.formatted("")).context("Shop")))
                .contains("the snapshot query", "[LOCAL_READ]");
        assertStarts(new CompiledApp(directory, library, source.formatted(reviewed)).context("Shop"));
    }
}
