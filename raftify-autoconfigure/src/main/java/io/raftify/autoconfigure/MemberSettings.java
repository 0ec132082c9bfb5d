package io.raftify.autoconfigure;

import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.RepairSettings;
import io.raftify.node.StorageType;
import io.raftify.node.TransportSecurity;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.unit.DataSize;

/** Turns properties into the member's settings, and refuses in terms of properties what the settings cannot know. */
final class MemberSettings {

    private static final String EXAMPLE = """
            To run a single durable member, which can grow into a cluster later, set:

                raftify.standalone=true

            For a cluster, tell this application which member it is and where all of them are, for example:

                raftify:
                  node-id: n1
                  data-dir: ./data/n1
                  cluster:
                    peers:
                      n1: host1:9090
                      n2: host2:9090
                      n3: host3:9090

            To call a cluster without being a member, set 'raftify.client.members'.
            In a test, put @AutoConfigureTestMember of raftify-test on the class instead.

            Or set 'raftify.enabled' to false to run without a member; replicated commands and queries are refused \
            then.""";

    private final RaftifyProperties properties;
    private final SslBundles bundles;

    MemberSettings(RaftifyProperties properties, SslBundles bundles) {
        this.properties = properties;
        this.bundles = bundles;
    }

    RaftNodeSettings settings() {
        return settings(properties.cluster().peers());
    }

    RaftNodeSettings settings(Map<String, String> peers) {
        String nodeId = properties.nodeId();
        if (nodeId == null || nodeId.isBlank()) {
            throw new ConfigurationException(
                    "The property 'raftify.node-id' is not set, so this application does not know which member of the"
                            + " cluster '" + properties.cluster().name() + "' it is.",
                    EXAMPLE);
        }
        RaftNodeSettings.Builder builder = RaftNodeSettings.builder()
                .nodeId(nodeId)
                .clusterName(properties.cluster().name())
                .dataDir(dataDir())
                .join(properties.cluster().join())
                .electionTimeout(electionTimeout())
                .heartbeatInterval(properties.election().heartbeatInterval())
                .noMajorityTimeout(properties.cluster().noMajorityTimeout())
                .maxPendingProposals(properties.proposal().maxPending())
                .maxPendingBytes(properties.proposal().maxPendingBytes().toBytes())
                .maxProposalSize(
                        bytes("raftify.proposal.max-size", properties.proposal().maxSize()))
                .snapshotEntries(properties.snapshot().entries())
                .snapshotBytes(properties.snapshot().bytes().toBytes())
                .snapshotInterval(properties.snapshot().interval())
                .storageType(storageType(properties))
                .lmdbMapSize(properties.storage().lmdb().mapSize().toBytes())
                .minFreeSpace(properties.storage().minFreeSpace().toBytes())
                .security(security(nodeId))
                .allowInsecure(properties.transport().allowInsecure())
                .bindAddress(properties.transport().bindAddress())
                .maxFrameSize(bytes(
                        "raftify.transport.max-frame-size",
                        properties.transport().maxFrameSize()));
        peers.forEach((peer, address) -> builder.peer(peer, address(peer, address)));
        return builder.build();
    }

    /** Checked here, because the settings would blame the heartbeat interval that they derive from it. */
    private Duration electionTimeout() {
        Duration timeout = properties.election().timeout();
        if (properties.election().heartbeatInterval() == null && timeout.compareTo(Duration.ofMillis(100)) < 0) {
            throw new ConfigurationException(
                    "The property 'raftify.election.timeout' is " + timeout.toMillis()
                            + "ms, but must be at least 100ms.",
                    "Set it with a unit, for example '1s'. A number without a unit means milliseconds.");
        }
        return timeout;
    }

    static RepairSettings repair(RaftifyProperties.Repair repair) {
        try {
            return new RepairSettings(repair.automatic(), repair.maxAttempts(), repair.scanInterval());
        } catch (IllegalArgumentException invalid) {
            throw new ConfigurationException(invalid.getMessage() + ".", "Correct or remove the property.", invalid);
        }
    }

    /** The built-in names are case-insensitive, like the values of an enum property. */
    static @Nullable String storageType(RaftifyProperties properties) {
        String type = properties.storage().type();
        if (type == null || type.isBlank()) {
            return null;
        }
        return Stream.of(StorageType.FILE, StorageType.LMDB, StorageType.MEMORY, "rocksdb")
                .filter(type.strip()::equalsIgnoreCase)
                .findFirst()
                .orElse(type);
    }

    private @Nullable Path dataDir() {
        String dataDir = properties.dataDir();
        if (dataDir == null || dataDir.isBlank()) {
            return null;
        }
        try {
            return Path.of(dataDir);
        } catch (InvalidPathException invalid) {
            throw new ConfigurationException(
                    "The property 'raftify.data-dir' is '" + dataDir + "', which is no path: " + invalid.getReason()
                            + ".",
                    "Set 'raftify.data-dir' to a directory.",
                    invalid);
        }
    }

    private static PeerAddress address(String peer, String address) {
        try {
            return PeerAddress.parse(address);
        } catch (IllegalArgumentException malformed) {
            throw new ConfigurationException(
                    "The property 'raftify.cluster.peers." + peer + "' is '" + address + "', which is no address: "
                            + malformed.getMessage() + ".",
                    "Set 'raftify.cluster.peers." + peer + "' to host:port, for example 'host1:9090'.",
                    malformed);
        }
    }

    private static int bytes(String property, DataSize size) {
        if (size.isNegative()) {
            throw new ConfigurationException(
                    "The property '" + property + "' is negative: " + size + ".",
                    "Set '" + property + "' to a positive size.");
        }
        if (size.toBytes() > Integer.MAX_VALUE) {
            throw new ConfigurationException(
                    "The property '" + property + "' is " + size + ", which is more than 2 GB.",
                    "Set '" + property + "' to less.");
        }
        return (int) size.toBytes();
    }

    private @Nullable TransportSecurity security(String nodeId) {
        String name = properties.transport().ssl().bundle();
        if (name == null || name.isBlank()) {
            return null;
        }
        try {
            String protocol = bundles.getBundle(name).getProtocol();
            if (!protocol.equals(SslBundle.DEFAULT_PROTOCOL)) {
                throw new ConfigurationException(
                        "The SSL bundle '" + name + "' that 'raftify.transport.ssl.bundle' names has the protocol '"
                                + protocol + "', which members cannot obey.",
                        "Remove 'protocol' from the bundle, and name the versions of TLS under"
                                + " 'options.enabled-protocols' instead.");
            }
            return new BundleSecurity(name, bundles, nodeId);
        } catch (NoSuchSslBundleException unknown) {
            throw new ConfigurationException(
                    "The property 'raftify.transport.ssl.bundle' names the SSL bundle '" + name
                            + "', which does not exist. Those that are configured are " + bundles.getBundleNames()
                            + ".",
                    "Configure the bundle under 'spring.ssl.bundle.pem." + name + "' or 'spring.ssl.bundle.jks." + name
                            + "', or name one that exists.",
                    unknown);
        }
    }

    /** How long callers wait; checked here since no member need run for it. */
    static Duration timeout(String property, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new ConfigurationException(
                    "The property '" + property + "' is " + timeout.toMillis() + "ms, which is no time to wait.",
                    "Set '" + property + "' to a time greater than zero, for example '5s'.");
        }
        return timeout;
    }

    /** The peers as a person writes them. */
    static String describe(Map<String, PeerAddress> peers) {
        return peers.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(", "));
    }
}
