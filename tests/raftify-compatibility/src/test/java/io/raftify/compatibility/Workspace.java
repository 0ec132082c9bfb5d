package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** Runs build tools outside the checkout. Nothing is written to the user's local Maven repository. */
final class Workspace {

    /** A version that no other repository has, so an earlier installation cannot hide a missing artifact. */
    static final String VERSION = "0.0.0-check";

    /** Holds the logs, and caches downloads between runs. */
    private static final Path OUTPUT = Path.of("target", "publication").toAbsolutePath();

    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    /** The local repository of the clone's build, which Gradle reads. */
    private static final Path PRODUCER = OUTPUT.resolve("producer");

    /** The local repository of Maven applications, which must download raftify from {@link #repository()}. */
    private static final Path CONSUMER = OUTPUT.resolve("consumer");

    /** Error Prone changes no artifact, and would double the time of the build. */
    private static final String WITHOUT_ERROR_PRONE = "-Derror-prone.arg=-Xlint:-options";

    private final Path root;

    Workspace(Path root) {
        this.root = root;
    }

    Path repository() {
        return root.resolve("repository");
    }

    Path artifact(String module, String suffix) {
        return repository().resolve(Path.of("io", "raftify", module, VERSION, module + "-" + VERSION + suffix));
    }

    /** Commits the working tree to a new git repository, clones that by URL, and runs the documented commands. */
    void installAndDeploy() throws IOException, InterruptedException {
        FileSystemUtils.deleteRecursively(PRODUCER.resolve("io/raftify"));
        FileSystemUtils.deleteRecursively(CONSUMER.resolve("io/raftify"));
        Path origin = Files.createDirectories(root.resolve("origin"));
        run("git", origin, List.of("git", "init"));
        run("git", CHECKOUT, List.of("git", "--git-dir=" + origin.resolve(".git"), "--work-tree=.", "add", "."));
        run(
                "git",
                origin,
                List.of(
                        "git",
                        "-c",
                        "user.name=test",
                        "-c",
                        "user.email=test@example.com",
                        "commit",
                        "--no-gpg-sign",
                        "-m",
                        "Test"));
        run("git", root, List.of("git", "clone", origin.toUri().toString(), "clone"));
        Path clone = root.resolve("clone");
        setVersion(clone);
        maven("install", clone, PRODUCER, "install", "-DskipTests", WITHOUT_ERROR_PRONE);
        maven(
                "deploy",
                clone,
                PRODUCER,
                "-Prelease",
                "deploy",
                "-DskipTests",
                WITHOUT_ERROR_PRONE,
                "-Drelease.directory=" + repository());
        FileSystemUtils.deleteRecursively(clone);
    }

    private static void setVersion(Path clone) throws IOException {
        Path pom = clone.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replaceFirst("<revision>[^<]*", "<revision>" + VERSION));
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

    private static void maven(String name, Path directory, Path localRepository, String... arguments)
            throws IOException, InterruptedException {
        // The tail is read-only and saves downloads. Surefire sets localRepository.
        String tail = System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");
        List<String> command = new ArrayList<>(List.of(
                CHECKOUT.resolve("mvnw").toString(),
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + localRepository,
                "-Dmaven.repo.local.tail=" + tail));
        command.addAll(List.of(arguments));
        run(name, directory, command);
    }

    /** Returns the output of a command, which must succeed. */
    static String run(String name, Path directory, List<String> command) throws IOException, InterruptedException {
        Path log = newLog(name);
        assertThat(Jvm.succeeds(process(directory, command), log))
                .as("%s succeeds; see %s", command, log)
                .isTrue();
        return Files.readString(log);
    }

    static ProcessBuilder process(Path directory, List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        // These would point the tools back at the checkout.
        builder.environment().keySet().removeIf(name -> name.matches("GIT_(DIR|WORK_TREE|INDEX_FILE)|MAVEN_.*BASEDIR"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().merge("JAVA_TOOL_OPTIONS", " -XX:TieredStopAtLevel=1", String::concat);
        return builder;
    }

    static Path newLog(String name) throws IOException {
        return Files.writeString(Files.createDirectories(OUTPUT).resolve(name + ".log"), "");
    }
}
