package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.ResolvableType.forClass;

import io.raftify.node.StateTables;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.stored.keys.Keys;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two builds of a key record. A key that the second one normalizes differently must be converted, or lookups would miss it. */
@Tag("extended")
class EditedConstructorTests {

    private static final CborFormat CBOR = new CborFormat().forState();

    @TempDir
    Path directory;

    /** The second build calls {@code toUpperCase} where {@code #} stands, the first one {@code trim}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        v = v.#();                  |
        v = norm(v);                | static String norm(String v) { return v.#(); }
        v = Rules.norm(v);          | static class Base { static String norm(String v) { return v.#(); } } static class Rules extends Base {}
        v = Rules.NORM.apply(v);    | interface Rules { UnaryOperator<String> NORM = text -> text.#(); }
        v = NORM.apply(v);          | static final UnaryOperator<String> NORM = String::#;
        v = v.replace("de", CODE);  | static final String CODE = "de".#();
        v = Rule.ONLY.apply(v);     | enum Rule { ONLY { String apply(String v) { return v.#(); } }; abstract String apply(String v); }
        v = rule().apply(v);        | static UnaryOperator<String> rule() { return new UnaryOperator<>() { public String apply(String v) { return v.#(); } }; }
        """)
    void keysAreConvertedWhenCodeThatTheConstructorReachesChanges(String constructor, String members) throws Exception {
        String body = "public Iban { " + constructor + " } " + (members == null ? "" : members);
        try (URLClassLoader first = build(body.replace("#", "trim"));
                URLClassLoader second = build(body.replace("#", "toUpperCase"))) {
            RowFormat before = format(first);
            StateTables tables = StateTables.inMemory();
            MapTable table = MapTable.empty(tables, "bean.map");
            Object key = first.loadClass("Iban").getConstructor(String.class).newInstance("de1");
            table.load(Map.of(key, 100L).entrySet().iterator(), 1, before);
            TableReference reference = new TableReference(
                    table.name(),
                    before.fingerprint(),
                    table.totals(),
                    before.keys().names());

            assertThat(open(reference, format(first), tables).name()).isEqualTo(table.name());
            Object normalized =
                    second.loadClass("Iban").getConstructor(String.class).newInstance("DE1");
            assertThat(open(reference, format(second), tables).rows().get(Keys.encode(normalized)))
                    .isEqualTo(before.encode(100L));
        }
    }

    /** The constructor reaches the edited code through an object that it is given. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            part.code            | enum Part { A("de".#()); final String code; Part(String code) { this.code = code; } }
            part.code()          | enum Part { A; private final String code = "de".#(); String code() { return code; } }
            part.code()          | enum Part { A { String code() { return "de".#(); } }; abstract String code(); }
            ((Has) part).code()  | enum Part implements Has { A; public String code() { return "de".#(); } } interface Has { String code(); }
            part.code            | static final class Part { static final Part A = new Part("de".#()); final String code; private Part(String code) { this.code = code; } }
            "" + part            | enum Part { A; public String toString() { return "de".#(); } }
            "%s".formatted(part) | record Part(int n) { static final Part A = new Part(1); public String toString() { return "de".#(); } }
            part.code()          | sealed interface Part { Part A = new One(1); String code(); } record One(int n) implements Part { public String code() { return "de".#(); } }
            """)
    void indexIsRebuiltWhenTheCodeOfAComponentChanges(String computed, String part) throws Exception {
        String body = "public record Row(Part part, String v) { public Row { v = " + computed
                + "; } } public static Object row() { return new Row(Part.A, null); } " + part;
        try (URLClassLoader first = build(body.replace("#", "trim"));
                URLClassLoader second = build(body.replace("#", "toUpperCase"))) {
            RowFormat before = new RowFormat(forClass(Long.class), forClass(first.loadClass("Iban$Row")), CBOR);
            RowFormat after = new RowFormat(forClass(Long.class), forClass(second.loadClass("Iban$Row")), CBOR);
            StateTables tables = StateTables.inMemory();
            MapTable table = MapTable.empty(tables, "bean.map");
            table.load(
                    Map.of(1L, first.loadClass("Iban").getMethod("row").invoke(null))
                            .entrySet()
                            .iterator(),
                    1,
                    before);
            new TableIndexes("bean.map", Set.of(ByCode.class), before).complete(table);

            MapTable opened = open(
                    new TableReference(
                            table.name(),
                            before.fingerprint(),
                            table.totals(),
                            before.keys().names()),
                    after,
                    tables);
            TableIndexes indexes = new TableIndexes("bean.map", Set.of(ByCode.class), after);
            indexes.complete(opened);

            assertThat(opened.index(indexes.kindOf(ByCode.class)).scan(null, true, false, 9))
                    .singleElement()
                    .satisfies(hit -> assertThat(hit.position()).startsWith(Keys.encode(new ByCode("DE"))));
            assertThat(after.looseFingerprint()).isNotEqualTo(before.looseFingerprint());
        }
    }

    record ByCode(String v) {}

    @Test
    void otherEditsNeedNoScan() throws Exception {
        String body = "public Iban { v = norm(v); } static String norm(String v) { return v.trim(); }";
        try (URLClassLoader first = build(body);
                URLClassLoader second = build("String country() { return v.substring(0, 2); }\n\n" + body)) {
            assertThat(format(second).fingerprint()).isEqualTo(format(first).fingerprint());
        }
    }

    private static MapTable open(TableReference reference, RowFormat format, StateTables tables) {
        return new MapConversion("bean.map", format, reference, tables, true, 2).open();
    }

    private static RowFormat format(ClassLoader build) throws ClassNotFoundException {
        return new RowFormat(forClass(build.loadClass("Iban")), forClass(Long.class), CBOR);
    }

    private URLClassLoader build(String body) throws IOException {
        Path classes = Files.createTempDirectory(directory, "build");
        Path source = Files.writeString(
                classes.resolve("Iban.java"),
                "import java.util.function.UnaryOperator; public record Iban(String v) { " + body + " }");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-parameters",
                                "-cp",
                                classes.toString(),
                                source.toString()))
                .isZero();
        return new URLClassLoader(new URL[] {classes.toUri().toURL()});
    }
}
