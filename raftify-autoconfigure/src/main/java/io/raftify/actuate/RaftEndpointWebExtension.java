package io.raftify.actuate;

import com.fasterxml.jackson.annotation.JsonRootName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftify.internal.ProductVersion;
import io.raftify.node.DeploymentStatus;
import io.raftify.node.FormatStatus;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/** Adds fields to the HTTP status of the {@link RaftEndpoint}, whose {@link RaftDescriptor} cannot gain components compatibly. */
@EndpointWebExtension(endpoint = RaftEndpoint.class)
public final class RaftEndpointWebExtension {

    private final ProductVersion version = ProductVersion.readBeside(RaftEndpointWebExtension.class);
    private final RaftEndpoint endpoint;
    private final Supplier<Map<String, Long>> mapEntries;
    private final Supplier<Map<String, Long>> mapBytes;

    /** Creates an extension that shows no stored maps. */
    public RaftEndpointWebExtension(RaftEndpoint endpoint) {
        this(endpoint, Map::of, Map::of);
    }

    /** The suppliers return the figures of the stored maps by name. */
    public RaftEndpointWebExtension(
            RaftEndpoint endpoint, Supplier<Map<String, Long>> mapEntries, Supplier<Map<String, Long>> mapBytes) {
        this.endpoint = endpoint;
        this.mapEntries = mapEntries;
        this.mapBytes = mapBytes;
    }

    /** The descriptor's fields, followed by the additional ones. */
    public record Status(@JsonUnwrapped RaftDescriptor member, FormatStatus format, Map<String, String> warnings) {}

    /** Adds the tables. */
    public record FullStatus(@JsonUnwrapped Status status, TablesDescriptor tables) {}

    /**
     * Adds the deployment.
     *
     * @since 0.1.0
     */
    public record Response(@JsonUnwrapped FullStatus status, DeploymentStatus deployment) {}

    /**
     * All fields of the response. Scripts rely on the root name if the application's Jackson settings wrap root values.
     *
     * @since 0.1.0
     */
    @JsonRootName("Response")
    public record VersionedResponse(@JsonUnwrapped Response status, ProductVersion raftify) {}

    /**
     * The status as it is served.
     *
     * @since 0.1.0
     */
    @ReadOperation
    public VersionedResponse versionedResponse() {
        return new VersionedResponse(response(), version);
    }

    /**
     * The status without the version of raftify.
     *
     * @since 0.1.0
     */
    public Response response() {
        return new Response(fullStatus(), endpoint.node().deployment());
    }

    public FullStatus fullStatus() {
        return new FullStatus(raft(), TablesDescriptor.of(endpoint.node(), mapEntries.get(), mapBytes.get()));
    }

    public Status raft() {
        return new Status(
                endpoint.raft(), endpoint.node().formatStatus(), endpoint.node().warnings());
    }
}
