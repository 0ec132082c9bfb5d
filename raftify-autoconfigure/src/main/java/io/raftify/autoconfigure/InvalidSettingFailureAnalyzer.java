package io.raftify.autoconfigure;

import io.raftify.client.RemovedProperty;
import io.raftify.node.InvalidSettingException;
import java.util.Map;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.env.Environment;

/** Translates what the member says about a setting into the property behind it. */
final class InvalidSettingFailureAnalyzer extends AbstractFailureAnalyzer<InvalidSettingException> {

    /** The property behind each component of {@link io.raftify.node.RaftNodeSettings}. */
    static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("nodeId", "raftify.node-id"),
            Map.entry("clusterName", "raftify.cluster.name"),
            Map.entry("dataDir", "raftify.data-dir"),
            Map.entry("peers", "raftify.cluster.peers"),
            Map.entry("join", "raftify.cluster.join"),
            Map.entry("electionTimeout", "raftify.election.timeout"),
            Map.entry("heartbeatInterval", "raftify.election.heartbeat-interval"),
            Map.entry("stepAsideAfter", "raftify.election.step-aside-after"),
            Map.entry("noMajorityTimeout", "raftify.cluster.no-majority-timeout"),
            Map.entry("maxPendingProposals", "raftify.proposal.max-pending"),
            Map.entry("maxPendingBytes", "raftify.proposal.max-pending-bytes"),
            Map.entry("maxProposalSize", "raftify.proposal.max-size"),
            Map.entry("snapshotEntries", "raftify.snapshot.entries"),
            Map.entry("snapshotBytes", "raftify.snapshot.bytes"),
            Map.entry("snapshotInterval", "raftify.snapshot.interval"),
            Map.entry("storageType", "raftify.storage.type"),
            Map.entry("lmdbMapSize", "raftify.storage.lmdb.map-size"),
            Map.entry("minFreeSpace", "raftify.storage.min-free-space"),
            Map.entry("security", "raftify.transport.ssl.bundle"),
            Map.entry("allowInsecure", "raftify.transport.allow-insecure"),
            Map.entry("bindAddress", "raftify.transport.bind-address"),
            Map.entry("maxFrameSize", "raftify.transport.max-frame-size"));

    private final Environment environment;

    InvalidSettingFailureAnalyzer(Environment environment) {
        this.environment = environment;
    }

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, InvalidSettingException cause) {
        String message = String.valueOf(cause.getMessage());
        for (RemovedProperty removed : RemovedProperty.values()) {
            if (message.endsWith(removed.step())) {
                return new FailureAnalysis(message.replace(removed.step(), "").strip(), removed.step(), cause);
            }
        }
        String property = PROPERTIES.getOrDefault(cause.setting(), cause.setting());
        return new FailureAnalysis("The property '" + property + "' cannot be used. " + message, remedy(cause), cause);
    }

    private String remedy(InvalidSettingException cause) {
        return switch (cause.setting()) {
            case "nodeId" ->
                "Set 'raftify.node-id' to the name of this member among the keys of"
                        + " 'raftify.cluster.peers', or list it there. A key with characters other than letters, digits,"
                        + " '-' and '.' must be written in brackets, as in 'raftify.cluster.peers[node_1]'."
                        + " A key in the name of an environment variable becomes lower case, so list all in one variable: RAFTIFY_CLUSTER_PEERS=app-0=host0:7400,app-1=host1:7400.";
            case "peers" ->
                "Set 'raftify.cluster.peers.<node id>' to host:port for every member, this one included,"
                        + " for example 'raftify.cluster.peers." + environment.getProperty("raftify.node-id", "n1")
                        + "=localhost:9090'. A new single member needs only 'raftify.standalone=true'.";
            case "join" -> "Add the address of any member: 'raftify.cluster.peers.<node id>=host:port'.";
            case "dataDir" ->
                "Set 'raftify.data-dir' to a directory of this member's own that outlives the process,"
                        + " for example './data/" + environment.getProperty("raftify.node-id", "n1")
                        + "', or 'raftify.storage.type' to 'memory' if everything may be lost.";
            case "storageType" ->
                "Set 'raftify.storage.type' to one of those, or add what brings the other: for 'rocksdb' the dependency"
                        + " 'io.raftify:raftify-rocksdb', for 'lmdb' the dependency 'io.raftify:raftify-lmdb'.";
            case "heartbeatInterval", "electionTimeout" ->
                "Set 'raftify.election.heartbeat-interval' to at most half of"
                        + " 'raftify.election.timeout', or leave it out: it is a tenth of the election timeout then.";
            case "stepAsideAfter" ->
                "Raise 'raftify.election.step-aside-after', or remove it. Give it a unit, as in '80s', because a number"
                        + " without a unit means milliseconds.";
            case "maxFrameSize" ->
                "Set 'raftify.transport.max-frame-size' to at least 'raftify.proposal.max-size' and"
                        + " 1MB more, or lower 'raftify.proposal.max-size'.";
            case "allowInsecure", "security" ->
                "Set 'raftify.transport.ssl.bundle' to an SSL bundle with this member's"
                        + " certificate, or, in a network where everybody may read and write the state,"
                        + " 'raftify.transport.allow-insecure' to true.";
            case "raftify.format.max-level" ->
                "Check your commands for the changes of level 4, and then set 'raftify.format.max-level' to 4 on every member.";
            default -> "Change '" + PROPERTIES.getOrDefault(cause.setting(), cause.setting()) + "'.";
        };
    }
}
