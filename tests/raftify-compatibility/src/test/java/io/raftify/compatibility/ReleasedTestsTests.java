package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.compatibility.BreakingChanges.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Programs written against the last release keep their behavior: its own tests pass against this version, except for the listed breaks. */
@Tag("slow")
class ReleasedTestsTests {

    @Test
    void testsOfTheSupportedApiStillPass() throws Exception {
        ReleasedSuite suite = new ReleasedSuite();

        Map<String, String> results = suite.run();

        withStatus(results, "ABORTED").forEach(name -> System.out.println("Skipped by the release: " + name));
        System.out.println(results.size() + " tests of the release ran");
        assertThat(withStatus(results, "SUCCESSFUL")).isNotEmpty();
        BreakingChanges.read()
                .assertLists(
                        Kind.TEST,
                        withStatus(results, "FAILED"),
                        "See " + suite.reports() + ", and restore the behavior.");
    }

    private static List<String> withStatus(Map<String, String> results, String status) {
        return results.entrySet().stream()
                .filter(result -> result.getValue().equals(status))
                .map(Map.Entry::getKey)
                .toList();
    }
}
