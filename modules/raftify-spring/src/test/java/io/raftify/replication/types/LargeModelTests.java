package io.raftify.replication.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftify.replication.CompiledApp;
import io.raftify.replication.encoding.schema.StateSchema;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.state.PlainImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.ResolvableType;

/** Models in which a walk along every path would not end, and a recursion would overflow the stack. */
@NullMarked
@Tag("extended")
@Timeout(120)
class LargeModelTests {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private static String each(int count, String template) {
        return IntStream.range(0, count)
                .mapToObj(i -> template.replace("#NEXT", String.valueOf((i + 1) % count))
                        .replace("#FAR", String.valueOf((7 * i + 3) % count))
                        .replace("#", String.valueOf(i)))
                .collect(Collectors.joining("\n"));
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 120, 600})
    void linkedEntitiesAreArgumentsResultsAndState(int classes) throws IOException {
        CompiledApp app = new CompiledApp(
                directory,
                each(
                                classes,
                                "static class E# { UUID id; String name#; E#NEXT next; List<E#FAR> far = new ArrayList<>(); SortedSet<String> tags; }")
                        + "public static class Shop {"
                        + each(
                                classes,
                                "@ReplicatedState final List<E#> all# = new ArrayList<>(); @ReplicatedCommand(\"save#\") public E# save#(E# entity) { all#.add(entity); return entity; }")
                        + "@ReplicatedQuery public E0 first() { return all0.get(0); } static E0 sample() { E0 made = new E0(); made.next = new E1(); made.next.name1 = \"ann\"; return made; } }");
        app.run("Shop", member -> {
            assertThat(member.call("save0", app.call("Shop", "sample")))
                    .hasFieldOrPropertyWithValue("next.name1", "ann");
            assertThat(member.node().entries().get(0).length).isLessThan(1 << 20);
            byte[] snapshot = member.node().writeSnapshot();
            member.node().restore(snapshot);
            assertThat(member.call("first")).hasFieldOrPropertyWithValue("next.name1", "ann");
            PlainImage image = new PlainImage(new ByteArrayInputStream(snapshot));
            assertThat(image.typeOf(image.sections().get(0))
                            .argument(0)
                            .field("next")
                            .field("id")
                            .is(UUID.class))
                    .isTrue();
            assertThat(member.node().warnings()).doesNotContainKey("largeInitialValues");
        });
    }

    @Test
    void recordsThatShareTheirPartsAreStored() throws IOException {
        new CompiledApp(
                        directory,
                        each(40, "record R#(R#NEXT left, R#NEXT right) {}").replace("R0 left, R0 right", "int leaf")
                                + """
        public static class Shop {
            @ReplicatedState R0 last;
            @ReplicatedState final StoredMap<Long, R0> rows = StoredMap.create();
            @ReplicatedCommand("save") public R0 save() { last = new R0(null, new R1(null, null)); return last; }
            @ReplicatedQuery public R0 last() { return last; }
        }
        """)
                .run("Shop", member -> assertThat(member.call("save")).isEqualTo(member.call("last")));
    }

    /** The values are stored and compared between members, so they must not change. */
    @Test
    void digestOfAModelIgnoresNamesOfClassesButNoField() throws IOException {
        String model = each(140, "static class E# { int count#; E#NEXT next; List<E#FAR> far; }");
        CompiledApp app = new CompiledApp(
                directory,
                model + model.replace("E", "F") + model.replace("E", "G").replace("int count99", "long count99"));
        Function<String, List<String>> describe = name -> List.of(
                WrittenForms.words(app.type(name)), StateSchema.layout(ResolvableType.forClass(app.type(name))));
        var unusedOtherStart = describe.apply("F77");

        assertThat(describe.apply("E0"))
                .isEqualTo(describe.apply("F0"))
                .doesNotContainAnyElementsOf(describe.apply("G0"))
                .doesNotContainAnyElementsOf(describe.apply("E1"))
                .containsExactly("a model with the digest 9338500789822680", "ebb82d8542901344");
        assertThat(StateSchema.looseLayout(ResolvableType.forClass(app.type("E0"))))
                .isEqualTo(StateSchema.looseLayout(ResolvableType.forClass(app.type("G0"))));
    }

    @Test
    void shortenedFormKeepsTheReleasedHash() throws IOException {
        Class<?> type = new CompiledApp(
                        directory, each(17, "static class E# { int count; E#NEXT next; List<E#FAR> far; }"))
                .type("E0");
        String whole = "(" + WrittenForms.words(type) + ")";
        String shortened = WrittenForms.ofArguments(List.of(type));

        assertThat(shortened.length()).isLessThan(whole.length());
        assertThat(WrittenForms.hash(shortened)).isEqualTo(WrittenForms.hash(whole));
    }

    @Test
    void largeInitialValuesAreCompressedForAnotherMember() throws IOException {
        CompiledApp app = new CompiledApp(directory, each(3, """
        public static class B# {
            @ReplicatedState String text = UUID.randomUUID().toString().repeat(11_000);
            @ReplicatedCommand("hash#") public int hash() { return text.hashCode(); }
        }
        """));
        app.run(
                app.context("B0", "B1", "B2"),
                "B0",
                first -> app.run(app.context("B0", "B1", "B2"), "B0", second -> {
                    Object hash = first.call("hash");
                    assertThat(first.node().entries().get(0).length).isLessThan(1 << 20);
                    second.node().arrives(first.node().entries().get(0)).join();
                    assertThat(second.call("hash")).isEqualTo(hash);
                }));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void atomicCommandOfALinkedModelIsRolledBackWithoutAnAnalysis(CapturedOutput output) throws IOException {
        CompiledApp app = new CompiledApp(
                directory, each(150, "static class E# { E#NEXT next; List<E#FAR> far; }") + each(2, """
                public static class B# {
                    @ReplicatedState final List<E#> all = new ArrayList<>();
                    @ReplicatedCommand(value = "fail#", atomic = true) public void fail() { all.add(new E#()); throw new IllegalStateException("undone"); }
                    @ReplicatedQuery public int count() { return all.size(); }
                }
                """));
        Logger analysis = (Logger) LoggerFactory.getLogger("io.raftify.replication.atomic");
        analysis.setLevel(Level.DEBUG);
        try {
            app.run(app.context("B0", "B1"), "B0", member -> {
                assertThatThrownBy(() -> member.call("fail")).hasMessage("undone");
                assertThat(member.call("count")).isEqualTo(0);
                assertThat(output).contains("has more than 256 mutable types");
            });
        } finally {
            analysis.setLevel(null);
        }
    }
}
