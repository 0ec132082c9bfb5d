package io.raftify.transport.grpc;

import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStartException.Reason;
import io.raftify.node.RaftNodeSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the addresses of members. Plain text goes nowhere beyond the loopback interface, unless that was allowed: then other
 * addresses are refused, to listen on and to dial.
 */
final class Addresses {

    private static final String REMEDY =
            "configure an SSL bundle (raftify.transport.ssl.bundle), or allow plain text on a"
                    + " network that you trust (raftify.transport.allow-insecure=true)";

    /** From a host name to its addresses, anew each time; the JDK remembers found names for 30 s by default. May block. */
    @FunctionalInterface
    interface HostLookup {

        /** @return at least one */
        InetAddress[] lookUp(String host) throws UnknownHostException;
    }

    private final RaftNodeSettings settings;
    private final HostLookup lookup;
    private final boolean loopbackOnly;

    Addresses(RaftNodeSettings settings, HostLookup lookup) {
        this.settings = settings;
        this.lookup = lookup;
        this.loopbackOnly = settings.security() == null && !settings.allowInsecure();
    }

    /** @return at least one */
    List<InetAddress> toDial(String host) throws DialFailure {
        InetAddress[] found;
        try {
            found = lookup.lookUp(host);
            if (!isValidInUri(host)) {
                found = withoutNames(found);
            }
        } catch (UnknownHostException e) {
            throw DialFailure.unreachable("the name " + host + " cannot be looked up");
        }
        List<InetAddress> permitted = permitted(found);
        if (permitted.isEmpty()) {
            throw DialFailure.refused("plain text may not leave the loopback interface, and " + host + " is "
                    + found[0].getHostAddress() + "; " + REMEDY);
        }
        return permitted;
    }

    /** gRPC puts the name of an address into a URI, which rejects names such as {@code shop_app_1}. */
    private static boolean isValidInUri(String host) {
        try {
            return new URI(null, host, null, null).getHost() != null;
        } catch (URISyntaxException invalid) {
            return false;
        }
    }

    private static InetAddress[] withoutNames(InetAddress[] named) throws UnknownHostException {
        InetAddress[] bare = new InetAddress[named.length];
        for (int i = 0; i < named.length; i++) {
            bare[i] = InetAddress.getByName(named[i].getHostAddress());
        }
        return bare;
    }

    /** The address that was asked for; without security only a loopback address. */
    InetSocketAddress toListenOn() {
        int port = settings.address().port();
        String bindAddress = settings.bindAddress();
        // checked also if the member binds another one: peers reach it here
        InetSocketAddress own = loopbackOnly
                ? new InetSocketAddress(
                        own(
                                "raftify.cluster.peers." + settings.nodeId(),
                                settings.address().host()),
                        port)
                : new InetSocketAddress(port);
        return bindAddress == null
                ? own
                : new InetSocketAddress(own("raftify.transport.bind-address", bindAddress), port);
    }

    private InetAddress own(String property, String host) {
        InetAddress[] found;
        try {
            found = lookup.lookUp(host);
        } catch (UnknownHostException e) {
            throw new NodeStartException(
                    Reason.ADDRESS_UNAVAILABLE,
                    "The member " + settings.nodeId() + " cannot look up its own name " + host + " (" + property + ").",
                    e);
        }
        return permitted(found).stream()
                .findFirst()
                .orElseThrow(() -> new NodeStartException(
                        Reason.SECURITY,
                        "The member " + settings.nodeId() + " is to be reached at " + host + " (" + property
                                + "), which is no loopback address, but there is neither a certificate nor leave to"
                                + " speak plain text there: " + REMEDY + "."));
    }

    private List<InetAddress> permitted(InetAddress[] found) {
        return Arrays.stream(found)
                .filter(address -> !loopbackOnly || address.isLoopbackAddress())
                .toList();
    }
}
