package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.example.values.Observation;
import com.example.values.Observation.Aspect;
import com.example.values.Observation.Step;
import com.example.values.SideBySide;
import io.raftify.compatibility.generated.CaseCompiler;
import io.raftify.compatibility.generated.GeneratedCase;
import io.raftify.compatibility.generated.Generator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

/**
 * This version treats every value as the last release does. A refused {@code put} is an outcome, so any difference can split a cluster of both.
 * Generated types and edge values go through each position on both, and must give the same bytes, hashes, results, warnings and
 * refusals. Add a type that needs care to {@code src/test/resources/generated/edge-types.txt}.
 */
@Tag("slow")
class ReleasedValuesTests {

    private static final Path WORK = Path.of("target", "released-values").toAbsolutePath();
    private static final String KOTLIN_TESTS = "raftify-kotlin-tests";
    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("raftify.test.round-count", 1);

    /** Something that must happen in each round. Otherwise the releases could agree because both do nothing. */
    private record Expected(Step step, Aspect aspect, String text, int atLeast) {

        long countIn(List<Observation> observations) {
            return observations.stream()
                    .filter(each -> each.step() == step && each.aspect() == aspect)
                    .filter(each -> each.text().contains(text))
                    .count();
        }
    }

    private static final List<Expected> EXPECTED = List.of(
            new Expected(Step.START, Aspect.RETURNED, "Rows", 30),
            new Expected(Step.START, Aspect.THREW, "StoredMap", 10),
            new Expected(Step.ARGUMENT, Aspect.RECEIVED, "", 500),
            new Expected(Step.ARGUMENT, Aspect.LOGGED, "was accepted, although", 1),
            new Expected(Step.ARGUMENT, Aspect.THREW, "UnsupportedArgumentException", 20),
            new Expected(Step.KEYED_CALL, Aspect.KEY, "", 500),
            new Expected(Step.RESULT, Aspect.RETURNED, "", 500),
            new Expected(Step.RESULT, Aspect.OUTCOME_HASHES, "", 500),
            new Expected(Step.RESULT, Aspect.LOGGED, "was returned, although", 1),
            new Expected(Step.RESULT, Aspect.THREW, "OutcomeUnknownException", 10),
            new Expected(Step.PUT, Aspect.RETURNED, "", 200),
            new Expected(Step.PUT, Aspect.ROW, "", 200),
            new Expected(Step.PUT, Aspect.THREW, "IllegalArgumentException", 10),
            new Expected(Step.GET, Aspect.RETURNED, "", 200),
            new Expected(Step.QUERY_ROW, Aspect.RETURNED, "", 200),
            new Expected(Step.DIGEST, Aspect.RETURNED, "", 500),
            new Expected(Step.SNAPSHOT, Aspect.THREW, "", 10),
            new Expected(Step.AFTER_RESTORE, Aspect.RETURNED, "", 500),
            new Expected(Step.ROLLBACK, Aspect.RETURNED, "", 500),
            new Expected(Step.END, Aspect.RETURNED, "inexactValues", 1));

    @Test
    void generatedValuesAreTreatedAsOnTheLastRelease() throws Exception {
        System.out.println("-Draftify.test.seed=" + SEED);
        ReleaseBuild build = ReleaseBuild.latest();
        List<Path> lastRelease = withKotlin(build.recorderClassPath(), build);
        lastRelease.add(new SeamLinks().writeJar(Path.of("target", "seam.jar").toAbsolutePath()));
        List<Path> current = withKotlin(Jvm.classPath(), build);
        Generator generator = new Generator(SEED);
        for (int round = 1; round <= ROUNDS; round++) {
            List<GeneratedCase> cases = generator.nextRound();
            FileSystemUtils.deleteRecursively(WORK);
            Path application = CaseCompiler.compile(cases, Jvm.join(lastRelease), WORK);

            run(cases.size(), join(application, lastRelease), join(application, current));

            List<Observation> released = observationsOf("released");
            assertSame(released, observationsOf("current"), cases, round);
            assertThat(EXPECTED)
                    .allSatisfy(expected -> assertThat(expected.countIn(released))
                            .as("%s in %s", expected, WORK)
                            .isGreaterThanOrEqualTo(expected.atLeast()));
            System.out.printf("Round %d: %d types, %d equal observations%n", round, cases.size(), released.size());
        }
    }

    /** The Kotlin compiler is too slow for each round, so the Kotlin types are those in the tests of the release. */
    private static List<Path> withKotlin(List<Path> raftify, ReleaseBuild build) throws IOException {
        List<Path> classPath = new ArrayList<>(raftify);
        classPath.add(build.target(KOTLIN_TESTS).resolve("test-classes"));
        build.testDependencies(KOTLIN_TESTS).stream()
                .filter(jar -> jar.getFileName().toString().matches("kotlin-(stdlib|reflect)-.*"))
                .forEach(classPath::add);
        return classPath;
    }

    private static void run(int cases, String lastRelease, String current) throws InterruptedException {
        List<String> arguments = List.of(String.valueOf(cases), lastRelease, "released", current, "current");
        ProcessBuilder both = Jvm.command(
                List.of(Path.of("target", "test-classes").toAbsolutePath()),
                List.of("-Xmx1g"),
                SideBySide.class,
                arguments);
        Path log = WORK.resolve("run.log");

        assertThat(Jvm.succeeds(both.directory(WORK.toFile()), log))
                .as("Both releases ran all cases; see %s", log)
                .isTrue();
    }

    private static void assertSame(
            List<Observation> released, List<Observation> current, List<GeneratedCase> cases, int round) {
        for (int i = 0; i < Math.max(released.size(), current.size()); i++) {
            Observation expected = i < released.size() ? released.get(i) : null;
            Observation actual = i < current.size() ? current.get(i) : null;
            if (!Objects.equals(expected, actual)) {
                Observation first = expected == null || (actual != null && actual.caseNumber() < expected.caseNumber())
                        ? actual
                        : expected;
                fail(
                        """
                        The releases differ in round %d of -Draftify.test.seed=%d. All sources and observations are in %s.

                        Released: %s
                        Current:  %s

                        %s""",
                        round,
                        SEED,
                        WORK,
                        expected,
                        actual,
                        cases.get(first.caseNumber()).describe(first.value()));
            }
        }
    }

    private static List<Observation> observationsOf(String release) throws IOException {
        try (Stream<String> lines = Files.lines(WORK.resolve(release).resolve(Observation.FILE))) {
            return lines.map(Observation::parse).toList();
        }
    }

    private static String join(Path application, List<Path> raftify) {
        List<Path> classPath = new ArrayList<>(List.of(application));
        classPath.addAll(raftify);
        // The startup check would initialize it, which takes seconds.
        classPath.removeIf(entry -> entry.getFileName().toString().startsWith("mockito-"));
        return Jvm.join(classPath);
    }
}
