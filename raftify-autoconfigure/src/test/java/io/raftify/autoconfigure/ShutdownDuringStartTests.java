package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** The waits of a member's start end when its application shuts down. */
@NullMarked
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class ShutdownDuringStartTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @EnableAutoConfiguration
    static class Application {
        public static void main(String[] arguments) {
            SpringApplication.run(Application.class, arguments);
        }
    }

    @Test
    void signalEndsTheWaitOfARestoreForOtherMembers() throws Exception {
        String output = terminateAt("waits for n2", absentPeer(), "--raftify.backup.restore=a.zip");

        assertThat(output).contains("shutting down");
        assertThat(directory.resolve("n1")).doesNotExist();
    }

    @Test
    void signalEndsADownloadThatHangs() throws Exception {
        Path pipe = Files.createDirectory(directory.resolve("backups")).resolve("a.zip");
        Processes.run(new ProcessBuilder("mkfifo", pipe.toString()), PATIENCE).successfully();

        assertThat(terminateAt("since no member has data", "--raftify.backup.restore=a.zip"))
                .contains("shutting down");
    }

    @Test
    void signalEndsTheWaitForReadiness() throws Exception {
        assertThat(terminateAt("Waiting for member n1", absentPeer()))
                .contains("shutting down")
                .doesNotContain("goes on starting");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void closingTheContextEndsTheWaitOfARestore(CapturedOutput output) {
        CompletableFuture<ConfigurableApplicationContext> context = new CompletableFuture<>();
        FutureTask<?> start = new FutureTask<>(() -> new SpringApplicationBuilder(Application.class)
                .registerShutdownHook(false)
                .initializers(context::complete)
                .run(arguments(absentPeer(), "--raftify.backup.restore=a.zip").toArray(String[]::new)));
        new Thread(start).start();
        await().atMost(PATIENCE).until(() -> output.getAll().contains("waits for n2"));

        new Thread(context.join()::close).start();

        assertThatThrownBy(() -> start.get(30, TimeUnit.SECONDS)).hasStackTraceContaining("shutting down");
    }

    @Test
    void anEarlierInterruptOnlySkipsTheWaitForReadiness() {
        assertStartsWhileInterrupted(arguments(absentPeer(), "--raftify.storage.type=memory"));
    }

    @Test
    void anEarlierInterruptOnlySkipsTheWaitOfAClient() {
        assertStartsWhileInterrupted(arguments("--raftify.client.members=127.0.0.1:" + FreePorts.one()));
    }

    @Test
    void anEarlierInterruptDoesNotStopAnOnlyMember() {
        assertStartsWhileInterrupted(arguments("--raftify.storage.type=memory"));
    }

    private static void assertStartsWhileInterrupted(List<String> arguments) {
        SmartInitializingSingleton interrupting = () -> Thread.currentThread().interrupt();
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .registerShutdownHook(false)
                .initializers((GenericApplicationContext starting) ->
                        starting.registerBean(SmartInitializingSingleton.class, () -> interrupting))
                .run(arguments.toArray(String[]::new))) {
            assertThat(Thread.interrupted()).isTrue();
            assertThat(context.isRunning()).isTrue();
        } finally {
            Thread.interrupted();
        }
    }

    /** Sends SIGTERM once the application has logged a text, and returns all of its output. */
    private String terminateAt(String text, String... settings) throws Exception {
        Path log = directory.resolve("log");
        ProcessBuilder java = Processes.java(QuickStart.options(), Application.class, arguments(settings));
        try (ChildProcess process = new ChildProcess(log, PATIENCE).start(java)) {
            await().atMost(PATIENCE)
                    .until(() -> !process.isAlive() || Files.readString(log).contains(text));
            assertThat(Files.readString(log)).contains(text);
            process.terminate();
            assertThat(process.exitsWithin(Duration.ofSeconds(30)))
                    .as("has exited")
                    .isTrue();
            return Files.readString(log);
        }
    }

    private static String absentPeer() {
        return "--raftify.cluster.peers.n2=127.0.0.1:" + FreePorts.one();
    }

    private List<String> arguments(String... settings) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.main.web-application-type=none",
                "--spring.grpc.server.enabled=false",
                "--logging.level.io.raftify=info",
                "--raftify.node-id=n1",
                "--raftify.data-dir=" + directory.resolve("n1"),
                "--raftify.backup.location=" + directory.resolve("backups").toUri(),
                "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one()));
        arguments.addAll(List.of(settings));
        return arguments;
    }
}
