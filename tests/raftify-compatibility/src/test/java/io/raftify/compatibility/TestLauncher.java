package io.raftify.compatibility;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs test classes in a JVM of their own. It uses no other class of this module, so that it can be copied to any class path. */
final class TestLauncher implements TestExecutionListener {

    private final Queue<String> results = new ConcurrentLinkedQueue<>();

    /** Takes a file for the results, a tag expression and the classes. Each result is a line with a status and a test's name. */
    public static void main(String[] arguments) throws IOException {
        // Do not outlive a test JVM that was killed.
        var unused = ProcessHandle.current()
                .parent()
                .orElseThrow()
                .onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1));
        LauncherDiscoveryRequestBuilder request =
                LauncherDiscoveryRequestBuilder.request().filters(TagFilter.includeTags(arguments[1]));
        TestLauncher listener = new TestLauncher();
        List.of(arguments).subList(2, arguments.length).stream()
                .filter(listener::links)
                .forEach(name -> request.selectors(selectClass(name)));
        LauncherFactory.create().execute(request.build(), listener);
        Files.write(Path.of(arguments[0]), listener.results);
        // A failed test may have left threads behind.
        System.exit(0);
    }

    /** A class that needs a removed type fails alone. JUnit would otherwise run none of the classes. */
    private boolean links(String name) {
        try {
            Class<?> type = Class.forName(name, false, TestLauncher.class.getClassLoader());
            var unusedMethods = type.getDeclaredMethods();
            var unusedClasses = type.getDeclaredClasses();
            return true;
        } catch (ClassNotFoundException | LinkageError broken) {
            record("FAILED " + name);
            broken.printStackTrace(System.out);
            return false;
        }
    }

    private void record(String line) {
        results.add(line);
        System.out.println(line);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        System.out.println("STARTED " + nameOf(test));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.isTest() || result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
            record(result.getStatus() + " " + nameOf(test));
            result.getThrowable().ifPresent(failure -> failure.printStackTrace(System.out));
        }
    }

    /** The class, the method without its parameters, and the number of an invocation, as in {@code a.BTests/adds/#2}. */
    private static String nameOf(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().stream()
                .skip(test.getParentIdObject().isPresent() ? 1 : 0)
                .map(UniqueId.Segment::getValue)
                .map(segment -> segment.replaceFirst("\\([^(]*\\)$", ""))
                .collect(Collectors.joining("/"));
    }
}
