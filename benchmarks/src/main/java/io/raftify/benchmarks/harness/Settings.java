package io.raftify.benchmarks.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The command line. */
public record Settings(
        Set<String> rows,
        int entries,
        int etcdEntries,
        int keyedCalls,
        int callers,
        int rounds,
        Duration time,
        Duration warmUp,
        boolean growth,
        boolean jfr,
        List<String> jvmOptions,
        Path work) {

    private static final List<String> ROWS = List.of("throughput", "p99", "etcd", "keys", "start", "join");

    public static final String USAGE = """
            benchmarks/run-stored [options]
              --rows A,B         any of throughput, p99, etcd, keys, start, join (all)
              --entries N        in the stored map (10000000, or 100000000 with --growth)
              --etcd-entries N   in etcd (100000)
              --keyed-calls N    between a call and its retry (5000000)
              --callers N        concurrent callers (64)
              --rounds N         measurements of each workload, after the warm-up (5)
              --seconds N        length of a measurement, and of the unmeasured run before it (15)
              --warm-up N        seconds of unmeasured load on each raftify cluster (150)
              --growth           instead of the rows: fills one member and reports what grows
              --jfr              writes a flight recording for each member and workload
              --jvm OPTION       for the members, after -Xmx256m; repeatable, and -D sets a property
              --work DIR         parent of the run's directory (benchmarks/target/stored)
            """;

    /** The defaults are options that are separated by spaces. The arguments override them. */
    public static Settings parse(String defaults, String[] arguments) {
        List<String> words = new ArrayList<>(List.of(defaults.split(" ", -1)));
        words.addAll(List.of(arguments));
        return parse(words.toArray(String[]::new));
    }

    public static Settings parse(String[] arguments) {
        boolean growth = List.of(arguments).contains("--growth");
        Map<String, String> values = new HashMap<>(Map.of(
                "--rows",
                String.join(",", ROWS),
                "--entries",
                growth ? "100000000" : "10000000",
                "--etcd-entries",
                "100000",
                "--keyed-calls",
                "5000000",
                "--callers",
                "64",
                "--rounds",
                "5",
                "--seconds",
                "15",
                "--warm-up",
                "150",
                "--work",
                "benchmarks/target/stored"));
        List<String> jvmOptions = new ArrayList<>();
        Iterator<String> words = Stream.of(arguments)
                .filter(word -> !word.equals("--growth") && !word.equals("--jfr"))
                .iterator();
        while (words.hasNext()) {
            String option = words.next();
            if (!option.equals("--jvm") && !values.containsKey(option)) {
                throw new IllegalArgumentException("Unknown option " + option + ".");
            } else if (!words.hasNext()) {
                throw new IllegalArgumentException(option + " needs a value.");
            } else if (option.equals("--jvm")) {
                jvmOptions.add(words.next());
            } else {
                values.put(option, words.next());
            }
        }
        List<String> rows = List.of(text(values, "--rows").split(",", -1));
        if (!ROWS.containsAll(rows)) {
            throw new IllegalArgumentException("--rows accepts only " + ROWS + ".");
        }
        return new Settings(
                Set.copyOf(rows),
                number(values, "--entries"),
                number(values, "--etcd-entries"),
                number(values, "--keyed-calls"),
                number(values, "--callers"),
                number(values, "--rounds"),
                Duration.ofSeconds(number(values, "--seconds")),
                Duration.ofSeconds(number(values, "--warm-up")),
                growth,
                List.of(arguments).contains("--jfr"),
                List.copyOf(jvmOptions),
                Path.of(text(values, "--work"), "run-" + System.currentTimeMillis())
                        .toAbsolutePath());
    }

    public Settings withJvmOption(String option) {
        List<String> all = Stream.concat(jvmOptions.stream(), Stream.of(option)).toList();
        return new Settings(
                rows, entries, etcdEntries, keyedCalls, callers, rounds, time, warmUp, growth, jfr, all, work);
    }

    private static String text(Map<String, String> values, String option) {
        return Objects.requireNonNull(values.get(option));
    }

    private static int number(Map<String, String> values, String option) {
        return number(option, text(values, option));
    }

    public static int number(String option, String value) {
        String digits = value.replace("_", "");
        if (!digits.matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException(option + " needs a whole number from 1 to 999999999.");
        }
        return Integer.parseInt(digits);
    }
}
