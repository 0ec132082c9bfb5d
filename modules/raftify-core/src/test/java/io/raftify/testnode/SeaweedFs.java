package io.raftify.testnode;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An S3 server on loopback with one bucket. Skips the test unless {@code weed} is on the PATH or named by {@code -Draftify.test.weed}. */
public final class SeaweedFs implements AutoCloseable {

    public static final String BUCKET = "backups";
    public static final String REGION = "us-east-1";
    public static final String ACCESS_KEY = "test-access";
    public static final String SECRET_KEY = "test-secret";

    /** System properties with which the AWS SDK looks nowhere else for credentials. */
    public static final Map<String, String> CREDENTIALS =
            Map.of("aws.accessKeyId", ACCESS_KEY, "aws.secretAccessKey", SECRET_KEY, "aws.disableEc2Metadata", "true");

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ChildProcess process;
    private final int s3Port;

    /** Starts the server, with its data and its log in the directory. */
    public SeaweedFs(Path directory) throws IOException {
        String program = find();
        Files.createDirectories(directory);
        Path identities = Files.writeString(directory.resolve("s3.json"), """
                {"identities": [{"name": "test", "credentials": [{"accessKey": "%s", "secretKey": "%s"}],
                  "actions": ["Admin", "Read", "Write", "List"]}]}
                """.formatted(ACCESS_KEY, SECRET_KEY));
        List<String> command = new ArrayList<>(List.of(
                program,
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.electionTimeout=1s",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer",
                "-s3",
                "-s3.config=" + identities,
                "-s3.port.iceberg=0"));
        List<Integer> ports = FreePorts.find(8);
        Iterator<Integer> next = ports.iterator();
        for (String server : List.of("s3", "filer", "master", "volume")) {
            command.add("-" + server + ".port=" + next.next());
            command.add("-" + server + ".port.grpc=" + next.next());
        }
        this.s3Port = ports.get(0);
        this.process = new ChildProcess(directory.resolve("weed.log"), TIMEOUT)
                .start(new ProcessBuilder(command).directory(directory.toFile()));
        Runtime.getRuntime().addShutdownHook(new Thread(process::kill));
        try {
            // The filer needs no signature, and a stored file shows that the volume server is ready too.
            String probe = "http://127.0.0.1:" + ports.get(2) + "/buckets/" + BUCKET + "/probe";
            awaitStatus(
                    HttpRequest.newBuilder(URI.create(probe))
                            .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[1 << 16])),
                    201);
            awaitStatus(HttpRequest.newBuilder(URI.create(endpoint() + "/" + BUCKET)), 403);
        } catch (RuntimeException notStarted) {
            close();
            throw notStarted;
        }
    }

    private static String find() {
        return Stream.concat(
                        Stream.ofNullable(System.getProperty("raftify.test.weed"))
                                .map(File::new),
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                                .map(directory -> new File(directory, "weed")))
                .filter(file -> file.isFile() && file.canExecute())
                .map(File::getAbsolutePath)
                .findFirst()
                .orElseGet(() -> abort("SeaweedFS is not installed"));
    }

    private void awaitStatus(HttpRequest.Builder request, int status) {
        await().atMost(TIMEOUT)
                .failFast("SeaweedFS has ended", () -> !process.isAlive())
                .ignoreExceptions()
                .until(() -> http.send(
                                        request.timeout(Duration.ofSeconds(20)).build(),
                                        HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == status);
    }

    public String endpoint() {
        return "http://127.0.0.1:" + s3Port;
    }

    /** The properties of a member that backs up under the prefix. It also needs {@link #CREDENTIALS}. */
    public List<String> properties(String prefix) {
        return List.of(
                "raftify.backup.location=s3://" + BUCKET + "/" + prefix,
                "raftify.backup.s3.endpoint=" + endpoint(),
                "raftify.backup.s3.region=" + REGION,
                "raftify.backup.s3.path-style=true");
    }

    @Override
    public void close() {
        process.close();
    }
}
