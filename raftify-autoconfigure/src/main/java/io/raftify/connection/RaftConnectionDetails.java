package io.raftify.connection;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * A bean of this type makes the application a client, and replaces {@code raftify.client.members}. The client calls only these
 * addresses, never those that the members advertise.
 *
 * @since 0.1.0
 */
public interface RaftConnectionDetails extends ConnectionDetails {

    /** The gRPC servers of the members, as {@code host:port}. */
    List<String> getMembers();

    /** Replaces {@code raftify.client.cluster-name} unless it is null. An empty name stands for the cluster that answers first. */
    default @Nullable String getClusterName() {
        return null;
    }

    /** Whether to call without TLS, regardless of {@code raftify.client.ssl.bundle} and {@code raftify.client.allow-insecure}. */
    default boolean isPlaintext() {
        return false;
    }
}
