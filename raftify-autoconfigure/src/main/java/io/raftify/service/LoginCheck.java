package io.raftify.service;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.raftify.check.SecurityBeans;
import io.raftify.client.wire.RaftServiceGrpc;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/**
 * Refuses anonymous commands and queries in an application with Spring Security, whose defaults protect only HTTP. It runs after the
 * application's interceptors. {@link UnaryRules} applies it to streams.
 */
final class LoginCheck implements ServerInterceptor {

    static final String ALLOW_ANONYMOUS = "raftify.service.allow-anonymous";

    private static final String RULES = "org.springframework.grpc.server.security.AuthenticationProcessInterceptor";

    private static final Status REFUSAL = Status.UNAUTHENTICATED.withDescription(
            "The member refuses anonymous calls, because its application uses Spring Security and has no rule for gRPC."
                    + " On the members, require client certificates, or declare an AuthenticationProcessInterceptor."
                    + " If something else protects the port, set " + ALLOW_ANONYMOUS + "=true there."
                    + " See docs/clients.md#security.");

    private final ClientCertificates certificates;

    /** Decided at the first call, when all beans exist. */
    private final Supplier<Boolean> needed;

    private final Supplier<@Nullable OpenServiceCheck> openService;

    LoginCheck(ApplicationContext context, UnaryRules rules) {
        this.certificates = new ClientCertificates(context.getEnvironment());
        this.needed = SingletonSupplier.of(() -> isNeeded(context, rules));
        this.openService = SingletonSupplier.of(context.getBeanProvider(OpenServiceCheck.class)::getIfAvailable);
    }

    private boolean isNeeded(ApplicationContext context, UnaryRules rules) {
        // If the application serves nothing, the server is the test kit's.
        boolean served = context.getEnvironment().getProperty("raftify.service.enabled", Boolean.class, false);
        if (!served || allowsAnonymous(context) || !SecurityBeans.existIn(context) || rules.hasInterceptor(RULES)) {
            return false;
        }
        return !(rules.hasGrpcServlet()
                ? certificates.areRequiredByWebServer()
                : certificates.areRequiredByNativeServer());
    }

    static boolean allowsAnonymous(ApplicationContext context) {
        return context.getEnvironment().getProperty(ALLOW_ANONYMOUS, Boolean.class, false);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        OpenServiceCheck server = openService.get();
        Status refusal = server != null && callsBean(call) ? server.clientRefusal() : null;
        if (refusal != null) {
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (!callsBean(call) || !needed.get() || certificates.wasShown(call.getAttributes())) {
            return listener;
        }
        // A unary method runs in this callback, and some interceptors set the caller only then.
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onHalfClose() {
                if (SecurityStatus.isAdmitted()) {
                    super.onHalfClose();
                } else {
                    call.close(REFUSAL, new Metadata());
                }
            }
        };
    }

    private static boolean callsBean(ServerCall<?, ?> call) {
        String method = call.getMethodDescriptor().getFullMethodName();
        return method.equals(RaftServiceGrpc.getCallMethod().getFullMethodName())
                || method.equals(RaftServiceGrpc.getQueryMethod().getFullMethodName());
    }
}
