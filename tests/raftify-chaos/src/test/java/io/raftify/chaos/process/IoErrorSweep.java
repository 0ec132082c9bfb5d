package io.raftify.chaos.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import io.raftify.chaos.process.SweepTrial.Scenario;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/**
 * Fails the first file operation of a scenario, then the second and so on, until the scenario ends before the failure.
 * A second pass also fails all later operations, which leaves the files as a crash would. Runs in a JVM with
 * {@code iosweep.c} preloaded.
 */
final class IoErrorSweep {

    private static final int MAX_OPERATIONS = 5_000;
    private static final int MAX_PROBLEMS = 5;
    private static final Set<Scenario> USING_BLOCK_FILES =
            EnumSet.of(Scenario.RESTART, Scenario.SNAPSHOT, Scenario.ERASURE, Scenario.INSTALLATION, Scenario.RECOVERY);

    private final Path root;
    private final String store;
    private final ExecutorService lanes = Executors.newFixedThreadPool(SweptDisk.COUNT);
    private final AtomicInteger inBlockFiles = new AtomicInteger();
    private boolean passed = true;

    private IoErrorSweep(Path root, String store) {
        this.root = root;
        this.store = store;
    }

    /** Takes the root directory, the store type and a pattern of scenario names. */
    public static void main(String[] arguments) throws Exception {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop(); // Every trial logs errors.
        Thread.currentThread().setUncaughtExceptionHandler(IoErrorSweep::abort);
        IoErrorSweep sweep = new IoErrorSweep(Path.of(arguments[0]), arguments[1]);
        sweep.run(arguments[2]);
        Runtime.getRuntime().halt(sweep.passed ? 0 : 1);
    }

    static void abort(Thread thread, Throwable thrown) {
        thrown.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private void run(String scenarios) throws Exception {
        try (SweepTrial trial = new SweepTrial(store, root, new SweptDisk(root, 0), 0, false)) {
            trial.writeTemplates();
        }
        int total = 0;
        for (Scenario scenario : Scenario.values()) {
            if (scenario.name().matches(scenarios)) {
                long began = System.nanoTime();
                int alone = sweep(scenario, false);
                int persistent = sweep(scenario, true);
                int inTables = inBlockFiles.getAndSet(0);
                System.out.printf(
                        "%s %s: %d operations failed alone, %d persistently; %d in tables/ (%d s)%n",
                        store,
                        scenario,
                        alone,
                        persistent,
                        inTables,
                        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began));
                passed &= inTables > 0 || !SweptMember.usesTables(store) || !USING_BLOCK_FILES.contains(scenario);
                passed &= alone > 0 && persistent > 0;
                total += alone + persistent;
            }
        }
        System.out.printf("%s: %d injected failures, %s%n", store, total, passed ? "nothing lost" : "FAILED");
    }

    private int sweep(Scenario scenario, boolean persistent) throws Exception {
        AtomicInteger next = new AtomicInteger();
        AtomicInteger problems = new AtomicInteger();
        List<Callable<Integer>> tasks = new ArrayList<>();
        for (int number = 0; number < SweptDisk.COUNT; number++) {
            SweptDisk disk = new SweptDisk(root, number);
            tasks.add(() -> {
                int injected = 0;
                while (problems.get() < MAX_PROBLEMS) {
                    int operation = next.incrementAndGet();
                    assertThat(operation).isLessThan(MAX_OPERATIONS);
                    if (!passes(scenario, disk, operation, persistent)) {
                        problems.incrementAndGet();
                        break; // A member may still hold this disk.
                    }
                    if (disk.failed().isEmpty()) {
                        break;
                    }
                    injected++;
                    if (disk.failed().contains("/tables/")) {
                        inBlockFiles.incrementAndGet();
                    }
                }
                return injected;
            });
        }
        int injected = 0;
        for (Future<Integer> lane : lanes.invokeAll(tasks, 3, TimeUnit.MINUTES)) {
            if (lane.isCancelled()) {
                Thread.getAllStackTraces()
                        .forEach((thread, stack) -> System.out.println(thread + " " + Arrays.toString(stack)));
                throw new AssertionError(scenario + " hangs");
            }
            injected += lane.get();
        }
        passed &= problems.get() == 0;
        return injected;
    }

    private boolean passes(Scenario scenario, SweptDisk disk, int operation, boolean persistent) throws IOException {
        disk.reset();
        try (SweepTrial trial = new SweepTrial(store, root, disk, operation, persistent)) {
            trial.run(scenario);
            return true;
        } catch (IOException | RuntimeException | AssertionError problem) {
            System.out.printf(
                    "PROBLEM in %s %s, operation %d (%s)%s: %s%n",
                    store,
                    scenario,
                    operation,
                    disk.failed(),
                    persistent ? " and all later ones" : "",
                    problem.toString().replace('\n', ' '));
            problem.printStackTrace();
            return false;
        }
    }
}
