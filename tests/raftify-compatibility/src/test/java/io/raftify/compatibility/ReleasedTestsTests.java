package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs written against a release keep their behavior: its own tests pass against this version. The baseline's
 * {@value #CORRECTIONS} lists each test that expects a wrong result or forbids an addition, as {@code name | reason}.
 */
class ReleasedTestsTests {

    private static final String CORRECTIONS = "corrected-tests.txt";

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("io.raftify.compatibility.Release#tested")
    void testsOfTheSupportedApiStillPass(Release release) throws Exception {
        ReleasedSuite suite = new ReleasedSuite(release);

        Map<String, String> results = suite.run();

        results.forEach((name, status) -> {
            if (status.equals("ABORTED")) {
                System.out.println("Skipped by " + release.revision() + ": " + name);
            }
        });
        System.out.println(results.size() + " tests of " + release.revision() + " ran");
        assertThat(problems(results, listedIn(release.file(CORRECTIONS))))
                .as(
                        "See %s. Restore the behavior, or, if the test expects a wrong result, list it in %s",
                        suite.reports(), release.file(CORRECTIONS))
                .isEmpty();
    }

    @Test
    void onlyListedTestsMayFailAndTheyMust() {
        Map<String, String> results = Map.of("a", "SUCCESSFUL", "b", "FAILED");

        assertThat(problems(results, Set.of("b"))).isEmpty();
        assertThat(problems(results, Set.of())).containsExactly("b failed");
        assertThat(problems(results, Set.of("a", "b"))).containsExactly("a is listed, but is SUCCESSFUL");
        assertThat(problems(results, Set.of("b", "c"))).containsExactly("c is listed, but is not selected");
        assertThat(problems(Map.of(), Set.of())).containsExactly("No test passed");
    }

    private static List<String> problems(Map<String, String> results, Set<String> listed) {
        List<String> problems = new ArrayList<>();
        if (!results.containsValue("SUCCESSFUL")) {
            problems.add("No test passed");
        }
        results.forEach((name, status) -> {
            if (status.equals("FAILED") && !listed.contains(name)) {
                problems.add(name + " failed");
            }
        });
        for (String name : listed) {
            String status = results.getOrDefault(name, "not selected");
            if (!status.equals("FAILED")) {
                problems.add(name + " is listed, but is " + status);
            }
        }
        return problems;
    }

    static Set<String> listedIn(Path file) throws IOException {
        Set<String> names = new TreeSet<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            if (!line.isBlank() && !line.startsWith("#")) {
                assertThat(line).as("A line of %s", file).matches(".+ \\| \\S.*");
                names.add(line.substring(0, line.indexOf(" | ")));
            }
        }
        return names;
    }
}
