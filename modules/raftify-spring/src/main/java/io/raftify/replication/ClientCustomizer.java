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
 * <p>To send events to clients of an application that restricts access, first protect the gRPC method
 * {@code raftify.v1.WatchService/Watch}. A client needs permission for that method and for {@code raftify.v1.RaftService/Query}, and
 * the member checks both every minute. Give the client credentials of its own in {@link #headers}, because the stream belongs to no
 * user's request. Then set {@code raftify.service.events=true} on the members, and allow streams with {@code raftify.service.streams}.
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
