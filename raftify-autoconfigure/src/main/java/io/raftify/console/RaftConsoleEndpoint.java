package io.raftify.console;

import io.raftify.actuate.Quorum;
import io.raftify.actuate.Readiness;
import io.raftify.actuate.TablesDescriptor;
import io.raftify.node.DeploymentStatus;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.observe.BeanStatistics;
import io.raftify.seam.Impairment;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.util.MimeType;
import org.springframework.util.StringUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves the console. All its parts have the same path, so one access rule covers them, and they are found behind any proxy or
 * path mapping. Nothing here needs a quorum or waits for a command.
 */
@WebEndpoint(id = "raftconsole", defaultAccess = Access.READ_ONLY)
public final class RaftConsoleEndpoint {

    /** The property that gives the address of docs/troubleshooting.md, to which the findings link. */
    public static final String TROUBLESHOOTING_URL = "management.endpoint.raftconsole.troubleshooting-url";

    /** Not the application's, whose settings could rename the fields. */
    private static final JsonMapper JSON = new JsonMapper();

    /** The page reads these itself, so their own access rules apply. */
    private static final List<String> SIBLINGS = List.of("raftlocks", "rafttimers");

    private final InternalNode node;
    private final BeanStatistics statistics;
    private final @Nullable ReplicatedStateMachine stateMachine;
    private final ActivityHistory history;
    private final Supplier<@Nullable String> heapWarning;
    private final ObjectProvider<PathMappedEndpoints> endpoints;
    private final @Nullable String troubleshootingUrl;
    private final RecentCommands commands;

    /** The parts that the page loads. */
    public enum Part {
        STYLE,
        SCRIPT,
        DATA
    }

    record MemberCard(
            String id,
            @Nullable Role role,
            boolean available,
            @Nullable Long term,
            @Nullable Long applied,
            @Nullable Long lag,
            @Nullable Long silenceMillis,
            @Nullable String address,
            @Nullable String error) {}

    record Data(
            String cluster,
            String self,
            boolean ready,
            @Nullable Integer failuresTolerated,
            int pending,
            long logBytes,
            long snapshotIndex,
            List<Diagnosis.Finding> findings,
            List<MemberCard> members,
            DeploymentStatus deployment,
            long now,
            List<ActivityHistory.Sample> samples,
            List<RecentCommands.Row> commands,
            Map<String, Long> stateBytes,
            TablesDescriptor tables,
            Map<String, String> links) {}

    public RaftConsoleEndpoint(
            InternalNode node,
            BeanStatistics statistics,
            @Nullable ReplicatedStateMachine stateMachine,
            ActivityHistory history,
            Supplier<@Nullable String> heapWarning,
            ObjectProvider<PathMappedEndpoints> endpoints,
            @Nullable String troubleshootingUrl) {
        this.node = node;
        this.statistics = statistics;
        this.stateMachine = stateMachine;
        this.history = history;
        this.heapWarning = heapWarning;
        this.endpoints = endpoints;
        this.troubleshootingUrl = StringUtils.hasText(troubleshootingUrl) ? checked(troubleshootingUrl.strip()) : null;
        this.commands = new RecentCommands(node, stateMachine != null);
    }

    private static String checked(String url) {
        if (!url.matches("(?i)https?://[^\\s#/][^\\s#]*")) {
            throw new InvalidSettingException(
                    TROUBLESHOOTING_URL,
                    "The console cannot link to '" + url + "'. Set " + TROUBLESHOOTING_URL
                            + " to the http or https address of the page Troubleshooting, without a '#' part.");
        }
        return url;
    }

    /** Returns the page, or one of its parts. */
    @ReadOperation(produces = {"text/html", "text/css", "text/javascript", "application/json"})
    public WebEndpointResponse<Resource> console(@Nullable Part part) throws IOException {
        if (part == null) {
            return asset("console.html", "text/html");
        }
        return switch (part) {
            case STYLE -> asset("console.css", "text/css");
            case SCRIPT -> asset("console.js", "text/javascript");
            case DATA -> respond(JSON.writeValueAsBytes(data()), "application/json");
        };
    }

