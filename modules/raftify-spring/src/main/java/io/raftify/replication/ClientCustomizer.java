package io.raftify.replication;

import io.grpc.ManagedChannelBuilder;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A bean that adds credentials or channel options to the calls of an application in client mode. Members ignore it.
 *
 * <p>A denied call throws Spring Security's {@code AccessDeniedException} or an {@code AuthenticationException}. A
 * client without Spring Security gets a {@code ProposalRejectedException}.
 *
 * @since 0.1.0
 */
@NullMarked
@FunctionalInterface
public interface ClientCustomizer {

    /**
     * Returns the gRPC headers of one call, such as {@code authorization}. It runs on the caller's thread, so it can relay the current
     * user's token. It also runs on raftify's own threads, which have no user, for events and locks.
     */
    Map<String, String> headers();

    /**
     * Configures the channel to each member.
     *
     * <p>A client keeps one connection for each listed address, and picks one of a name's addresses at random. It
     * replaces a connection whose member is silent or has no leader for a sixth of the call's timeout, and at most for
     * 5 s.
     *
     * <p>To choose another load-balancing policy, call {@code defaultServiceConfig} with a map that has a
     * {@code loadBalancingConfig}. {@code defaultLoadBalancingPolicy} has no effect, because gRPC prefers the service
     * config that the client sets.
     */
    default void customize(ManagedChannelBuilder<?> channel) {}
}
