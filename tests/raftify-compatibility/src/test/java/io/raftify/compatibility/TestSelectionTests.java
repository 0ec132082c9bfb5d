package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestSelectionTests {

    private static final String SOURCE = """
            package p;
            class Api { public static int size() { return 0; } static int hidden() { return 0; } }
            class Internal {}
            @interface InternalMark {}
            class Helper { static int size() { return Api.size(); } }
            class InternalHelper { static Object make() { return new Internal(); } static class Plain {} }

            class DirectTests { int run() { return Api.size(); } }
            class HelpedTests { int run() { return Helper.size(); } }
            class NestedHelperTests { Object run(Api api) { return new InternalHelper.Plain(); } }

            class UnrelatedTests {}
            class ProcessIT { int run() { return Api.size(); } }
            class HiddenMemberTests { int run() { return Api.hidden(); } }
            class HiddenLambdaTests { Runnable run() { return Api::hidden; } }
            class InternalHelperTests { Object run(Api api) { return InternalHelper.make(); } }
            class SignatureTests { void run(Api api, java.util.List<Internal> list) {} }
            class AnnotatedTests { @InternalMark void run(Api api) {} }
            class NamingTests { String run(Api api) { return "p.Internal"; } }
            class NestingTests { void run(Api api) {} static class Bean extends Internal {} }
            """;

    @Test
    void selectsTheTestsThatReachOnlySupportedClassesAndMembers(@TempDir Path work) throws IOException {
        Path source = Files.writeString(work.resolve("Source.java"), SOURCE);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "--release",
                                "25",
                                "-d",
                                work.toString(),
                                "-cp",
                                work.toString(),
                                source.toString()))
                .isZero();
        Map<String, byte[]> product =
                Archives.read(work, file -> file.matches("p/(Api|Internal|InternalMark)\\.class"));
        Map<String, byte[]> others = Archives.read(work, file -> file.endsWith(".class") && !product.containsKey(file));

        TestSelection selection = new TestSelection(product, Set.of("p/Api.class"), others);

        assertThat(others.keySet().stream().filter(selection::selects))
                .containsExactly("p/DirectTests.class", "p/HelpedTests.class", "p/NestedHelperTests.class");
    }
}
