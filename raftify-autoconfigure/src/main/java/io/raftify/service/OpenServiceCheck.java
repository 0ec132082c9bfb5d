package io.raftify.service;

import io.grpc.Server;
import io.grpc.Status;
import io.raftify.check.AdvisoryCheck;
import io.raftify.check.SecurityBeans;
import io.raftify.node.InvalidSettingException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Fails the start of an application without Spring Security if other hosts can call the gRPC service without any check. If the
 * application allows that, the operators' methods stay closed. {@code server.address} does not apply to a native gRPC server.
 */
final class OpenServiceCheck implements SmartApplicationListener {

    private static final String ANONYMOUS_OPERATORS = "raftify.security.allow-anonymous";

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
    private final UnaryRules rules;
    private final ClientCertificates certificates;
    private final boolean applies;
    private final boolean anonymousClients;
    private final boolean anonymousOperators;
    private volatile boolean open;
    private volatile boolean checked;

    OpenServiceCheck(ApplicationContext context, UnaryRules rules) {
        this.context = context;
        this.rules = rules;
        this.certificates = new ClientCertificates(context.getEnvironment());
        this.applies = !SecurityBeans.existIn(context);
        this.anonymousClients = LoginCheck.allowsAnonymous(context);
        this.anonymousOperators = context.getEnvironment().getProperty(ANONYMOUS_OPERATORS, Boolean.class, false);
    }

    /** Returns why a call of an operators' method is refused, or null. */
    @Nullable String operatorRejection() {
        // A server accepts calls shortly before it is checked.
        boolean mayBeOpen = open || (applies && !checked && anonymousClients);
        if (!mayBeOpen || anonymousOperators) {
            return null;
        }
        return "Cluster operations are refused, because other hosts can reach the gRPC server and nothing checks who calls. "
                + LoginCheck.ALLOW_ANONYMOUS
                + " opens only commands, queries and events. Require client certificates, or"
                + " use Spring Security. If something else admits only operators, set " + ANONYMOUS_OPERATORS
                + "=true.";
    }

    /** Returns why a command or a query is refused, or null. An application's error handler for events may have hidden the failure. */
    @Nullable Status clientRefusal() {
        if (!applies || anonymousClients || (checked && !open)) {
            return null;
        }
        return open
                ? Status.UNAUTHENTICATED.withDescription(
                        "The member refuses all calls, because its gRPC server is open to other hosts. See its log.")
                : Status.UNAVAILABLE.withDescription("The member is starting.");
    }

    /** On another thread, an exception would not fail the start. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ContextRefreshedEvent.class || type.getSimpleName().equals(SERVER_STARTED);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (!applies) {
            return;
        }
        if (event instanceof ContextRefreshedEvent refreshed) {
            if (context.equals(refreshed.getApplicationContext())) {
                checkServlet();
                checked = true;
            }
        } else if (new BeanWrapperImpl(event).getPropertyValue("server") instanceof Server server) {
            checkNativeServer(server);
        }
    }

    private void checkNativeServer(Server server) {
        boolean reachable = server.getListenSockets().stream()
                .anyMatch(socket -> socket instanceof InetSocketAddress inet && !isLoopback(inet.getAddress()));
        if (reachable && !certificates.areRequiredByNativeServer() && !mayDenyCalls()) {
            // In Spring gRPC's own starter for Spring Boot 4.0, an address replaces the port too.
            boolean ownStarter = String.valueOf(SpringBootVersion.getVersion()).startsWith("4.0.");
            foundOpen(
                    "the gRPC server on port " + server.getPort(),
                    ownStarter ? "spring.grpc.server.host=127.0.0.1" : "spring.grpc.server.address=127.0.0.1",
                    "spring.grpc.server.ssl.bundle=<your bundle> and spring.grpc.server.ssl.client-auth=require,"
                            + " and do not set spring.grpc.server.ssl.secure=false");
        }
        checked = true;
    }

    private void checkServlet() {
        // Spring Boot's servlet is found first. Only the search for another one creates the application's lazy beans.
        AtomicBoolean servlet = new AtomicBoolean();
        AdvisoryCheck.run("the servlets for the gRPC service", () -> servlet.set(rules.hasGrpcServlet()));
        if (!servlet.get()) {
            return;
        }
        boolean reachable = !isLoopback(Binder.get(context.getEnvironment())
                .bind("server.address", InetAddress.class)
                .orElse(null));
        if (reachable && !certificates.areRequiredByWebServer() && !mayDenyCalls()) {
            foundOpen(
                    "the web server",
                    "server.address=127.0.0.1",
                    "server.ssl.bundle=<your bundle> and server.ssl.client-auth=need");
        }
    }

    private static boolean isLoopback(@Nullable InetAddress address) {
        return address != null && address.isLoopbackAddress();
    }

    private boolean mayDenyCalls() {
        return rules.interceptors().stream()
                .map(interceptor -> interceptor.getClass().getName())
                .anyMatch(name -> DENY_NOTHING.stream().noneMatch(name::startsWith));
    }

    private void foundOpen(String server, String forThisHost, String forOtherHosts) {
        open = true;
        if (!anonymousClients) {
            throw new InvalidSettingException(
                    "raftify.service.enabled",
                    "Anybody who can reach " + server
                            + " could call every command and query. That server accepts other hosts,"
                            + " requires no client certificate, and has no global interceptor that could deny a call. If all"
                            + " clients run on this host, set " + forThisHost + ". Otherwise set " + forOtherHosts
                            + ". If something else protects the port, such as a service mesh, set "
                            + LoginCheck.ALLOW_ANONYMOUS + "=true. See docs/clients.md#security.");
        }
    }
}
