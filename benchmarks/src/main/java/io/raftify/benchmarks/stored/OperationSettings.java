package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.harness.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@link OperationsBenchmark}.
 *
 * @param sizes ascending
 * @param data where loaded data directories stay for later runs; null to delete them
 * @param cli the jar of the command line; null for the one in this checkout
 */
record OperationSettings(
        List<String> parts,
        List<Integer> sizes,
        int rate,
        @Nullable Path data,
        @Nullable String cli,
        Settings shared) {

    private static final List<String> PARTS =
            List.of("dump", "scan", "p99", "rewrite", "drain", "compact", "build", "lookup", "writes", "convert");

    static final String USAGE = """
            benchmarks/run-stored operations [options]
              --parts A,B        any of dump, scan, p99, rewrite, drain, compact, build, lookup, writes, convert (all)
              --sizes A,B        entries in the stored map, at least 1000 (1000000,10000000)
              --rate N           p99: commands a second (1000)
              --callers N        concurrent callers (64)
              --seconds N        length of a measurement under load (8)
              --warm-up N        seconds of unmeasured load in each process (10)
              --data DIR         keeps the loaded data there, and reuses it in later runs
              --cli JAR          the command line (raftify-cli/target/raftify-cli-*-all.jar)
              --jvm OPTION       for the member, after -Xmx256m; repeatable, and -D sets a property
              --work DIR         parent of the run's directory (benchmarks/target/stored)
            """;

    static OperationSettings parse(String[] arguments) {
        List<String> shared = new ArrayList<>(List.of("--seconds", "8", "--warm-up", "10"));
        List<String> parts = PARTS;
        List<Integer> sizes = List.of(1_000_000, 10_000_000);
        int rate = 1_000;
        Path data = null;
        String cli = null;
        for (int i = 0; i < arguments.length; i += 2) {
            String option = arguments[i];
            if (i + 1 == arguments.length) {
                throw new IllegalArgumentException(option + " needs a value.");
            }
            String value = arguments[i + 1];
            switch (option) {
                case "--parts" -> parts = List.of(value.split(",", -1));
                case "--sizes" ->
                    sizes = Arrays.stream(value.split(",", -1))
                            .map(each -> Settings.number(option, each))
                            .distinct()
                            .sorted()
                            .toList();
                case "--rate" -> rate = Settings.number(option, value);
                case "--data" -> data = Path.of(value).toAbsolutePath();
                case "--cli" -> cli = value;
                case "--callers", "--seconds", "--warm-up", "--jvm", "--work" -> shared.addAll(List.of(option, value));
                default -> throw new IllegalArgumentException("Unknown option " + option + ".");
            }
        }
        if (!PARTS.containsAll(parts)) {
            throw new IllegalArgumentException("--parts accepts only " + PARTS + ".");
        }
        if (sizes.get(0) < 1_000) {
            throw new IllegalArgumentException("--sizes needs numbers of at least 1000.");
        }
        return new OperationSettings(parts, sizes, rate, data, cli, Settings.parse(shared.toArray(String[]::new)));
    }

    /** Every other part runs on the loaded orders. */
    boolean onlyConverts() {
        return parts.equals(List.of("convert"));
    }

    boolean includes(String... anyOf) {
        return Arrays.stream(anyOf).anyMatch(parts::contains);
    }
}
