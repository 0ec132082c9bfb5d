package io.raftify.cli;

import static io.raftify.cli.DataDirectories.migrateCluster;
import static io.raftify.cli.DataDirectories.unpack;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sample application of preview 1, with its own data, on the current starter. */
@Tag("slow")
class LegacySampleTests {

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    @Test
    void unchangedSourcesCompileAndServeEverySale() throws Exception {
        Path classes = compile(unpack("sample-sources", directory.resolve("application")));
        Path old = unpack("sample", directory.resolve("old"));
        Path data = migrateCluster(old, directory.resolve("new"));

        try (URLClassLoader loader = new URLClassLoader(
                        new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
                LocalCluster cluster = new LocalCluster(
                        loader.loadClass("io.raftify.sample.SampleApplication"),
                        data,
                        FreePorts.find(3),
                        "--raftify.format.max-level=4")) {
            for (String id : LocalCluster.IDS) {
                for (int show = 1; show <= 2; show++) {
                    assertThat(send(request(cluster, id, "/shows/" + show)).body())
                            .contains("order-11" + (show + 1))
                            .isEqualTo(Files.readString(old.resolve("show-" + show + ".json")));
                }
            }
            assertThat(sell(cluster, "n1", "/shows/2/seats/1").statusCode()).isEqualTo(409);
            assertThat(sell(cluster, "n2", "/shows/1/seats/10").body()).contains("\"ticket\":121");
        }
    }

    private static Path compile(Path sources) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-parameters", "-proc:none", "-encoding", "UTF-8", "-cp", System.getProperty("java.class.path")));
        try (Stream<Path> files = Files.walk(sources)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return sources;
    }

    private HttpResponse<String> sell(LocalCluster cluster, String id, String seat) throws Exception {
        return send(request(cluster, id, seat)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"orderId\":\"new\",\"buyer\":\"new\"}")));
    }

    private static HttpRequest.Builder request(LocalCluster cluster, String id, String path) {
        String port = cluster.member(id).getEnvironment().getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofMinutes(2));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
