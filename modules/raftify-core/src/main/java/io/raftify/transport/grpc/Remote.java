package io.raftify.transport.grpc;

import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Where a connection comes from, without the port, which differs each time.
 *
 * @param host the address, for people
 * @param network what limits are counted by: the address, but of IPv6 its first 64 bits, since one host may have all others
 */
record Remote(String host, String network) {

    static Remote of(@Nullable SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet) || inet.getAddress() == null) {
            return new Remote("an unknown address", "");
        }
        String host = inet.getAddress().getHostAddress();
        return new Remote(
                host,
                inet.getAddress() instanceof Inet6Address six
                        ? HexFormat.of().formatHex(six.getAddress(), 0, 8)
                        : host);
    }
}
