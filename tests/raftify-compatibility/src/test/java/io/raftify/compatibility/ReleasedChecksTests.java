package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.compatibility.BeanStarter.Start;
import io.raftify.compatibility.BeanStarter.Variant;
import io.raftify.compatibility.BreakingChanges.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A bean that the last release starts still starts at the same level of the check, except for the listed breaks. */
@Tag("slow")
class ReleasedChecksTests {

    @Test
    void beansThatTheLastReleaseStartsStillStart() throws Exception {
        ReleasedBeans beans = new ReleasedBeans();
        List<Start> refused = refusedToday(beans);

        List<Start> broken = startedByTheRelease(beans, refused, sampleThatStarts(beans, refused));

        BreakingChanges.read()
                .assertLists(
                        Kind.BEAN,
                        broken.stream().map(Start::line).toList(),
                        "List a refusal only if its bean is certainly wrong. Otherwise narrow the check.");
    }

    /** The starts that this version refuses, each at the most lenient level that refuses it. */
    private static List<Start> refusedToday(ReleasedBeans beans) throws Exception {
        List<Path> today = Jvm.classPath().stream()
                .filter(entry -> !entry.getFileName().toString().matches("test-classes|.*-tests\\.jar"))
                .toList();
        Map<Start, Start> refusals = new LinkedHashMap<>();
        List<Start> open = beans.starts();
        for (String level : List.of("STRICT", "WARN")) {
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
                .map(start -> start.with("WARN", ""))
                .toList();
    }

    private static List<Start> startedByTheRelease(ReleasedBeans beans, List<Start> refused, List<Start> sample)
            throws Exception {
        List<Start> starts = new ArrayList<>(refused);
        starts.addAll(sample);
        List<Start> results = beans.tryOn(ReleaseBuild.latest().productClassPath(), "released", starts);

        assertThat(results.subList(refused.size(), results.size()))
                .as("The sample on the release")
                .anyMatch(start -> !start.isRefused());
        return IntStream.range(0, refused.size())
                .filter(i -> !results.get(i).isRefused())
                .mapToObj(refused::get)
                .toList();
    }
}
