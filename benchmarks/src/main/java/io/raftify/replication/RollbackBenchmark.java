package io.raftify.replication;

import io.raftify.benchmarks.rollback.Case;
import io.raftify.benchmarks.rollback.Shape;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** Compares the apply thread's CPU time for a command with that for the same command with {@code atomic = false}. */
public final class RollbackBenchmark {

    private static final String USAGE = """
            benchmarks/run-rollback [options] [groups]
              groups         any of common, collections, scan, unused, costly (all)
              --entries N    the most entries of a shape (1000000)
              --millis N     length of a row's measurement; its warm-up takes half as long (1200)
            """;

    private static final int FILL_BATCH = 10_000;
    private static final int MIN_ROUNDS = 3;

    /** The first shape is run this many times longer beforehand, while the JIT compilers work on the code that all shapes share. */
    private static final int FIRST_WARM_UP = 4;

    private RollbackBenchmark() {}

    public static void main(String[] arguments) throws IOException {
        List<String> groups = new ArrayList<>();
        int entries = Integer.MAX_VALUE;
        Duration time = Duration.ofMillis(1200);
        for (Iterator<String> rest = List.of(arguments).iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            if (argument.equals("--entries") && rest.hasNext()) {
                entries = Integer.parseInt(rest.next());
            } else if (argument.equals("--millis") && rest.hasNext()) {
                time = Duration.ofMillis(Long.parseLong(rest.next()));
            } else if (Case.all().stream().anyMatch(each -> each.group().equals(argument))) {
                groups.add(argument);
            } else {
                System.out.print(USAGE);
                System.exit(argument.equals("--help") ? 0 : 2);
            }
        }
        run(groups, entries, time);
    }

    private static void run(List<String> groups, int entries, Duration time) throws IOException {
        var unused = rowsOf(Case.all().get(0).withAtMost(entries), time.multipliedBy(FIRST_WARM_UP));
        System.out.println(
                "| Shape | Entries | Exceptions | Default (us) | `atomic = false` (us) | Ratio | Difference (ms) |");
        System.out.println("|---|--:|---|--:|--:|--:|--:|");
        for (Case each : Case.all()) {
            if (groups.isEmpty() || groups.contains(each.group())) {
                rowsOf(each.withAtMost(entries), time).forEach(System.out::println);
            }
        }
    }

    private static List<String> rowsOf(Case measured, Duration time) throws IOException {
        try (ImmediateShop member = new ImmediateShop(measured.shape())) {
            Shape shape = member.bean(Shape.class);
            for (int from = 0; from < measured.entries(); from += FILL_BATCH) {
                shape.fill(from, Math.min(from + FILL_BATCH, measured.entries()));
                member.mergeIfDue();
            }
            member.merge();
            return List.of(row(member, measured, false, time), row(member, measured, true, time));
        }
    }

    private static String row(ImmediateShop member, Case measured, boolean halfThrow, Duration time)
            throws IOException {
        Shape shape = member.bean(Shape.class);
        // The commands share one sequence of ids, so that neither finds the entries of the other in a cache.
        SplittableRandom random = new SplittableRandom(halfThrow ? 1 : 2);
        TimedCommand atomic = new TimedCommand(member, shape::atomic, measured.entries(), halfThrow, random);
        TimedCommand plain = new TimedCommand(member, shape::plain, measured.entries(), halfThrow, random);
        long warm = System.nanoTime() + time.toNanos() / 2;
        do {
            atomic.warmUp();
            plain.warmUp();
        } while (System.nanoTime() - warm < 0);
        long end = System.nanoTime() + time.toNanos();
        for (int round = 0; round < MIN_ROUNDS || System.nanoTime() - end < 0; round++) {
            atomic.measure();
            plain.measure();
        }
        return String.format(
                Locale.ROOT,
                "| %s | %,d | %s | %,.1f | %,.1f | %,.2f | %,.3f |",
                measured.name(),
                measured.entries(),
                halfThrow ? "half" : "none",
                atomic.microsPerCommand(),
                plain.microsPerCommand(),
                atomic.microsPerCommand() / plain.microsPerCommand(),
                (atomic.microsPerCommand() - plain.microsPerCommand()) / 1e3);
    }
}
