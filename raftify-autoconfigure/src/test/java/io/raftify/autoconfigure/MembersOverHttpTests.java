package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** An operator adds and removes members through the actuator of any member. */
@Tag("extended")
class MembersOverHttpTests {

    private static final String UNRESTRICTED = "management.endpoint.raft.access=unrestricted";

    private final HttpClient http = HttpClient.newHttpClient();
    private final int first = FreePorts.one();
    private final int second = FreePorts.one();

    private final List<AuditEvent> audited = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    @Tag("slow")
    @Test
    void anApplicationJoinsARunningClusterAndLeavesIt() throws Exception {
        try (ConfigurableApplicationContext n1 =
                start("n1", "raftify.cluster.peers.n1=127.0.0.1:" + first, UNRESTRICTED)) {
            n1.getBean(Names.class).add("before");
            // It is not ready before it belongs, and its start waits for that.
            CompletableFuture<ConfigurableApplicationContext> starting = CompletableFuture.supplyAsync(() -> start(
                    "n2",
                    "raftify.cluster.peers.n1=127.0.0.1:" + first,
                    "raftify.cluster.peers.n2=127.0.0.1:" + second));

            HttpResponse<String> added = post(n1, "add", "{'nodeId':'n2','address':'127.0.0.1:" + second + "'}");

            assertThat(added.statusCode()).as(added.body()).isEqualTo(200);
            try (ConfigurableApplicationContext n2 = starting.get(60, TimeUnit.SECONDS)) {
                assertThat(n2.getBean(Names.class).all()).containsExactly("before");
                assertThat(get(n2, "log"))
                        .contains("\"proposer\":\"n1\"", "\"call\":\"names.add(String)\"")
                        .doesNotContain("before");
                assertThat(post(n1, "transfer", "{'nodeId':'n2'}").statusCode()).isEqualTo(200);
                assertThat(n2.getBean(RaftNode.class).status().leading()).isTrue();

                HttpResponse<String> removed = post(n1, "remove", "{'nodeId':'n2'}");

                assertThat(removed.statusCode()).as(removed.body()).isEqualTo(200);
            }
            n1.getBean(Names.class).add("after");
            assertThat(n1.getBean(Names.class).all()).containsExactly("before", "after");
            assertThat(audited)
                    .extracting(event -> event.getPrincipal() + " " + event.getType())
                    .containsExactly(
                            "anonymous RAFT_OPERATION", "anonymous RAFT_OPERATION", "anonymous RAFT_OPERATION");
        }
    }

    @Test
    void whatIsWrongIsSaidAndWithoutLeaveNothingIsDone() throws Exception {
        try (ConfigurableApplicationContext n1 =
                start("n1", "raftify.cluster.peers.n1=127.0.0.1:" + first, UNRESTRICTED)) {
            assertThat(post(n1, "add", "{'nodeId':'n2'}").statusCode()).isEqualTo(400);
            assertThat(post(n1, "add", "{'nodeId':'n2','address':'here'}").statusCode())
                    .isEqualTo(400);
            HttpResponse<String> last = post(n1, "remove", "{'nodeId':'n1'}");
            assertThat(last.statusCode()).isEqualTo(409);
            assertThat(last.body()).contains("the only voter");
        }
        try (ConfigurableApplicationContext n1 = start("n1", "raftify.cluster.peers.n1=127.0.0.1:" + first)) {
            assertThat(post(n1, "snapshot", "{}").statusCode()).isIn(404, 405);
        }
    }

    private ConfigurableApplicationContext start(String nodeId, String... more) {
        List<String> properties = new ArrayList<>(List.of(
                "server.port=0",
                "raftify.node-id=" + nodeId,
                "raftify.data-dir=" + directory.resolve(nodeId),
                "raftify.cluster.name=orders",
                "spring.grpc.server.port=0",
                "management.endpoints.web.exposure.include=raft"));
        properties.addAll(List.of(more));
        return new SpringApplicationBuilder(Application.class)
                .listeners((ApplicationListener<AuditApplicationEvent>) event -> audited.add(event.getAuditEvent()))
                .registerShutdownHook(false)
                .run(properties.stream().map(each -> "--" + each).toArray(String[]::new));
    }

    private String get(ConfigurableApplicationContext context, String view) throws Exception {
        String port = context.getEnvironment().getProperty("local.server.port");
        URI uri = URI.create("http://localhost:" + port + "/actuator/raft/" + view);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private HttpResponse<String> post(ConfigurableApplicationContext context, String action, String body)
            throws Exception {
        String port = context.getEnvironment().getProperty("local.server.port");
        return http.send(
                HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/actuator/raft/" + action))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    static class Names {

        @ReplicatedState
        private final List<String> names = new ArrayList<>();

        @ReplicatedCommand("names.add")
        public void add(String name) {
            names.add(name);
        }

        @ReplicatedQuery
        public List<String> all() {
            return List.copyOf(names);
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
