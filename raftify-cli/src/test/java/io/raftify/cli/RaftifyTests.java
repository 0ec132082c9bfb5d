package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.testing.Processes;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine;

/** An operator at the command line of a cluster of real applications. */
@Tag("extended")
class RaftifyTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final String first = "127.0.0.1:" + FreePorts.one();
    private final String second = "127.0.0.1:" + FreePorts.one();
    private final int service = FreePorts.one();

    @TempDir
    Path directory;

    private ConfigurableApplicationContext n1;

    @BeforeEach
    void startTheFirst() {
        n1 = start(
                "n1",
                "--raftify.cluster.peers.n1=" + first,
                "--raftify.service.enabled=true",
                "--spring.grpc.server.address=127.0.0.1",
                "--spring.grpc.server.port=" + service);
    }

    @AfterEach
    void stopTheFirst() {
        n1.close();
    }

    private ConfigurableApplicationContext start(String nodeId, String... peers) {
        SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class)
                .registerShutdownHook(false)
                .properties(
                        "server.port=0",
                        "raftify.node-id=" + nodeId,
                        "raftify.data-dir=" + directory.resolve(nodeId),
                        "management.endpoints.web.exposure.include=raft,raftbackup",
                        "management.endpoint.raft.access=unrestricted",
                        "management.endpoint.raftbackup.access=read-only");
        return application.run(peers);
    }

    private record Ran(int exitCode, String out, String err) {}

    private Ran run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Raftify.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        String[] all = new String[arguments.length + 2];
        System.arraycopy(arguments, 0, all, 0, arguments.length);
        all[arguments.length] = "--at";
        all[arguments.length + 1] = "http://localhost:" + n1.getEnvironment().getProperty("local.server.port");
        return new Ran(line.execute(all), out.toString(), err.toString());
    }

    @Test
    void aMemberIsAddedLeadsAndIsRemoved() throws Exception {
        CompletableFuture<ConfigurableApplicationContext> starting = CompletableFuture.supplyAsync(
                () -> start("n2", "--raftify.cluster.peers.n1=" + first, "--raftify.cluster.peers.n2=" + second));

        Ran added = run("add", "n2", second, "--learner");

        assertThat(added.exitCode()).as(added.toString()).isZero();
        assertThat(added.out()).containsPattern("n2 +\\S+ +no ");
        try (ConfigurableApplicationContext n2 = starting.get(60, TimeUnit.SECONDS)) {
            assertThat(run("promote", "n2").out()).containsPattern("n2 +\\S+ +yes ");
            var transferred = run("transfer", "n2");
            assertThat(transferred.exitCode()).isZero();
            assertThat(transferred.out()).containsPattern("n2 +leader ");
            assertThat(run("status").out()).contains("leader", "n2, term");
            assertThat(run("remove", "n2").exitCode()).isZero();
            assertThat(n2.isActive()).isTrue();
        }
        assertThat(run("members").out()).contains("n1").doesNotContain("n2");
    }

    @Test
    void cliAndMemberShowTheVersionAndTheCommit() {
        String version = "\\d+\\.\\d+\\.\\d+\\S* \\(commit ([0-9a-f]{40}|unknown)\\)\\R";

        assertThat(run("--version").out()).matches("raftify " + version);
        assertThat(run("status").out()).containsPattern("version +" + version + "\\z");
    }

    /** With an empty data directory, by itself. */
    private ConfigurableApplicationContext join(String nodeId) {
        ConfigurableApplicationContext member = start(
                nodeId,
                "--raftify.cluster.join=true",
                "--raftify.cluster.peers.n1=" + first,
                "--raftify.cluster.peers." + nodeId + "=127.0.0.1:" + FreePorts.one());
        assertThat(run("promote", nodeId).exitCode()).isZero();
        return member;
    }

    @Tag("slow")
    @Test
    void whenTheMajorityIsLostForGoodTheMemberThatIsLeftBeginsANewCluster() throws Exception {
        List<ConfigurableApplicationContext> lost = List.of(join("n2"), join("n3"));
        n1.getBean(Names.class).add("before");
        lost.forEach(ConfigurableApplicationContext::close);

        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(run("recover", "--keep", "n1").exitCode()).isZero());

        assertThat(n1.getBean(Names.class).add("after")).isEqualTo(2);
        FileSystemUtils.deleteRecursively(directory.resolve("n2"));
        try (ConfigurableApplicationContext n2 = join("n2")) {
            assertThat(n2.getBean(Names.class).add("with another")).isEqualTo(3);
        }
    }

    @Tag("slow")
    @Test
    void whenAllIsLostANewClusterBeginsWithTheBackup() throws Exception {
        n1.getBean(Names.class).add("before");
        Path backup = directory.resolve("names.zip");
        assertThat(run("backup", backup.toString()).exitCode()).isZero();
        n1.close();
        Path data = directory.resolve("n1");
        FileSystemUtils.deleteRecursively(data);
        Files.createDirectory(data);
        ProcessBuilder unpack = new ProcessBuilder(Processes.jdkTool("jar"), "-xf", backup.toString());
        Processes.run(unpack.directory(data.toFile()), Duration.ofMinutes(2)).successfully();

        startTheFirst();
        assertThat(run("recover", "--keep", "n1", "--resume").exitCode()).isZero();

        assertThat(n1.getBean(RaftNode.class).isPaused()).isFalse();
        assertThat(n1.getBean(Names.class).add("after")).isEqualTo(2);
    }

    @Test
    void theLogIsShownWithoutArguments() {
        n1.getBean(Names.class).add("secret");

        assertThat(run("log").out()).contains("names.add(String)").doesNotContain("secret");
        assertThat(run("log", "--json").out()).contains("\"proposer\" : \"n1\"");
        assertThat(run("snapshot").out()).startsWith("A snapshot covers all entries up to ");
    }

    @Test
    void aCommandIsCalledOnce() {
        String at = "--service=http://127.0.0.1:" + service;

        assertThat(run("call", "names.add", "[\"ann\"]", "--key=1", at).out()).isEqualToIgnoringNewLines("1");
        assertThat(run("call", "names.add", "[\"ann\"]", "--key=1", at).out()).isEqualToIgnoringNewLines("1");
        assertThat(run("call", "names.add", "[\"ann\"]", at).out()).isEqualToIgnoringNewLines("2");
        assertThat(run("call", "names.remove", at)).satisfies(refused -> {
            assertThat(refused.exitCode()).isEqualTo(Failure.REFUSED);
            assertThat(refused.err()).contains("no command 'names.remove'");
        });
    }

    @Test
    void aDataDirectoryIsReadBesideItsMemberAndWithoutIt() throws Exception {
        String data = directory.resolve("n1").toString();
        n1.getBean(Names.class).add("secret");
        run("snapshot");

        assertThat(run("describe", "log", data).out())
                .contains("members: n1", "names.add")
                .doesNotContain("secret");
        assertThat(run("describe", "metadata", data).out()).contains("n1 of cluster ", "voted for n1");
        assertThat(run("describe", "snapshot", data, "--json").out()).contains("\"voters\" : [ \"n1\" ]");
        assertThat(run("verify", data).exitCode()).isZero();
        assertThat(n1.getBean(Names.class).add("another")).isEqualTo(2);

        n1.close();
        Path log = directory.resolve("n1/log/0000000000000001.log");
        Files.write(log, Arrays.copyOf(Files.readAllBytes(log), 500));
        assertThat(run("verify", data)).satisfies(damaged -> {
            assertThat(damaged.exitCode()).isEqualTo(Failure.REFUSED);
            assertThat(damaged.out()).contains("The log in " + data, "is damaged", "empty data directory");
        });
        assertThat(run("verify", directory.toString()).exitCode()).isEqualTo(Failure.NO_ANSWER);
    }

    @Test
    void anOperationThatChangesNothingSaysSo() {
        n1.getBean(Names.class).add("ann");

        assertThat(run("promote", "n1").out()).contains("Nothing changed").containsPattern("n1 +leader");
        assertThat(run("repair").toString()).contains("exitCode=0", "nothing left to repair");
    }

    @Test
    void theExitCodeSaysWhyItWasNotDone() {
        assertThat(run("leave")).satisfies(refused -> {
            assertThat(refused.exitCode()).isEqualTo(Failure.REFUSED);
            assertThat(refused.err()).contains("n1 is the only voter");
        });
        assertThat(run("add", "n2").exitCode()).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(run("add", "n2", "nowhere").exitCode()).isEqualTo(Failure.REFUSED);
        n1.close();
        assertThat(run("status").exitCode()).isEqualTo(Failure.NO_ANSWER);
    }

    static class Names {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("names.add")
        public int add(String name) {
            count++;
            return count;
        }
    }

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Names names() {
            return new Names();
        }
    }
}
