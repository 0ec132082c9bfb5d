package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.RaftClient;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.CallResponse;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.member.FreePorts;
import io.raftify.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Programs in several languages, as docs/remote-clients.md shows them, with a cluster whose members fail. */
@Tag("slow")
class OtherProgramsTests {

    private static final Path PAGE = Path.of("../docs/remote-clients.md");
    private static final Path PROTO = Path.of("../modules/raftify-client/src/main/proto/raftify/v1/raft_service.proto");

    private final List<Integer> ports = FreePorts.find(3);

    @TempDir
    Path directory;

    private Members members;

    @BeforeEach
    void start() {
        members = new Members(
                3,
                directory.resolve("data"),
                Application.class,
                "raftify.service.enabled=true",
                "spring.grpc.server.address=127.0.0.1");
        for (int i = 0; i < 3; i++) {
            members.with("n" + (i + 1), List.of("spring.grpc.server.port=" + ports.get(i)));
        }
        members.start();
    }

    @AfterEach
    void stop() {
        members.close();
    }

    private RaftClient client(int... indexes) {
        List<String> addresses = Arrays.stream(indexes)
                .mapToObj(index -> "127.0.0.1:" + ports.get(index))
                .toList();
        return new RaftClient(addresses, InsecureChannelCredentials.create(), Duration.ofMinutes(2));
    }

    @Test
    void aKeyIsKnownToEveryMemberAndOutlivesTheOneThatWasAsked() {
        try (RaftClient first = client(0);
                RaftClient last = client(2);
                RaftClient all = client(0, 1, 2)) {
            assertThat(first.call("inventory.add", "[\"pen\", 1]", "order 1")).isEqualTo("1");
            assertThat(last.call("inventory.add", "[\"pen\", 1]", "order 1")).isEqualTo("1");

            members.stop("n1");

            assertThat(all.call("inventory.add", "[\"pen\", 1]", "order 1")).isEqualTo("1");
            assertThat(all.call("inventory.add", "[\"pen\", 1]", "order 2")).isEqualTo("2");
        }
    }

