package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.replication.EventDelivery;
import io.raftify.replication.StateWatch;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

@Tag("slow")
class GracefulShutdownTests {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration TTL = Duration.ofSeconds(3);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, Callable<Object>> handlers = new LinkedHashMap<>();

    @ImportAutoConfiguration(TomcatServletWebServerAutoConfiguration.class)
    static class Web {}

    @ImportAutoConfiguration({TomcatServletWebServerAutoConfiguration.class, LifecycleAutoConfiguration.class})
    static class WebWithDrainTime {}

    @SuppressWarnings("serial")
    private final class Handlers extends HttpServlet {

        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
            Object answer;
            try {
                answer = handlers.get(request.getRequestURI()).call();
            } catch (ExecutionException failure) {
                answer = failure.getCause();
            } catch (Exception failure) {
                answer = failure;
            }
            response.getWriter().print(answer);
            // The drain ends when the servlet returns, so a response that is still buffered can be lost.
            response.getWriter().close();
        }
    }

    @Test
    void waitersFailDuringTheDrainAndHoldersKeepTheirLeases() throws Exception {
        try (ConfigurableApplicationContext context = start(Web.class)) {
            RaftLocks locks = context.getBean(RaftLocks.class);
            RaftLockRegistry registry = context.getBean(RaftLockRegistry.class);
            StateWatch watch = context.getBean(StateWatch.class);
            CountDownLatch inFlight = new CountDownLatch(5);
            CountDownLatch draining = new CountDownLatch(1);
            CountDownLatch finish = new CountDownLatch(1);
            Lease held = locks.acquire("held", TTL, MINUTE).orElseThrow();
            Callable<Object> acquire = () -> locks.acquire("held", MINUTE, HOUR);
            Callable<Object> until =
                    () -> watch.until(() -> 1, value -> false, HOUR).get();
            handlers.put("/acquire", acquire);
            handlers.put("/until", until);
            handlers.put("/lock", () -> {
                registry.obtain("held").lock();
                return "locked";
            });
            handlers.put("/late-acquire", after(inFlight, draining, acquire));
            handlers.put("/late-until", after(inFlight, draining, until));
            handlers.put(
                    "/late-satisfied",
                    after(
                            inFlight,
                            draining,
                            () -> watch.until(() -> 1, value -> true, HOUR).get()));
            handlers.put("/late-free", after(inFlight, draining, () -> {
                try (Lease lease = locks.acquire("free", MINUTE, HOUR).orElseThrow()) {
                    return lease.valid();
                }
            }));
            handlers.put("/holder", after(inFlight, finish, held::valid));
            Map<String, CompletableFuture<String>> answers = new LinkedHashMap<>();
            handlers.keySet().forEach(path -> answers.put(path, get(context, path)));
            assertThat(inFlight.await(1, TimeUnit.MINUTES)).isTrue();
            await().atMost(MINUTE)
                    .until(() -> context.getBean(LockTable.class).tickets().size() == 3
                            && context.getBean(EventDelivery.class).waiters() == 1);

            CompletableFuture<Void> closed =
                    CompletableFuture.runAsync(context::close, task -> new Thread(task).start());

            assertStopped(answers, "/acquire", "/lock", "/until");
            draining.countDown();
            assertStopped(answers, "/late-acquire", "/late-until");
            assertThat(answers.get("/late-satisfied")).succeedsWithin(MINUTE).isEqualTo("1");
            assertThat(answers.get("/late-free")).succeedsWithin(MINUTE).isEqualTo("true");
            await().during(TTL).atMost(MINUTE).until(held::valid);
            finish.countDown();
            assertThat(answers.get("/holder")).succeedsWithin(MINUTE).isEqualTo("true");
            assertThat(closed).succeedsWithin(MINUTE);
        }
    }

    @Test
    void waitersUsePartOfTheDrain() throws Exception {
        assertServedAfter(Duration.ofSeconds(3));
    }

    /** One request holds a lock until the shutdown has lasted for the given time, and two others wait for that. */
    private void assertServedAfter(Duration hold) throws Exception {
        try (ConfigurableApplicationContext context = start(WebWithDrainTime.class)) {
            RaftLocks locks = context.getBean(RaftLocks.class);
            StateWatch watch = context.getBean(StateWatch.class);
            LockTable table = context.getBean(LockTable.class);
            Lease held = locks.acquire("report", MINUTE, MINUTE).orElseThrow();
            handlers.put("/acquire", () -> {
                try (Lease lease = locks.acquire("report", MINUTE, HOUR).orElseThrow()) {
                    return lease.valid();
                }
            });
            handlers.put(
                    "/until",
                    () -> watch.until(() -> table.holders().isEmpty(), free -> free, HOUR)
                            .get());
            List<CompletableFuture<String>> answers = List.of(get(context, "/acquire"), get(context, "/until"));
            await().atMost(MINUTE)
                    .until(() -> table.tickets().size() == 2
                            && context.getBean(EventDelivery.class).waiters() == 1);

            CompletableFuture<Void> closed =
                    CompletableFuture.runAsync(context::close, task -> new Thread(task).start());
            await().during(hold)
                    .atMost(hold.multipliedBy(2))
                    .until(() -> answers.stream().noneMatch(CompletableFuture::isDone));
            held.close();

            assertThat(answers)
                    .allSatisfy(
                            answer -> assertThat(answer).succeedsWithin(MINUTE).isEqualTo("true"));
            assertThat(closed).succeedsWithin(MINUTE);
        }
    }

    private static void assertStopped(Map<String, CompletableFuture<String>> answers, String... paths) {
        for (String path : paths) {
            assertThat(answers.get(path))
                    .as(path)
                    .succeedsWithin(Duration.ofSeconds(20))
                    .asString()
                    .contains("NodeStoppedException");
        }
    }

    private static Callable<Object> after(CountDownLatch arrived, CountDownLatch signal, Callable<Object> handler) {
        return () -> {
            arrived.countDown();
            signal.await();
            return handler.call();
        };
    }

    private ConfigurableApplicationContext start(Class<?> web, String... arguments) {
        SpringApplication application = new SpringApplication(TestApplication.class, web);
        application.setWebApplicationType(WebApplicationType.SERVLET);
        application.addInitializers((GenericApplicationContext context) -> context.registerBean(
                ServletRegistrationBean.class, () -> new ServletRegistrationBean<>(new Handlers(), "/*")));
        List<String> common = List.of(
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--raftify.node-id=n1",
                "--raftify.storage.type=memory",
                "--raftify.proposal.timeout=30s",
                "--raftify.coordination.lock-registry.enabled=true",
                "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one());
        return application.run(
                Stream.concat(common.stream(), Stream.of(arguments)).toArray(String[]::new));
    }

    private CompletableFuture<String> get(ConfigurableApplicationContext context, String path) {
        String port = context.getEnvironment().getRequiredProperty("local.server.port");
        return http.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
    }
}
