package io.raftify.service;

import io.raftify.node.InvalidSettingException;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.seam.InternalNode;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** The addresses of the members' gRPC servers, which each announces to the others. Thread-safe. */
final class ServiceAddresses {

    private static final String PROPERTY = "raftify.service.advertised-address";
    private static final String PART = "service-address";

    private final @Nullable InternalNode node;
    private final @Nullable PeerAddress raftAddress;
    private final boolean configured;
    private volatile @Nullable String own;

    ServiceAddresses(@Nullable InternalNode node, ApplicationContext context) {
        this.node = node;
        RaftNodeSettings settings =
                context.getBeanProvider(RaftNodeSettings.class).getIfUnique();
        this.raftAddress = settings == null ? null : settings.peers().get(settings.nodeId());
        String address = context.getEnvironment().getProperty(PROPERTY, "").strip();
        this.configured = !address.isEmpty();
        if (configured) {
            announce(parse(address));
        }
    }

    private static PeerAddress parse(String address) {
        try {
            return PeerAddress.parse(address);
        } catch (IllegalArgumentException malformed) {
            throw new InvalidSettingException(
                    PROPERTY,
                    "'" + address + "' is not an address: " + malformed.getMessage()
                            + ". Give this member's gRPC server as host:port.");
        }
    }

    /** An in-process server has no positive port. */
    void listening(int port) {
        if (!configured && raftAddress != null && port > 0) {
            announce(new PeerAddress(raftAddress.host(), port));
        }
    }

    private void announce(PeerAddress address) {
        own = address.toString();
        if (node != null) {
            node.announce(PART, address.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Those of the current members, in the same order on each. */
    Stream<String> of(NodeStatus status) {
        Stream<String> others = status.peers().stream()
                .map(peer -> Objects.requireNonNull(node).announced(peer.nodeId(), PART))
                .filter(Objects::nonNull)
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8));
        return Stream.concat(Stream.ofNullable(own), others).sorted();
    }
}
