package io.raftify.service;

import io.grpc.Server;
import io.raftify.check.AdvisoryCheck;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.env.Environment;

/**
 * Warns if other hosts can call the gRPC service without any check. The rules of Spring Security for HTTP do not cover a native gRPC
 * server, and neither does {@code server.address}.
 */
final class OpenServiceWarning implements SmartApplicationListener {

    private static final Logger log = LoggerFactory.getLogger(OpenServiceWarning.class);

    /** Spring gRPC is optional, so its event is recognized by this name. */
    private static final String SERVER_STARTED = "GrpcServerStartedEvent";

    /** The interceptors whose names begin like this observe a call or carry its context, and deny none. */
    private static final List<String> DENY_NOTHING = List.of(
            "brave.",
            "io.grpc.",
            "io.opentelemetry.",
            "io.sentry.",
            "org.springframework.boot.",
            "org.springframework.grpc.server.exception.",
            "org.springframework.grpc.server.security.CoroutineSecurityContextInterceptor",
            "org.springframework.grpc.server.security.SecurityContextServerInterceptor");

    private final ApplicationContext context;
    private final Environment environment;
    private final UnaryRules rules;

    OpenServiceWarning(ApplicationContext context, UnaryRules rules) {
        this.context = context;
        this.environment = context.getEnvironment();
        this.rules = rules;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ContextRefreshedEvent.class || type.getSimpleName().equals(SERVER_STARTED);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        AdvisoryCheck.run("the access to the gRPC service", () -> check(event));
    }

    private void check(ApplicationEvent event) {
        if (event instanceof ContextRefreshedEvent refreshed) {
            if (context.equals(refreshed.getApplicationContext()) && rules.hasGrpcServlet()) {
                checkServlet();
            }
        } else if (new BeanWrapperImpl(event).getPropertyValue("server") instanceof Server server) {
            checkNativeServer(server);
        }
    }

    private void checkNativeServer(Server server) {
        // With secure=false, the server accepts any certificate.
        boolean requiresCertificates = usesTls("spring.grpc.server.ssl.")
                && environment.containsProperty("spring.grpc.server.ssl.bundle")
                && is("spring.grpc.server.ssl.client-auth", "require")
                && environment.getProperty("spring.grpc.server.ssl.secure", Boolean.class, true);
        boolean reachable = server.getListenSockets().stream()
                .anyMatch(socket -> socket instanceof InetSocketAddress inet && !isLoopback(inet.getAddress()));
        if (reachable && !requiresCertificates && !mayDenyCalls()) {
            // In Spring gRPC's own starter for Spring Boot 4.0, an address replaces the port too.
            boolean ownStarter = String.valueOf(SpringBootVersion.getVersion()).startsWith("4.0.");
            warn(
                    "the gRPC server on port " + server.getPort(),
                    ownStarter ? "spring.grpc.server.host=127.0.0.1" : "spring.grpc.server.address=127.0.0.1",
                    "spring.grpc.server.ssl.bundle=<your bundle> and spring.grpc.server.ssl.client-auth=require,"
                            + " and do not set spring.grpc.server.ssl.secure=false");
        }
    }

    private void checkServlet() {
        boolean requiresCertificates = usesTls("server.ssl.") && is("server.ssl.client-auth", "need");
        boolean reachable = !isLoopback(Binder.get(environment)
                .bind("server.address", InetAddress.class)
                .orElse(null));
        boolean filtered = context.containsBean("springSecurityFilterChain");
        if (reachable && !requiresCertificates && !filtered && !mayDenyCalls()) {
            warn(
                    "the web server",
                    "server.address=127.0.0.1",
                    "server.ssl.bundle=<your bundle> and server.ssl.client-auth=need");
        }
    }

    private boolean usesTls(String prefix) {
        return environment.getProperty(prefix + "enabled", Boolean.class, true);
    }

    private boolean is(String property, String value) {
        return environment.getProperty(property, "").strip().equalsIgnoreCase(value);
    }

    private static boolean isLoopback(@Nullable InetAddress address) {
        return address != null && address.isLoopbackAddress();
    }

    private boolean mayDenyCalls() {
        return rules.interceptors().stream()
                .map(interceptor -> interceptor.getClass().getName())
                .anyMatch(name -> DENY_NOTHING.stream().noneMatch(name::startsWith));
    }

    private static void warn(String server, String forThisHost, String forOtherHosts) {
        log.warn(
                "Anybody who can reach {} can call every command and query that has no method security. That server accepts other"
                        + " hosts, requires no client certificate, and has no interceptor that could deny a call. If all clients run"
                        + " on this host, set {}. Otherwise set {}. See docs/clients.md#security.",
                server,
                forThisHost,
                forOtherHosts);
    }
}
