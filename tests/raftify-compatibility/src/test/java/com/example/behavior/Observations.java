package com.example.behavior;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Turns what a program sees into text. */
final class Observations {

    private Observations() {}

    /** The result of a call, or the name of its exception. */
    static String outcomeOf(Callable<?> call) {
        try {
            return String.valueOf(call.call());
        } catch (Exception thrown) {
            Throwable cause =
                    thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
            System.out.println("Observed: " + cause);
            return cause.getClass().getSimpleName();
        }
    }

    /** Whether an application starts. */
    static String startOf(Runnable start) {
        try {
            start.run();
            return "starts";
        } catch (RuntimeException failed) {
            System.out.println("Observed: " + failed);
            return "fails to start";
        }
    }

    /** Waits for something that happens on every version. */
    static void waitFor(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(2))
                .until(condition);
    }

    /** Waits for something that happens only on some versions. */
    static boolean happensWithin(Duration time, Callable<Boolean> condition) {
        try {
            await().pollInterval(Duration.ofMillis(10)).atMost(time).until(condition);
            return true;
        } catch (ConditionTimeoutException never) {
            return false;
        }
    }

    static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
    }

    /** Runs a class of the test kit, and returns what its test has passed to {@code TestReporter.publishEntry}. */
    static String reportOf(Class<?> test) {
        StringBuilder report = new StringBuilder();
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(test))
                                .build(),
                        summary,
                        new TestExecutionListener() {
                            @Override
                            public void reportingEntryPublished(TestIdentifier identifier, ReportEntry entry) {
                                entry.getKeyValuePairs().values().forEach(report::append);
                            }
                        });
        if (!summary.getSummary().getFailures().isEmpty()) {
            throw new AssertionError(summary.getSummary().getFailures().get(0).getException());
        }
        return report.toString();
    }
}
