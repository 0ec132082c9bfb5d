package io.raftify.devtools;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.Processes;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/**
 * With spring-boot-devtools the application's classes are loaded anew at each change, and its context is made anew in the same
 * process, so that the member must have let go of its port and its directory by then.
 */
@Tag("slow")
class DevToolsRestartTests {

    @TempDir
    Path directory;

    @Test
    void theMemberComesBackWithItsStateInTheSameProcessAndLeavesNothingBehind() throws Exception {
        Process application = run(Files.createDirectory(directory.resolve("settings")), "");
        Path output = directory.resolve("output");

        assertThat(output).content().contains("start 1: counted 1", "start 2: counted 2", "start 3: counted 3");
        assertThat(directory.resolve("raftify-data/n1/member.id")).exists();
        List<String> threads = Pattern.compile("threads of the library: (\\d+)")
                .matcher(Files.readString(output))
                .results()
                .map(result -> result.group(1))
                .toList();
        assertThat(threads).as("after each start").hasSize(3);
        assertThat(Integer.parseInt(threads.get(2))).isLessThanOrEqualTo(Integer.parseInt(threads.get(0)) + 2);
        assertThat(output).content().contains("RestartClassLoader").contains("stopped with 0 threads of the library");
        assertThat(application.exitValue()).isZero();
    }

    /** As in an image built by Jib, which has unpacked classes and may include DevTools. */
    @Test
    void unconfiguredApplicationOutsideItsProjectFails() throws Exception {
        Path classes = directory.resolve("app/classes");
        FileSystemUtils.copyRecursively(
                Path.of("target/test-classes/io/raftify/devtools"), classes.resolve("io/raftify/devtools"));

        run(classes, "restart.exclude.project=/target/test-classes/\n");

        assertFailedUnconfigured();
    }

    @Test
    void unconfiguredApplicationOnACloudPlatformFails() throws Exception {
        Path settings = Files.createDirectory(directory.resolve("settings"));

        run(settings, "", "--spring.main.cloud-platform=kubernetes");

        assertFailedUnconfigured();
    }

    private void assertFailedUnconfigured() {
        assertThat(directory.resolve("output"))
                .content()
                .contains("'raftify.node-id' is not set", "raftify.standalone=true");
        assertThat(directory.resolve("raftify-data")).doesNotExist();
    }

    /** Runs the application without a configured member, with one more directory at the start of its class path. */
    private Process run(Path first, String moreSettings, String... moreArguments) throws Exception {
        Path devtools =
                Path.of("target", "devtools", "spring-boot-devtools.jar").toAbsolutePath();
        assertThat(devtools).exists();
        // The library is a jar in an application, and no part of what is loaded anew.
        Files.writeString(
                Files.createDirectory(first.resolve("META-INF")).resolve("spring-devtools.properties"),
                "restart.exclude.library=/raftify-[a-z]+/target/classes/\n"
                        + "restart.exclude.fixtures=/raftify-(core|jraft)/target/test-classes/\n" + moreSettings);
        List<String> arguments = new ArrayList<>(List.of(
                "--raftify.proposal.timeout=60s",
                // It restarts when it is told to alone, not when a file changes beside it.
                "--spring.devtools.restart.enabled=false",
                "--spring.main.web-application-type=none"));
        arguments.addAll(List.of(moreArguments));
        Process application = Processes.java(
                        List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError"),
                        String.join(File.pathSeparator, first.toString(), Processes.classPath(), devtools.toString()),
                        DevToolsApplication.class,
                        arguments)
                .directory(directory.toFile())
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            assertThat(application.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            application.destroyForcibly();
        }
        return application;
    }
}