    private static WebEndpointResponse<Resource> asset(String name, String type) throws IOException {
        return respond(
                new ClassPathResource(name, RaftConsoleEndpoint.class).getContentAsByteArray(),
                type + ";charset=UTF-8");
    }

    private static WebEndpointResponse<Resource> respond(byte[] body, String type) {
        return new WebEndpointResponse<>(new ByteArrayResource(body), MimeType.valueOf(type));
    }

    private Data data() {
        NodeStatus status = node.status();
        Map<String, Impairment> impaired = node.impairedMembers();
        List<ActivityHistory.Sample> samples = history.samples();
        String refusal = stateMachine == null ? null : stateMachine.refusal();
        Diagnosis diagnosis = new Diagnosis(status, samples, history.plan());
        Map<String, String> warnings = node.warnings();
        diagnosis.checkStalls(node.stalledMembers());
        diagnosis.checkMember(node.redactedFailure(), warnings, refusal);
        diagnosis.checkWarnings(warnings, node.operatorWarnings().keySet());
        boolean member = !warnings.containsKey(Quorum.NOT_A_MEMBER);
        if (member) {
            diagnosis.checkCluster(impaired, node.divergedPeers());
        }
        diagnosis.checkCalls(stateMachine == null ? null : stateMachine.inProgress());
        diagnosis.checkUpkeep(node, heapWarning.get());
        if (stateMachine != null) {
            diagnosis.checkAgreement(stateMachine.agreement());
        }
        Quorum quorum = member ? Quorum.of(status, impaired) : null;
        return new Data(
                status.clusterName(),
                status.nodeId(),
                refusal == null && Readiness.of(status).ready() && !node.isPaused(),
                quorum == null ? null : quorum.failuresTolerated(),
                node.pendingProposals(),
                status.storage().sizeBytes(),
                status.snapshotIndex(),
                diagnosis.findings(),
                members(status),
                node.deployment(),
                history.now(),
                samples,
                commands.upTo(status.appliedIndex()),
                statistics.stateSizes(),
                TablesDescriptor.of(node, statistics.mapEntries(), statistics.mapBytes()),
                links());
    }

    private static List<MemberCard> members(NodeStatus status) {
        List<MemberCard> members = new ArrayList<>();
        long committed = status.commitIndex();
        for (PeerStatus peer : status.peers()) {
            Duration silence = peer.lastHeard();
            committed = Math.max(committed, Objects.requireNonNullElse(peer.commitIndex(), 0L));
            members.add(new MemberCard(
                    peer.nodeId(),
                    peer.role(),
                    Quorum.isAvailable(peer),
                    peer.term(),
                    peer.appliedIndex(),
                    peer.lag(),
                    silence == null ? null : silence.toMillis(),
                    peer.address(),
                    peer.lastError()));
        }
        members.add(new MemberCard(
                status.nodeId(),
                status.role(),
                true,
                status.term(),
                status.appliedIndex(),
                committed - status.appliedIndex(),
                null,
                null,
                null));
        members.sort(Comparator.comparing(MemberCard::id));
        return members;
    }

    /** The exposed siblings, relative to the page, and the troubleshooting guide. */
    private Map<String, String> links() {
        Map<String, String> links = new TreeMap<>();
        if (troubleshootingUrl != null) {
            links.put("troubleshooting", troubleshootingUrl);
        }
        endpoints.ifUnique(mapped -> {
            String own = Objects.requireNonNullElse(mapped.getRootPath(EndpointId.of("raftconsole")), "");
            String up = "../".repeat(Math.max(0, StringUtils.tokenizeToStringArray(own, "/").length - 1));
            for (String id : SIBLINGS) {
                String path = mapped.getRootPath(EndpointId.of(id));
                if (path != null) {
                    links.put(id, up + StringUtils.trimLeadingCharacter(path, '/'));
                }
            }
        });
        return links;
    }
}
