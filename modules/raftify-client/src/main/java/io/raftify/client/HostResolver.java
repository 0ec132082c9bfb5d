package io.raftify.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Looks a host name up with the JDK. gRPC calls it in its synchronization context, and retries after a failure. */
final class HostResolver extends NameResolver {

    /** For the scheme {@code dns}, gRPC would ignore the factory. */
    static final String SCHEME = "raftify-host";

    private final String host;
    private final int port;
    private final NameResolver.Args channel;
    private NameResolver.@Nullable Listener2 listener;
    private boolean resolving;

    private HostResolver(String host, int port, NameResolver.Args channel) {
        this.host = host;
        this.port = port;
        this.channel = channel;
    }

    static NameResolver.Factory factory(String host, int port) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, NameResolver.Args channel) {
                return new HostResolver(host, port, channel);
            }

            @Override
            public String getDefaultScheme() {
                return SCHEME;
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return host + ":" + port;
    }

    @Override
    public void start(NameResolver.Listener2 listener) {
        this.listener = listener;
        refresh();
    }

    @Override
    public void refresh() {
        if (resolving || listener == null) {
            return;
        }
        resolving = true;
        Objects.requireNonNull(channel.getOffloadExecutor()).execute(() -> {
            StatusOr<List<EquivalentAddressGroup>> found = lookUp();
            channel.getSynchronizationContext().execute(() -> report(found));
        });
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        try {
            return StatusOr.fromValue(Arrays.stream(InetAddress.getAllByName(host))
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                    .toList());
        } catch (UnknownHostException | RuntimeException failed) {
            return StatusOr.fromStatus(Status.UNAVAILABLE
                    .withDescription("The name " + host + " cannot be looked up")
                    .withCause(failed));
        }
    }

    private void report(StatusOr<List<EquivalentAddressGroup>> found) {
        resolving = false;
        if (listener != null) {
            var unused = listener.onResult2(NameResolver.ResolutionResult.newBuilder()
                    .setAddressesOrError(found)
                    .build());
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
