package io.raftify.service;

import io.raftify.actuate.OperatorCheck;
import io.raftify.actuate.OwnAccess;
import io.raftify.actuate.RaftEndpoint;
import io.raftify.autoconfigure.ConditionalOnClient;
import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.autoconfigure.RaftifyEndpointAutoConfiguration;
import io.raftify.node.InvalidSettingException;
import io.raftify.replication.JsonCalls;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.observe.BeanStatistics;
import io.raftify.tls.CertificateUse;
import io.raftify.tls.CertificateWatch;
import io.raftify.tls.Certificates;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Auto-configuration for the gRPC service by which other programs call replicated beans. Only if it is asked for: Boot starts a gRPC server
 * as soon as there is a service.
 */
@AutoConfiguration(
        after = {RaftifyAutoConfiguration.class, RaftifyEndpointAutoConfiguration.class},
        beforeName = RaftifyServiceAutoConfiguration.SERVER)
@ConditionalOnBooleanProperty("raftify.service.enabled")
@ConditionalOnClient(false)
@ConditionalOnBean(ReplicatedBeans.class)
@Import(RaftServiceConfiguration.class)
public final class RaftifyServiceAutoConfiguration {

    static final String SERVER = "org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration";

    /** The gRPC server reads its bundle once. A reloaded bundle is therefore not the one in use. */
    @Bean
    @Lazy(false)
    @ConditionalOnBooleanProperty(name = "spring.grpc.server.ssl.enabled", matchIfMissing = true)
    InitializingBean raftifyServiceCertificates(
            ObjectProvider<CertificateWatch> watch, ObjectProvider<SslBundles> bundles, Environment environment) {
        String name = environment.getProperty("spring.grpc.server.ssl.bundle", "");
        return () -> bundles.ifAvailable(all -> {
            // The server itself rejects an unknown name.
            if (all.getBundleNames().contains(name)) {
                SslBundle bundle = all.getBundle(name);
                watch.ifAvailable(each ->
                        each.watch(CertificateUse.SERVICE, SingletonSupplier.of(() -> Certificates.of(bundle))));
            }
        });
    }

    @Bean
    OpenServiceCheck raftifyOpenServiceCheck(ApplicationContext context, UnaryRules rules) {
        return new OpenServiceCheck(context, rules);
    }

    /** With what the actuator shows and does, as far as it does. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EndpointAccessResolver.class)
    @ConditionalOnBean(RaftEndpoint.class)
    static class WithActuator {

        @Bean
        ClusterService raftifyService(
                JsonCalls calls,
                CallStreams streams,
                RaftEndpoint endpoint,
                BeanStatistics statistics,
                EndpointAccessResolver access,
                OpenServiceCheck server,
                ApplicationContext context) {
            EndpointId id = EndpointId.of("raft");
            return new ClusterService(
                    calls,
                    streams,
                    endpoint,
                    statistics,
                    access.accessFor(id, Access.READ_ONLY)
                            .cap(OwnAccess.limits(context.getEnvironment()).accessFor(id, Access.READ_ONLY)),
                    OperatorCheck.of(context),
                    server);
        }
    }

    @Bean
    @ConditionalOnMissingBean
    BeanService raftifyService(JsonCalls calls, CallStreams streams) {
        return new BeanService(calls, streams);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass(SERVER)
    static class WithoutServer {

        WithoutServer() {
            throw new InvalidSettingException(
                    "raftify.service.enabled",
                    "The application has no gRPC server. Add the dependency org.springframework.boot:spring-boot-starter-grpc-server, which needs Spring Boot 4.1 or later. On Spring Boot 4.0, add the server starter of Spring gRPC 1.0.");
        }
    }
}
