package io.raftify.cli;

import org.springframework.boot.security.autoconfigure.actuate.web.servlet.EndpointRequest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.web.SecurityFilterChain;

/** The configuration shown in docs/security.md. */
@Configuration(proxyBeanMethods = false)
class OperatorSecurity {

    @Bean
    @Order(1)
    SecurityFilterChain raftEndpoints(HttpSecurity http) {
        return http.securityMatcher(EndpointRequest.to(
                        "raft", "raftbackup", "raftbackups", "raftlocks", "raftkeys", "rafttimers", "raftconsole"))
                .authorizeHttpRequests(requests -> requests.anyRequest().hasRole("OPERATOR"))
                .httpBasic(Customizer.withDefaults())
                .sessionManagement(sessions -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
                .csrf(csrf -> csrf.disable())
                .build();
    }

    @Bean
    @GlobalServerInterceptor
    AuthenticationProcessInterceptor raftCalls(GrpcSecurity grpc) throws Exception {
        return grpc.authorizeRequests(calls -> {
                    calls.methods(
                                    "raftify.v1.RaftService/Call",
                                    "raftify.v1.RaftService/Query",
                                    "raftify.v1.RaftService/Invoke",
                                    "raftify.v1.WatchService/Watch")
                            .authenticated();
                    calls.allRequests().hasAuthority("ROLE_OPERATOR");
                })
                .httpBasic(Customizer.withDefaults())
                .build();
    }
}
