package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.compatibility.BeanStarter.Start;
import io.raftify.compatibility.BeanStarter.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A bean that any release starts still starts at the same level of the check, unless it is certainly wrong. The baseline of the last
 * release that started such a bean lists the refusal in {@value #REFUSALS}, as {@code regular expression | reason}.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class ReleasedChecksTests {

    private static final String REFUSALS = "refused-beans.txt";

    @ParameterizedTest
    @MethodSource("io.raftify.compatibility.Release#tested")
    void beansThatAnyReleaseStartsStillStart(Release ofBeans) throws Exception {
        ReleasedBeans beans = new ReleasedBeans(ofBeans);
        List<Start> refused = refusedToday(beans);
        List<Start> sample = sampleThatStarts(beans, refused);

        List<String> unlisted = new ArrayList<>();
        for (Release release : Release.testedWithPredecessors()) {
            List<Pattern> listed = listedFrom(release);
            for (Start start : startedBy(release, beans, refused, sample)) {
                if (listed.stream()
                        .noneMatch(pattern -> pattern.matcher(start.refusal()).find())) {
                    unlisted.add(release.revision() + " starts " + start.line());
                }
            }
        }

        assertThat(unlisted)
                .as("Let the check give advice, or list the refusal in the release's %s", REFUSALS)
                .isEmpty();
    }

    /** The starts that this version refuses, each at the most lenient level that refuses it. */
    private static List<Start> refusedToday(ReleasedBeans beans) throws Exception {
        List<Path> today = Jvm.classPath().stream()
                .filter(entry -> !entry.getFileName().toString().matches("test-classes|.*-tests\\.jar"))
                .toList();
        Map<Start, Start> refusals = new LinkedHashMap<>();
        List<Start> open = beans.starts();
        for (String level : List.of("STRICT", "FAIL", "WARN")) {
            List<Start> starts =
                    open.stream().map(start -> start.with(level, "")).toList();
            open = new ArrayList<>();
            for (Start result : beans.tryOn(today, "today-" + level, starts)) {
                if (result.refusal().contains("raftify.determinism.check")) {
                    refusals.put(result.with("", ""), result);
                    open.add(result);
                } else if (result.isRefused()) {
                    // Any other refusal holds at every level.
                    refusals.put(result.with("", ""), result.with("WARN", result.refusal()));
                }
            }
        }
        return List.copyOf(refusals.values());
    }

    /** Shows that a version can start beans at all, so that a broken class path cannot pass for a refusal. */
    private static List<Start> sampleThatStarts(ReleasedBeans beans, List<Start> refused) {
        Set<String> names = refused.stream().map(Start::bean).collect(Collectors.toSet());
        return beans.starts().stream()
                .filter(start -> start.variant() == Variant.INHERITED && !names.contains(start.bean()))
                .limit(30)
                .map(start -> start.with("FAIL", ""))
                .toList();
    }

    private static List<Start> startedBy(Release release, ReleasedBeans beans, List<Start> refused, List<Start> sample)
            throws Exception {
        List<Start> starts = new ArrayList<>(refused);
        starts.addAll(sample);
        List<Start> results = beans.tryOn(ReleaseBuild.of(release).productClassPath(), release.revision(), starts);

        assertThat(results.subList(refused.size(), results.size()))
                .as("The sample on %s", release.revision())
                .anyMatch(start -> !start.isRefused());
        return IntStream.range(0, refused.size())
                .filter(i -> !results.get(i).isRefused())
                .mapToObj(refused::get)
                .toList();
    }

    /** The refusals that are listed for the release or for a later one. */
    private static List<Pattern> listedFrom(Release first) throws IOException {
        List<Pattern> listed = new ArrayList<>();
        for (Release release : Release.all()
                .subList(Release.all().indexOf(first), Release.all().size())) {
            ReleasedTestsTests.listedIn(release.file(REFUSALS)).forEach(line -> listed.add(Pattern.compile(line)));
        }
        return listed;
    }
}
