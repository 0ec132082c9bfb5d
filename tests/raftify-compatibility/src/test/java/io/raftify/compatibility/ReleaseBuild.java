package io.raftify.compatibility;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;
import org.springframework.util.FileSystemUtils;

/** A built checkout of the last release. All clones on a machine share it, so it is built once for each JDK. */
final class ReleaseBuild {

    private static final String PROPERTY = "raftify.test.release.build";
    private static final String CACHE_PROPERTY = "raftify.test.release.cache";
    private static final String CLASS_PATH_FILE = "target/cp.txt";
    private static final String WITH_KOTLIN_TESTS = "-Dextended.modules.skip=false";
    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");

    /** These test the releases before them, or inject faults for minutes. */
    private static final Set<String> IGNORED_MODULES = Set.of("raftify-compatibility", "raftify-chaos", "raftify-bom");

    /** The sample application does not bundle these, so they come from this build. */
    private static final String ADAPTED_LIBRARIES = "(shedlock|bucket4j|spring-integration).*";

    private final Path checkout;
    private final Path cache;

    private ReleaseBuild(Path checkout, Path cache) {
        this.checkout = checkout;
        this.cache = cache;
    }

    /** Builds the release from git history, unless the cache has it. {@value #PROPERTY} can name another build of it. */
    static synchronized ReleaseBuild latest() throws IOException, InterruptedException {
        Release release = Release.latest();
        Path cache = Files.createDirectories(cacheOf(release));
        try (FileChannel lock = FileChannel.open(cache.resolve("lock"), CREATE, WRITE)) {
            await("another test run has finished the build in " + cache)
                    .atMost(Duration.ofMinutes(25))
                    .pollDelay(Duration.ZERO)
                    .until(() -> lock.tryLock() != null);
            ReleaseBuild build = findOrBuild(release, cache);
            build.extractSample();
            return build;
        }
    }

    private static Path cacheOf(Release release) {
        Path standard = Path.of(System.getProperty("user.home"), ".cache", "raftify-releases");
        return Path.of(System.getProperty(CACHE_PROPERTY, standard.toString()))
                .resolve("jdk-" + Runtime.version().feature())
                .resolve(release.revision())
                .toAbsolutePath();
    }

    private static ReleaseBuild findOrBuild(Release release, Path cache) throws IOException, InterruptedException {
        Path log = cache.resolve("build.log");
        Path sources = cache.resolve("checkout");
        if (!Files.exists(cache.resolve("extracted"))) {
            extract(release, sources, log);
            Files.createFile(cache.resolve("extracted"));
        }
        String provided = System.getProperty(PROPERTY);
        if (provided != null) {
            return new ReleaseBuild(Path.of(provided).toRealPath(), cache);
        }
        ReleaseBuild build = new ReleaseBuild(sources.toRealPath(), cache);
        Path built = sources.resolve("built-tests");
        if (!Files.exists(built)) {
            build.build(log);
            Files.createFile(built);
        }
        return build;
    }

    private static void extract(Release release, Path checkout, Path log) throws IOException, InterruptedException {
        Path sources = checkout.resolveSibling("sources.zip");
        if (!Jvm.succeeds(
                new ProcessBuilder("git", "-C", "../..", "archive", "-o", sources.toString(), release.revision()),
                log)) {
            throw new IllegalStateException("Cannot read release " + release.name() + " from git history (see " + log
                    + "). Run 'git fetch --unshallow'.");
        }
        FileSystemUtils.deleteRecursively(checkout);
        Archives.extract(sources, checkout);
    }

    /** Builds the {@link #testedModules}, and writes the class path of their tests to {@value #CLASS_PATH_FILE}. */
    private void build(Path log) throws IOException, InterruptedException {
        List<String> maven =
                new ArrayList<>(OS.WINDOWS.isCurrentOs() ? List.of("cmd", "/c", "mvnw.cmd") : List.of("sh", "./mvnw"));
        maven.addAll(List.of(
                "-B",
                "-DskipTests",
                "-Dspotless.check.skip",
                "-pl",
                ":" + String.join(",:", testedModules()),
                "-am",
                WITH_KOTLIN_TESTS,
                "package",
                "dependency:build-classpath",
                "-Dmdep.outputFile=" + CLASS_PATH_FILE));
        if (!Jvm.succeeds(new ProcessBuilder(maven).directory(checkout.toFile()), log)) {
            throw new IllegalStateException("The build of the last release failed. See " + log);
        }
    }

