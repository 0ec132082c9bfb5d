package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.ClusterConnection;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Invocation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.access.prepost.PostAuthorize;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;

/** Streams in an application whose rules name only the unary methods, and permit everything else. */
@NullMarked
@Tag("extended")
class StreamSecurityTests {

    @SuppressWarnings("NullAway.Init")
    private static WebMember member;

    @SuppressWarnings("NullAway.Init")
    private static ClusterConnection connection;

    @BeforeAll
    static void start(@TempDir Path directory) {
        member = WebMember.start(
                directory,
                List.of(Rules.class),
                "--spring.autoconfigure.exclude=",
                "--raftify.determinism.check=off",
                "--raftify.service.streams=true");
        connection = new ClusterConnection(List.of(member.service()), InsecureChannelCredentials.create(), any -> {});
    }

    @AfterAll
    static void stop() {
        connection.close();
        member.close();
    }

    /** An empty user is anonymous. A name with a dot is a query. */
    private static Answer ask(String user, String name) {
        String basic = Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
        Invocation call = Invocation.newBuilder()
                .setName(name)
                .setQuery(name.contains("."))
                .setJson("")
                .build();
        return connection
                .invoke(
                        call,
                        user.isEmpty() ? Map.of() : Map.of("authorization", "Basic " + basic, "tenant", user),
                        Duration.ofMinutes(1))
                .join();
    }

    private static Code code(String user, String name) {
        return Status.fromCodeValue(ask(user, name).getFailure().getCode()).getCode();
    }

    private static int count() {
        return Integer.parseInt(ask("reader", "safe.count").getJson());
    }

    @Test
    void theRulesForCallAndQueryApplyToAStream() {
        int before = count();

        assertThat(code("", "open")).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(code("", "safe.count")).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(code("reader", "open")).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(code("writer", "open")).isEqualTo(Code.OK);

        assertThat(count()).isEqualTo(before + 1);
    }

    @Test
    void soDoesAnInterceptorOfTheApplication() {
        assertThat(code("suspended", "open")).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(code("suspended", "safe.count")).isEqualTo(Code.OK);
    }

    @Test
    void methodSecuritySeesTheCredentialsOfTheStream() {
        int before = count();

        assertThat(code("writer", "before")).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(code("owner", "before")).isEqualTo(Code.OK);
        assertThat(code("writer", "after")).as("applied, so not a denial").isEqualTo(Code.FAILED_PRECONDITION);
        assertThat(code("writer", "safe.guardedUser")).isEqualTo(Code.PERMISSION_DENIED);

        assertThat(count()).isEqualTo(before + 2);
    }

    @Test
    void aQueryRunsWithTheCredentialsOfItsOwnStream() {
        for (String user : List.of("owner", "reader", "owner")) {
            assertThat(ask(user, "safe.user").getJson()).isEqualTo('"' + user + '"');
        }
        assertThat(ask("owner", "safe.guardedUser").getJson()).isEqualTo("\"owner\"");
    }

    static class Safe {

        @ReplicatedState
        private int count;

        private static String name() {
            Authentication user = SecurityContextHolder.getContext().getAuthentication();
            return user == null ? "" : user.getName();
        }

        @ReplicatedCommand("open")
        public void open() {
            count++;
        }

        @PreAuthorize("authentication.name == 'owner'")
        @ReplicatedCommand("before")
        public void before() {
            count++;
        }

        @PostAuthorize("authentication.name == 'owner'")
        @ReplicatedCommand("after")
        public void after() {
            count++;
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }

        @ReplicatedQuery
        public String user() {
            return name();
        }

        @PreAuthorize("authentication.name == 'owner'")
        @ReplicatedQuery
        public CompletableFuture<String> guardedUser() {
            return CompletableFuture.completedFuture(name());
        }
    }

    /** Decides when the request is complete, as interceptors of unary calls often do. */
    static final class Suspensions implements ServerInterceptor {

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onHalfClose() {
                    if ("Call".equals(call.getMethodDescriptor().getBareMethodName())
                            && "suspended"
                                    .equals(headers.get(Metadata.Key.of("tenant", Metadata.ASCII_STRING_MARSHALLER)))) {
                        call.close(Status.PERMISSION_DENIED, new Metadata());
                    } else {
                        super.onHalfClose();
                    }
                }
            };
        }
    }

    @EnableMethodSecurity
    static class Rules {

        @Bean
        Safe safe() {
            return new Safe();
        }

        @Bean
        @GlobalServerInterceptor
        AuthenticationProcessInterceptor raftCalls(GrpcSecurity grpc) throws Exception {
            return grpc.authorizeRequests(calls -> {
                        calls.methods("raftify.v1.RaftService/Call").hasAuthority("ROLE_WRITER");
                        calls.methods("raftify.v1.RaftService/Query").authenticated();
                        calls.allRequests().permitAll();
                    })
                    .httpBasic(Customizer.withDefaults())
                    .build();
        }

        @Bean
        @GlobalServerInterceptor
        Suspensions suspensions() {
            return new Suspensions();
        }

        @Bean
        InMemoryUserDetailsManager users() {
            return new InMemoryUserDetailsManager(
                    user("reader", "READER"),
                    user("writer", "WRITER"),
                    user("owner", "WRITER"),
                    user("suspended", "WRITER"));
        }

        private static UserDetails user(String name, String role) {
            return User.withUsername(name).password("{noop}secret").roles(role).build();
        }
    }
}
