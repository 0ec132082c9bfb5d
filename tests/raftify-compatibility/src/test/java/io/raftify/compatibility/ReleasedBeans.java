package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.compatibility.BeanStarter.Start;
import io.raftify.compatibility.BeanStarter.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** The replicated beans in the tests and examples of the last release, which that release and this version can try to start. */
final class ReleasedBeans {

    private static final String SPRING = "raftify-spring";

    /** These tests of the startup check compile their beans while they run. */
    private static final String COMPILING_TESTS =
            "io/raftify/replication/(Findings|IndirectCode|JpaAdvice|LoggedValues|ProxyFields|WiderChecks)Tests.class";

    private final ReleaseBuild build;
    private final Path work;
    private final Path classes;
    private final Path launchers;
    private final List<Start> starts = new ArrayList<>();

    ReleasedBeans() throws IOException, InterruptedException {
        build = ReleaseBuild.latest();
        work = Path.of("target", "released-checks").toAbsolutePath();
        FileSystemUtils.deleteRecursively(work);
        classes = Files.createDirectories(work.resolve("beans"));
        launchers = Archives.write(
                work.resolve("launchers.jar"),
                Archives.read(
                        Path.of("target", "test-classes"), file -> file.matches(".*/(BeanStarter|TestLauncher)\\b.*")));
        for (String module : build.testedModules()) {
            copy(build.target(module).resolve("test-classes"));
            if (!UpgradedClassPath.isProduct(module)) {
                copy(build.target(module).resolve("classes"));
            }
        }
        addBeans(classes, "");
        for (Path application : compiledByTests()) {
            addBeans(application, application.toString());
        }
    }

    private void copy(Path directory) throws IOException {
        if (Files.exists(directory)) {
            Archives.extract(directory, classes);
        }
    }

    private void addBeans(Path directory, String ownClassPath) throws IOException {
        for (String bean : BeanClassFiles.findAndExtend(directory)) {
            for (Variant variant : Variant.values()) {
                starts.add(new Start(ownClassPath, bean, variant, "STRICT", ""));
            }
        }
    }

    /** Runs the {@link #COMPILING_TESTS} on their release, and returns the directories of classes that they leave behind. */
    private List<Path> compiledByTests() throws IOException, InterruptedException {
        List<String> tests = Archives.read(classes, file -> file.matches(COMPILING_TESTS)).keySet().stream()
                .map(JavaApi::topLevelType)
                .toList();
        Path temporary = Files.createDirectories(work.resolve("compiled"));
        List<Path> classPath = new ArrayList<>(List.of(
                launchers,
                build.target(SPRING).resolve("test-classes"),
                build.target(SPRING).resolve("classes")));
        classPath.addAll(build.testDependencies(SPRING));
        Jvm.classPath().stream()
                .filter(jar -> jar.toString().contains("junit-platform-"))
                .forEach(classPath::add);
        List<String> arguments = new ArrayList<>(List.of("compiling-tests.txt", "!slow"));
        arguments.addAll(tests);
        List<String> options =
                List.of("-Djava.io.tmpdir=" + temporary, "-Djunit.jupiter.tempdir.cleanup.mode.default=never");
        run(Jvm.command(classPath, options, TestLauncher.class, arguments), "compiling-tests");

        List<Path> applications = find(temporary, 2, "app\\d+");
        assertThat(applications)
                .as("The applications that %s have compiled", tests)
                .isNotEmpty();
        for (Path application : applications) {
            for (Path library : find(application.getParent(), 1, ".*\\.jar")) {
                Archives.extract(library, application);
            }
        }
        return applications;
    }

    private static List<Path> find(Path directory, int depth, String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory, depth)) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .toList();
        }
    }

    /** Each variant of each bean, with the strict check. */
    List<Start> starts() {
        return starts;
    }

    /**
     * Returns the results of the starts, in the same order.
     *
     * @param raftify the modules of a version, and their libraries
     * @param name names the files of the results and of the log
     */
    List<Start> tryOn(List<Path> raftify, String name, List<Start> wanted) throws IOException, InterruptedException {
        List<Path> classPath = new ArrayList<>(List.of(launchers));
        classPath.addAll(raftify);
        classPath.add(classes);
        classPath.addAll(build.libraries());
        Path input = Files.write(
                work.resolve("starts.txt"), wanted.stream().map(Start::line).toList());
        Path output = work.resolve(name + ".txt");
        run(
                Jvm.command(
                        classPath.stream().distinct().toList(),
                        List.of("-Xmx1g"),
                        BeanStarter.class,
                        List.of(input.toString(), output.toString())),
                name);
        return Files.readAllLines(output).stream().map(Start::parse).toList();
    }

    private void run(ProcessBuilder process, String name) throws InterruptedException {
        Path log = work.resolve(name + ".log");
        assertThat(Jvm.succeeds(process.directory(work.toFile()), log))
                .as("The process ran to its end; see %s", log)
                .isTrue();
    }
}