    /** The names of the modules that the release builds without a profile. */
    List<String> modules() throws IOException {
        return modulePaths().stream()
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .toList();
    }

    List<String> testedModules() throws IOException {
        return modules().stream()
                .filter(module -> !IGNORED_MODULES.contains(module))
                .toList();
    }

    /** The third-party libraries of all tested modules. */
    List<Path> libraries() throws IOException {
        return allTestDependencies()
                .filter(entry -> !entry.startsWith(checkout))
                .toList();
    }

    /** The modules that users depend on, and the {@link #libraries}. */
    List<Path> productClassPath() throws IOException {
        return Stream.concat(allTestDependencies().filter(Jvm::isProduct), libraries().stream())
                .toList();
    }

    private Stream<Path> allTestDependencies() throws IOException {
        List<Path> entries = new ArrayList<>();
        for (String module : testedModules()) {
            entries.addAll(testDependencies(module));
        }
        return entries.stream().distinct();
    }

    /** A module's directory, relative to the checkout. */
    private String pathOf(String module) throws IOException {
        return modulePaths().stream()
                .filter(path -> Path.of(path).endsWith(module))
                .findFirst()
                .orElseThrow();
    }

    /** A module's build directory. */
    Path target(String module) throws IOException {
        return checkout.resolve(pathOf(module)).resolve("target");
    }

    private List<String> modulePaths() throws IOException {
        String pom = Files.readString(checkout.resolve("pom.xml"));
        return MODULE.matcher(pom.substring(0, pom.indexOf("</modules>")))
                .results()
                .map(module -> module.group(1))
                .toList();
    }

    Path checkout() {
        return checkout;
    }

    /** A module's sources, in a directory that its tests may write to, unlike a provided build. */
    Path workDirectory(String module) throws IOException {
        return Files.createDirectories(
                        cache.resolve("checkout").resolve(pathOf(module)).resolve("target"))
                .getParent();
    }

    /** The dependencies of a module's tests. */
    List<Path> testDependencies(String module) throws IOException {
        Path file = checkout.resolve(pathOf(module)).resolve(CLASS_PATH_FILE);
        if (!Files.exists(file)) {
            throw new IllegalStateException(file + " is missing. In " + checkout
                    + ", run './mvnw -DskipTests package dependency:build-classpath -Dmdep.outputFile="
                    + CLASS_PATH_FILE + "'.");
        }
        return Jvm.entries(Files.readString(file).strip());
    }

    private void extractSample() throws IOException {
        Path sample = cache.resolve("sample-app");
        Path jar = checkout.resolve("sample-app/target/sample-app.jar");
        Path extracted =
                sample.resolve("extracted-" + Files.getLastModifiedTime(jar).toMillis());
        if (!Files.exists(extracted)) {
            FileSystemUtils.deleteRecursively(sample);
            Archives.extract(jar, sample);
            Files.createFile(extracted);
        }
    }

    /** The ledger application with the release's starter and the library versions that it shipped with. */
    List<Path> applicationClassPath() throws IOException {
        List<Path> classPath =
                new ArrayList<>(List.of(Path.of("target", "test-classes").toAbsolutePath()));
        try (Stream<Path> libraries = Files.list(cache.resolve("sample-app/BOOT-INF/lib"))) {
            libraries.sorted().forEach(classPath::add);
        }
        classPath.add(target("raftify-coordination").resolve("classes"));
        Jvm.classPath().stream()
                .filter(entry -> entry.getFileName().toString().matches(ADAPTED_LIBRARIES))
                .forEach(classPath::add);
        return classPath;
    }

    /** Adds the release's optional modules. Their third-party libraries and the test tools come from this build. */
    List<Path> recorderClassPath() throws IOException {
        List<Path> classPath = new ArrayList<>(applicationClassPath());
        for (String module : List.of("raftify-rocksdb", "raftify-cli", "raftify-test")) {
            classPath.add(target(module).resolve("classes"));
        }
        Jvm.classPath().stream().filter(entry -> !Jvm.isProduct(entry)).forEach(classPath::add);
        return classPath;
    }
}
