package io.raftify.replication;

import io.grpc.ManagedChannelBuilder;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A bean that adds credentials or channel options to the calls of an application in client mode. Members ignore it.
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

    /** Configures the channel to each member. */
    default void customize(ManagedChannelBuilder<?> channel) {}
}