    @Test
    void withoutAMajoritySurelyNothingIsDone() {
        members.stop("n1");
        members.stop("n2");
        await().atMost(Duration.ofMinutes(1)).until(() -> members.status("n3").leaderId() == null);
        ManagedChannel channel = Grpc.newChannelBuilder(
                        "127.0.0.1:" + ports.get(2), InsecureChannelCredentials.create())
                .build();
        try {
            assertThatExceptionOfType(StatusRuntimeException.class)
                    .isThrownBy(() -> RaftServiceGrpc.newBlockingStub(channel)
                            .call(CallRequest.newBuilder()
                                    .setName("inventory.add")
                                    .setArguments("[\"pen\", 1]")
                                    .build()))
                    .returns(Status.Code.ABORTED, failed -> failed.getStatus().getCode());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void theJavaProgramOfThePageWorks() throws Exception {
        Map<Boolean, String> lines = snippet("java")
                .lines()
                .collect(Collectors.partitioningBy(line -> line.startsWith("import "), Collectors.joining("\n")));
        write(
                "Program.java",
                lines.get(true) + "\nclass Program { public static void main(String[] none) {\n" + lines.get(false)
                        + "\n}}");

        assertPrintsFive(Processes.jdkTool("java"), "-cp", Processes.classPath(), "Program.java");
    }

    @Test
    void thePythonProgramOfThePageWorks() throws Exception {
        String python = pythonWithProtoc();
        assumeTrue(python != null, "needs current versions of the Python packages grpcio and grpcio-tools");
        write("raftify.json", snippet("json"));
        write("program.py", snippet("python"));
        run(
                python,
                "-m",
                "grpc_tools.protoc",
                "-I.",
                "--python_out=.",
                "--grpc_python_out=.",
                "raftify/v1/raft_service.proto");

        assertPrintsFive(python, "program.py");
        assertRetriesAnUnansweredCall(python, "program.py");
        assertPythonKeepsItsRetries(python);
    }

    /** With round robin, one failing member of three gets every third attempt. The successes must return the tokens that it takes. */
    private void assertPythonKeepsItsRetries(String python) throws Exception {
        write("raftify.json", snippet("json").replace("0.2s", "0.01s"));
        write("many.py", snippet("python") + """
                    for _ in range(400):
                        ask(beans.Call, CallRequest(name="inventory.add"))
                """);
        AtomicInteger attempts = new AtomicInteger();
        Server server = Grpc.newServerBuilderForPort(ports.get(0), InsecureServerCredentials.create())
                .addService(new RaftServiceGrpc.RaftServiceImplBase() {
                    @Override
                    public void call(CallRequest request, StreamObserver<CallResponse> caller) {
                        if (attempts.incrementAndGet() % 3 == 0) {
                            caller.onError(Status.UNAVAILABLE.asRuntimeException());
                        } else {
                            query(request, caller);
                        }
                    }

                    @Override
                    public void query(CallRequest request, StreamObserver<CallResponse> caller) {
                        caller.onNext(CallResponse.newBuilder().setResult("7").build());
                        caller.onCompleted();
                    }
                })
                .build()
                .start();
        try {
            assertThat(run(python, "many.py")).isEqualTo("7");
            assertThat(attempts).hasValueGreaterThanOrEqualTo(600);
        } finally {
            server.shutdownNow();
        }
    }

    /** A machine may have several. The option fails with a protoc that is too old for optional fields, such as Debian 12's. */
    private String pythonWithProtoc() throws Exception {
        for (String directory : System.getenv("PATH").split(File.pathSeparator, -1)) {
            String python = Path.of(directory, "python3").toString();
            if (runs(python, "-m", "grpc_tools.protoc", "--experimental_allow_proto3_optional", "--version")) {
                return python;
            }
        }
        return null;
    }

    @Test
    void theNodeProgramOfThePageWorks() throws Exception {
        assumeTrue(
                runs("npm", "install", "--no-audit", "--no-fund", "@grpc/grpc-js", "@grpc/proto-loader"),
                "needs node, npm, and its packages @grpc/grpc-js and @grpc/proto-loader");
        write("raftify.json", snippet("json"));
        write("program.js", snippet("javascript"));

        write(
                "large.js",
                snippet("javascript")
                        .replaceAll("(?m)^  await ask.*$", "")
                        .replace("inventory.available", "inventory.next")
                        .replace("[\"pen\"]", "[\"9007199254740992\"]"));

        assertThat(run("node", "large.js")).isEqualTo("9007199254740993");
        assertPrintsFive("node", "program.js");
        assertRetriesAnUnansweredCall("node", "program.js");
    }

    /** Also when a member is gone, which the program does not know. */
    private void assertPrintsFive(String... command) throws Exception {
        assertThat(run(command)).isEqualTo("5");
        members.stop("n1");
        assertThat(run(command)).isEqualTo("10");
    }

    /** Replaces the members with a server that keeps its connection open but never answers the first call. */
    private void assertRetriesAnUnansweredCall(String... command) throws Exception {
        members.stop("n2");
        members.stop("n3");
        List<String> keys = new CopyOnWriteArrayList<>();
        Server server = Grpc.newServerBuilderForPort(ports.get(0), InsecureServerCredentials.create())
                .addService(new RaftServiceGrpc.RaftServiceImplBase() {
                    @Override
                    public void call(CallRequest request, StreamObserver<CallResponse> caller) {
                        keys.add(request.getKey());
                        if (keys.size() > 1) {
                            query(request, caller);
                        }
                    }

                    @Override
                    public void query(CallRequest request, StreamObserver<CallResponse> caller) {
                        caller.onNext(CallResponse.newBuilder().setResult("7").build());
                        caller.onCompleted();
                    }
                })
                .build()
                .start();
        try {
            assertThat(run(command)).isEqualTo("7");
            assertThat(keys).hasSizeGreaterThan(1).containsOnly(keys.get(0));
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }

    private String snippet(String language) throws IOException {
        Matcher found =
                Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(PAGE));
        assertThat(found.find()).as("a program in %s", language).isTrue();
        String snippet = found.group(1);
        for (int i = 0; i < 3; i++) {
            snippet = snippet.replace("127.0.0.1:910" + (i + 1), "127.0.0.1:" + ports.get(i));
        }
        // A busy machine takes longer than a reader's.
        return snippet.replaceAll("\\b10(000)?\\b", "100$1");
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(directory.resolve("raftify/v1"));
        Files.copy(PROTO, directory.resolve("raftify/v1/raft_service.proto"), StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(directory.resolve(name), content);
    }

    /** Ends with what it printed. */
    private String run(String... command) throws Exception {
        Path printed = directory.resolve("printed");
        Path complaints = directory.resolve("complaints");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(printed.toFile())
                .redirectError(complaints.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as(Files.readString(complaints)).isZero();
        return Files.readString(printed).strip();
    }

    private boolean runs(String... command) throws Exception {
        try {
            run(command);
            return true;
        } catch (IOException | AssertionError missing) {
            return false;
        }
    }

    static class Inventory {

        @ReplicatedState
        private final Map<String, Integer> stock = new TreeMap<>();

        @ReplicatedCommand("inventory.add")
        public int add(String sku, int quantity) {
            return stock.merge(sku, quantity, Integer::sum);
        }

        @ReplicatedQuery
        public int available(String sku) {
            return stock.getOrDefault(sku, 0);
        }

        @ReplicatedQuery
        public long next(long id) {
            return id + 1;
        }
    }

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Inventory inventory() {
            return new Inventory();
        }
    }
}
