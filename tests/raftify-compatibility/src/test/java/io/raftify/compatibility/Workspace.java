package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.util.FileSystemUtils;

/** Runs build tools outside the checkout. Nothing is written to the user's local Maven repository. */
final class Workspace {

    /** A version that no other repository has, so an earlier installation cannot hide a missing artifact. */
    static final String VERSION = "0.0.0-check";

    static final String REPOSITORY_URL = "https://example.com/raftify";

    /** Holds the logs, and caches downloads between runs. */
    private static final Path OUTPUT = Path.of("target", "publication").toAbsolutePath();

    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    /** The local repository of the clone's build, which Gradle reads. */
    private static final Path PRODUCER = OUTPUT.resolve("producer");

    /** The local repository of Maven applications, which must download raftify from {@link #repository()}. */
    private static final Path CONSUMER = OUTPUT.resolve("consumer");

    private final Path root;

    Workspace(Path root) {
        this.root = root;
    }

    /** The directory that the release command has written. */
    Path release() {
        return root.resolve("clone/target/release");
    }

    /** The Maven repository of a second build of the released commit. */
    Path rebuilt() {
        return root.resolve("rebuilt");
    }

    /** The unpacked bundle. */
    Path repository() {
        return root.resolve("repository");
    }

    Path artifact(String module, String suffix) {
        return repository().resolve(Path.of("io", "raftify", module, VERSION, module + "-" + VERSION + suffix));
    }

    String releasedCommit() throws IOException, InterruptedException {
        return git(root.resolve("clone"), "rev-parse", "HEAD");
    }

    String installedCommit() throws IOException, InterruptedException {
        return git(root.resolve("clone"), "rev-parse", "HEAD~");
    }

    /** Commits the working tree to a new git repository, adds an empty commit, and clones that by URL. */
    void cloneCheckout() throws IOException, InterruptedException {
        FileSystemUtils.deleteRecursively(PRODUCER.resolve("io/raftify"));
        FileSystemUtils.deleteRecursively(CONSUMER.resolve("io/raftify"));
        Path origin = Files.createDirectories(root.resolve("origin"));
        git(origin, "init");
        git(CHECKOUT, "--git-dir=" + origin.resolve(".git"), "--work-tree=.", "add", ".");
        git(origin, "commit", "--no-gpg-sign", "-m", "Installed");
        git(origin, "commit", "--no-gpg-sign", "--allow-empty", "-m", "Released");
        git(root, "clone", origin.toUri().toString(), "clone");
    }

    /** Runs the release command, which builds from a source archive, and unpacks its bundle. */
    void buildRelease(ThrowawayKey key) throws IOException, InterruptedException {
        Path clone = root.resolve("clone");
        List<String> command =
                new ArrayList<>(List.of(clone.resolve(".ci/release").toString(), VERSION));
        command.addAll(repositoryOptions(PRODUCER));
        ProcessBuilder builder = process(clone, command);
        builder.environment().put("RAFTIFY_REPOSITORY_URL", REPOSITORY_URL);
        builder.environment().put("RAFTIFY_SIGNING_KEY", key.privateKey());
        run("release", builder);
        Archives.extract(release().resolve("raftify-" + VERSION + "-bundle.zip"), repository());
    }

    /** Installs the first commit from a git worktree, and then builds the given modules of the released commit there. Returns the output of that build. */
    String installAndRebuild(List<String> modules) throws IOException, InterruptedException {
        Path worktree = root.resolve("worktree");
        String version = "-Drevision=" + VERSION;
        git(root.resolve("clone"), "worktree", "add", worktree.toString(), installedCommit());
        maven("install", worktree, PRODUCER, "install", "-DskipTests", version);
        git(worktree, "checkout", releasedCommit());
        return maven(
                "rebuild",
                worktree,
                PRODUCER,
                "-Prelease",
                "-pl",
                ":" + String.join(",:", modules),
                "-am",
                "deploy",
                "-DskipTests",
                version,
                "-Drelease.directory=" + rebuilt());
    }

