package io.raftify.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.springframework.util.FileSystemUtils;

/** Runs the tests of the last release that use only its supported API, as the release compiled them, against this version. */
final class ReleasedSuite {

    /** A JUnit tag expression that replaces the default, which leaves out the release's slow tests. */
    static final String TAGS_PROPERTY = "raftify.test.release.tags";

    private static final String AUTO_CONFIGURATIONS = "META-INF/spring/.*\\.AutoConfiguration\\.imports";

    /** The tests wait for members most of the time. */
    private static final int JVMS = 3;

    private final ReleaseBuild build;
    private final List<String> modules;
    private final UpgradedClassPath classPath;

    ReleasedSuite() throws IOException, InterruptedException {
        build = ReleaseBuild.latest();
        modules = build.testedModules();
        classPath = new UpgradedClassPath(build, modules);
    }

    /** Holds a log and the results of each module. */
    Path reports() {
        return Path.of("target", "released-tests").toAbsolutePath();
    }

    /** Returns JUnit's status of each test that ran, and of each class or method that failed outside a test, by name. */
    Map<String, String> run() throws Exception {
        FileSystemUtils.deleteRecursively(reports());
        Path launcher = Files.createDirectories(reports().resolve("launcher"));
        Archives.write(
                launcher.resolve("launcher.jar"),
                Archives.read(Path.of("target", "test-classes"), file -> file.endsWith("/TestLauncher.class")));
        writeTestNodes();
        List<Callable<List<String>>> runs = new ArrayList<>();
        select().forEach((module, classes) -> runs.add(() -> run(module, classes, launcher.resolve("launcher.jar"))));
        ExecutorService threads = Executors.newFixedThreadPool(JVMS);
        try {
            Map<String, String> results = new TreeMap<>();
            for (Future<List<String>> run : threads.invokeAll(runs)) {
                for (String line : run.get()) {
                    int split = line.indexOf(' ');
                    results.merge(
                            line.substring(split + 1),
                            line.substring(0, split),
                            (one, other) -> one.equals("FAILED") ? one : other);
                }
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * The release's tests run their beans on a test double of {@code RaftNode}, which must implement every method that this version has
     * added. So they get the doubles of this version. Otherwise one listed break would hide all others in those tests.
     */
    private void writeTestNodes() throws IOException {
        Map<String, byte[]> classes = new HashMap<>();
        for (Path entry : Jvm.classPath()) {
            if (entry.getFileName().toString().matches("test-classes|raftify-.*-tests\\.jar")) {
                classes.putAll(Archives.read(entry, file -> file.startsWith("io/raftify/testnode/")));
            }
        }
        Archives.write(testNodes(), classes);
    }

    private Path testNodes() {
        return reports().resolve("launcher/test-nodes.jar");
    }

    /** The names of the selected classes, by module. */
    private Map<String, List<String>> select() throws IOException {
        Map<String, byte[]> product = new HashMap<>();
        Map<String, byte[]> samples = new HashMap<>();
        Set<String> supported = new HashSet<>(
                Archives.read(Release.latest().file("api.jar"), file -> true).keySet());
        for (String module : modules) {
            Path classes = classPath.output(module, "classes");
            (UpgradedClassPath.isProduct(module) ? product : samples).putAll(classesIn(classes));
            supported.addAll(autoConfigurationsIn(classes));
        }
        Map<String, List<String>> selected = new TreeMap<>();
        for (String module : modules) {
            Map<String, byte[]> others = new HashMap<>(samples);
            for (Path entry : classPath.of(module)) {
                if (entry.endsWith("test-classes")) {
                    classesIn(entry).forEach(others::putIfAbsent);
                }
            }
            List<String> classes = classesIn(classPath.output(module, "test-classes")).keySet().stream()
                    .filter(new TestSelection(product, supported, others)::selects)
                    .map(JavaApi::topLevelType)
                    .toList();
            if (!classes.isEmpty()) {
                selected.put(module, classes);
            }
        }
        return selected;
    }

    private static Map<String, byte[]> classesIn(Path directory) throws IOException {
        return Files.exists(directory) ? Archives.read(directory, file -> file.endsWith(".class")) : Map.of();
    }

    /** They count as supported here, because applications name them to import or exclude them. */
    private static List<String> autoConfigurationsIn(Path classes) throws IOException {
        if (!Files.exists(classes)) {
            return List.of();
        }
        return Archives.read(classes, file -> file.matches(AUTO_CONFIGURATIONS)).values().stream()
                .flatMap(imports -> new String(imports, UTF_8).lines())
                .map(name -> name.strip().replace('.', '/') + ".class")
                .toList();
    }

    private List<String> run(String module, List<String> classes, Path launcher) throws Exception {
        Path results = reports().resolve(module + ".txt");
        Path log = reports().resolve(module + ".log");
        List<String> options = new ArrayList<>(List.of("-ea", "-Xmx1g"));
        // Many of these beans break a rule on purpose. ReleasedChecksTests compares what the startup check refuses.
        options.add("-Draftify.determinism.check=warn");
        if (Set.of("raftify-autoconfigure", "raftify-spring").contains(module)) {
            // As in the POMs of these modules, whose tests start several applications at once.
            options.add("-Dorg.springframework.boot.logging.LoggingSystem=none");
        }
        List<String> arguments =
                new ArrayList<>(List.of(results.toString(), System.getProperty(TAGS_PROPERTY, "!slow")));
        arguments.addAll(classes);
        List<Path> entries = new ArrayList<>(classPath.of(module));
        Path own = classPath.output(module, "test-classes");
        entries.set(
                entries.indexOf(own),
                new SeamLinks().redirect(own, reports().resolve(module).resolve("target/test-classes")));
        entries.add(0, testNodes());
        entries.add(launcher);
        ProcessBuilder tests = Jvm.command(entries, options, TestLauncher.class, arguments)
                .directory(build.workDirectory(module).toFile());

        assertThat(Jvm.succeeds(tests, log))
                .as("the tests of %s ran to their end; see %s", module, log)
                .isTrue();
        return Files.readAllLines(results);
    }
}
