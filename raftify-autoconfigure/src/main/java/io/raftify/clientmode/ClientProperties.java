package io.raftify.clientmode;

import io.raftify.client.ClientOptions;
import io.raftify.connection.RaftConnectionDetails;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.PeerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Client mode.
 *
 * @param members The gRPC servers of the members, as host:port. If set, the application runs as a client, without a member or a disk.
 * @param timeout How long a call may take, including its retries, unless its command declares a timeout.
 * @param allowInsecure Whether calls may go to another host without TLS.
 * @param clusterName The raftify.cluster.name of the members. By default, the client stays with the cluster that answers first.
 * @param discovery Whether to try the addresses that members advertise when none of the listed ones works.
 * @param queriesOnFollowers Whether queries go to a follower, where a slow one does not delay commands.
 * @param followOtherCluster Whether to change to another cluster when the listed addresses lead there. Otherwise calls fail.
 */
@ConfigurationProperties("raftify.client")
record ClientProperties(
        @DefaultValue List<String> members,
        @DefaultValue("10s") Duration timeout,
        @DefaultValue Ssl ssl,
        @DefaultValue("false") boolean allowInsecure,
        @Nullable String clusterName,
        @DefaultValue("true") boolean discovery,
        @DefaultValue("false") boolean queriesOnFollowers,
        @DefaultValue("false") boolean followOtherCluster) {

    private static final String MEMBERS = "raftify.client.members";
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[?::1]?");

    /** @param bundle The SSL bundle with the CA of the members and, for mutual TLS, the client's certificate. */
    record Ssl(@Nullable String bundle) {}

    ClientProperties overriddenBy(RaftConnectionDetails details) {
        String name = details.getClusterName();
        boolean plaintext = details.isPlaintext();
        return new ClientProperties(
                details.getMembers(),
                timeout,
                plaintext ? new Ssl(null) : ssl,
                plaintext || allowInsecure,
                name == null ? clusterName : name,
                false,
                queriesOnFollowers,
                followOtherCluster);
    }

    /** Null for plain text. */
    @Nullable String bundle() {
        String bundle = ssl.bundle();
        return bundle == null || bundle.isBlank() ? null : bundle.strip();
    }

    ClientOptions options() {
        return ClientOptions.defaults()
                .withClusterName(Objects.requireNonNullElse(clusterName, ""))
                .withDiscovery(discovery)
                .withFollowOtherCluster(followOtherCluster)
                .withQueriesOnFollowers(queriesOnFollowers);
    }

    Duration checkedTimeout() {
        if (timeout.toMillis() < 1 || timeout.toDays() >= 1) {
            throw new InvalidSettingException(
                    "raftify.client.timeout", "The timeout must be between 1ms and a day, but is " + timeout + ".");
        }
        return timeout;
    }

    List<String> checkedMembers() {
        return members.stream()
                .map(String::strip)
                .filter(member -> !member.isEmpty())
                .distinct()
                .map(this::check)
                .toList();
    }

    private String check(String member) {
        String advice =
                " List the members' gRPC servers as host:port, such as app-0:9090, app-1:9090, without node ids.";
        if (member.contains("=") || member.contains("${")) {
            throw new InvalidSettingException(MEMBERS, "'" + member + "' is not an address." + advice);
        }
        PeerAddress address;
        try {
            address = PeerAddress.parse(member);
        } catch (IllegalArgumentException malformed) {
            throw new InvalidSettingException(
                    MEMBERS, "'" + member + "' is not an address: " + malformed.getMessage() + "." + advice);
        }
        if (bundle() == null
                && !allowInsecure
                && !LOOPBACK.matcher(address.host()).matches()) {
            throw new InvalidSettingException(
                    "raftify.client.ssl.bundle",
                    "Calls to " + member + " would cross the network in plain text. Name an SSL bundle, or set"
                            + " raftify.client.allow-insecure=true if the network protects them.");
        }
        return member;
    }
}
