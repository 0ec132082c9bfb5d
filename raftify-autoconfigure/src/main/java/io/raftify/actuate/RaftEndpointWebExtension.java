package io.raftify.actuate;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftify.node.FormatStatus;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/** Adds fields to the HTTP status of the {@link RaftEndpoint}, whose {@link RaftDescriptor} cannot gain components compatibly. */
@EndpointWebExtension(endpoint = RaftEndpoint.class)
public final class RaftEndpointWebExtension {

    private final RaftEndpoint endpoint;

    public RaftEndpointWebExtension(RaftEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** The descriptor's fields, followed by the additional ones. */
    public record Status(@JsonUnwrapped RaftDescriptor member, FormatStatus format, Map<String, String> warnings) {}

    @ReadOperation
    public Status raft() {
        return new Status(
                endpoint.raft(), endpoint.node().formatStatus(), endpoint.node().warnings());
    }
}