    static String git(Path directory, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("git", "-c", "user.name=test", "-c", "user.email=test@example.com"));
        command.addAll(List.of(arguments));
        return run("git", directory, command).strip();
    }

    static void assumeInstalled(String program) {
        assumeTrue(
                Pattern.compile(File.pathSeparator)
                        .splitAsStream(System.getenv("PATH"))
                        .anyMatch(entry -> Files.isExecutable(Path.of(entry, program))),
                program + " is not on PATH");
    }

    /** Returns the application's executable jar. */
    Path buildWithMaven(String boot, boolean runTests) throws IOException, InterruptedException {
        Path application = application("maven-" + boot, boot);
        maven("maven-" + boot, application, CONSUMER, "package", runTests ? "-DfailIfNoTests" : "-Dmaven.test.skip");
        return application.resolve("target/shop-1.jar");
    }

    /** Returns the application's start script. */
    Path buildWithGradle(String boot) throws IOException, InterruptedException {
        Path application = application("gradle", boot);
        run(
                "gradle",
                application,
                List.of(
                        "gradle",
                        "--no-daemon",
                        "--gradle-user-home",
                        OUTPUT.resolve("gradle").toString(),
                        "-Dmaven.repo.local=" + PRODUCER,
                        "test",
                        "installDist"));
        return application.resolve("build/install/shop/bin/shop");
    }

    private Path application(String name, String boot) throws IOException {
        Path application = root.resolve(name);
        FileSystemUtils.copyRecursively(Path.of("src/test/application"), application);
        for (Path build : List.of(application.resolve("pom.xml"), application.resolve("build.gradle"))) {
            Files.writeString(
                    build,
                    Files.readString(build)
                            .replace("@boot@", boot)
                            .replace("@raftify@", VERSION)
                            .replace("@web@", boot.startsWith("3.") ? "web" : "webmvc")
                            .replace("@repository@", repository().toUri().toString()));
        }
        return application;
    }

    static String maven(String name, Path directory, Path localRepository, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(CHECKOUT.resolve("mvnw").toString(), "-B", "-ntp"));
        command.addAll(repositoryOptions(localRepository));
        command.addAll(List.of(arguments));
        return run(name, directory, command);
    }

    private static List<String> repositoryOptions(Path localRepository) {
        // The tail is read-only and saves downloads. Surefire sets localRepository.
        String tail = System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");
        return List.of("-Dmaven.repo.local=" + localRepository, "-Dmaven.repo.local.tail=" + tail);
    }

    /** Returns the output of a command, which must succeed. */
    static String run(String name, Path directory, List<String> command) throws IOException, InterruptedException {
        return run(name, process(directory, command));
    }

    static String run(String name, ProcessBuilder builder) throws IOException, InterruptedException {
        Path log = newLog(name);
        assertThat(Jvm.succeeds(builder, log))
                .as("%s succeeds; see %s", builder.command(), log)
                .isTrue();
        return Files.readString(log);
    }

    /** Returns the output of a command, which must fail. */
    static String runFailing(String name, ProcessBuilder builder) throws IOException, InterruptedException {
        Path log = newLog(name);
        assertThat(Jvm.succeeds(builder, log))
                .as("%s fails; see %s", builder.command(), log)
                .isFalse();
        return Files.readString(log);
    }

    static ProcessBuilder process(Path directory, List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        // These would point the tools back at the checkout.
        builder.environment().keySet().removeIf(name -> name.matches("GIT_(DIR|WORK_TREE|INDEX_FILE)|MAVEN_.*BASEDIR"));
        // No test may use the secrets of a real release.
        builder.environment().keySet().removeIf(name -> name.matches("RAFTIFY_(SIGNING|CENTRAL)_.*"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().merge("JAVA_TOOL_OPTIONS", " -XX:TieredStopAtLevel=1", String::concat);
        return builder;
    }

    static Path newLog(String name) throws IOException {
        // Test classes run in parallel JVMs.
        String file = name + "-" + ProcessHandle.current().pid() + ".log";
        return Files.writeString(Files.createDirectories(OUTPUT).resolve(file), "");
    }
}
