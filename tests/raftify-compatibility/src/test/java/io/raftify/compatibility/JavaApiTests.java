package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.compatibility.BreakingChanges.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

class JavaApiTests {

    @Test
    void releasedApiIsStillSupported() throws IOException {
        Path released = Release.latest().file("api.jar");
        Path current =
                Archives.write(workDirectory().resolve("api.jar"), JavaApi.supportedStubs(JavaApi.SUPPORTED_TYPES));

        assertThat(Archives.read(released, name -> true)).containsKey("io/raftify/node/RaftNode.class");
        BreakingChanges.read()
                .assertLists(Kind.API, JavaApi.incompatibilities(released, current), "Restore the signature.");
    }

    @Test
    void reportsIncompatibleChangesOnly() throws IOException {
        Path before = compile("""
                class Removed {}
                class Hidden { public void run() {} }
                class Retyped { public int size() { return 0; } }
                class Closed {}
                class Reparented extends RuntimeException {}
                interface Generic { java.util.List<String> names(); }
                interface Throwing { void run(); }
                interface Extended {}
                @interface Required {}
                enum Shrunk { A, B }
                record Grown(int a) {}
                interface Lambda { void run(); }
                interface CompatibleDefault { void run(); void stop(); }
                interface CompatibleInterface {}
                @interface CompatibleAnnotation {}
                class CompatibleClass { void internal() {} public void run() {} }
                """);
        Path after = compile("""
                class Hidden { void run() {} }
                class Retyped { public long size() { return 0; } }
                final class Closed {}
                class Reparented {}
                interface Generic { java.util.List<Long> names(); }
                interface Throwing { void run() throws java.io.IOException; }
                interface Extended { void added(); }
                @interface Required { int added(); }
                enum Shrunk { A }
                record Grown(int a, int b) {}
                interface Lambda { default void run() {} }
                interface CompatibleDefault { default void run() {} void stop(); }
                interface CompatibleInterface { default void added() {} static void create() {} }
                @interface CompatibleAnnotation { int added() default 1; }
                class CompatibleClass { public void added() {} @Deprecated public void run() {} }
                interface CompatibleAddition { void run(); }
                """);

        assertThat(JavaApi.incompatibilities(before, after))
                .map(finding -> finding.replaceFirst("Api\\$(\\w+).*", "$1"))
                .containsOnly(
                        "Removed",
                        "Hidden",
                        "Retyped",
                        "Closed",
                        "Reparented",
                        "Generic",
                        "Throwing",
                        "Extended",
                        "Required",
                        "Shrunk",
                        "Grown",
                        "Lambda");
    }

    private static Path compile(String types) throws IOException {
        Path directory = workDirectory();
        Path source = Files.writeString(directory.resolve("Api.java"), "public interface Api {" + types + "}");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "--release",
                                "25",
                                "-cp",
                                directory.toString(),
                                source.toString()))
                .isZero();
        return Archives.write(
                directory.resolve("api.jar"), JavaApi.stubs(Archives.read(directory, name -> name.endsWith(".class"))));
    }

    /** Not a {@code TempDir}: the comparison can leave jars open, and Windows cannot delete those. */
    private static Path workDirectory() throws IOException {
        return Files.createTempDirectory(Path.of("target"), "api");
    }
}
