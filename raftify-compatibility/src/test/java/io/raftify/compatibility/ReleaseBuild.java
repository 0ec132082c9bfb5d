package io.raftify.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;
import org.springframework.util.FileSystemUtils;

/** A built checkout of a release. */
final class ReleaseBuild {

    private static final String PROPERTY = "raftify.release.build";

    /** The sample application does not bundle these, so they come from this build. */
    private static final String ADAPTED_LIBRARIES = "(shedlock|bucket4j|spring-integration).*";

    private final Release release;
    private final Path checkout;
    private final Path cache;

    private ReleaseBuild(Release release, Path checkout, Path cache) {
        this.release = release;
        this.checkout = checkout;
        this.cache = cache;
    }

    /** Builds the release from git history and caches it in {@code target}. {@value #PROPERTY} can name a build of the latest. */
    static ReleaseBuild of(Release release) throws IOException, InterruptedException {
        Path cache = Files.createDirectories(
                Path.of("target", "releases", release.revision()).toAbsolutePath());
        String provided = System.getProperty(PROPERTY);
        if (provided != null && release.equals(Release.latest())) {
            return new ReleaseBuild(release, Path.of(provided).toAbsolutePath(), cache);
        }
        Path checkout = cache.resolve("checkout");
        Path built = checkout.resolve("built");
        if (!Files.exists(built)) {
            build(release, checkout, cache.resolve("build.log"));
            Files.createFile(built);
        }
        return new ReleaseBuild(release, checkout, cache);
    }

    private static void build(Release release, Path checkout, Path log) throws IOException, InterruptedException {
        Path sources = checkout.resolveSibling("sources.zip");
        if (!Jvm.succeeds(
                new ProcessBuilder("git", "-C", "..", "archive", "-o", sources.toString(), release.revision()), log)) {
            throw new IllegalStateException("Cannot read release " + release.revision() + " from git history (see "
                    + log + "). Run 'git fetch --unshallow'.");
        }
        FileSystemUtils.deleteRecursively(checkout);
        Archives.extract(sources, checkout);
        List<String> maven =
                new ArrayList<>(OS.WINDOWS.isCurrentOs() ? List.of("cmd", "/c", "mvnw.cmd") : List.of("sh", "./mvnw"));
        String modules = "sample-app,raftify-rocksdb" + (release.hasTables() ? ",raftify-coordination" : "");
        maven.addAll(List.of("-B", "-DskipTests", "-Dspotless.check.skip", "-pl", modules, "-am", "package"));
        if (!Jvm.succeeds(new ProcessBuilder(maven).directory(checkout.toFile()), log)) {
            throw new IllegalStateException("The build of release " + release.revision() + " failed. See " + log);
        }
    }

    /** The ledger application with the release's starter and the library versions that it shipped with. */
    List<Path> applicationClassPath() throws IOException {
        Path sample = cache.resolve("sample-app");
        FileSystemUtils.deleteRecursively(sample);
        Archives.extract(checkout.resolve("sample-app/target/sample-app.jar"), sample);
        List<Path> classPath =
                new ArrayList<>(List.of(Path.of("target", "test-classes").toAbsolutePath()));
        try (Stream<Path> libraries = Files.list(sample.resolve("BOOT-INF/lib"))) {
            libraries.sorted().forEach(classPath::add);
        }
        if (release.hasTables()) {
            classPath.add(checkout.resolve("raftify-coordination/target/classes"));
            Jvm.classPath().stream()
                    .filter(entry -> entry.getFileName().toString().matches(ADAPTED_LIBRARIES))
                    .forEach(classPath::add);
        }
        return classPath;
    }

    /** Adds the release's optional modules. Their third-party libraries and the test tools come from this build. */
    List<Path> recorderClassPath() throws IOException {
        List<Path> classPath = new ArrayList<>(applicationClassPath());
        for (String module : List.of("raftify-rocksdb", "raftify-cli", "raftify-test")) {
            classPath.add(checkout.resolve(module).resolve("target/classes"));
        }
        Jvm.classPath().stream().filter(entry -> !Jvm.isProduct(entry)).forEach(classPath::add);
        return classPath;
    }
}
