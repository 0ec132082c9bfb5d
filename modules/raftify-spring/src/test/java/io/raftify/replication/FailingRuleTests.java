package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** An optional library is missing, so a rule of the startup check fails at one instruction. All other mistakes are still found. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class FailingRuleTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            List<optional.Meter> meters = new ArrayList<>(); boolean same() { return meters.get(0) == meters.get(1); } | new Helper().same();
            Map<String, optional.Meter> meters = new HashMap<>(); int count() { int n = 0; for (String key : meters.keySet()) n++; return n; } | new Helper().count();
            List<optional.Meter> meters = new ArrayList<>(); String text() { return "" + meters; } | names.add(new Helper().text());
            static final List<optional.Meter> METERS = new ArrayList<>(); static int count() { return METERS.size(); } | Helper.count();
            """)
    void otherMistakesAreFound(String helper, String use, @TempDir Path directory, CapturedOutput output)
            throws IOException {
        Path library = CompiledApp.jar(directory, "Meter", "package optional; public class Meter {}");
        CompiledApp app = new CompiledApp(directory, List.of(library), """
                static class Helper { %s }
                static class Counter { long value; long next() { return ++value; } }
                public static class Board {
                    @ReplicatedState final List<String> names = new ArrayList<>();
                    @ReplicatedState final Counter reads = new Counter();
                    @ReplicatedCommand("add") public void add() { %s names.add("" + System.nanoTime()); }
                    @ReplicatedQuery public long read() { return reads.next(); }
                }
                """.formatted(helper, use));
        Files.delete(library);

        assertThat(findings(app.context("Board"))).contains("nanoTime", "changes the replicated state in a query");
        assertThat(output).contains("is not checked", "optional.Meter");
    }
}
