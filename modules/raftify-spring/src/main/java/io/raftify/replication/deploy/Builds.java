package io.raftify.replication.deploy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.RaftNode;
import io.raftify.node.Standby;
import io.raftify.replication.upgrade.Announced;
import io.raftify.replication.wire.BuildReport;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The builds that the members announce. A member that is down counts with its last one. Thread-safe. */
final class Builds {

    private static final String PART = "deployment";

    /** Every release announces this part, so a member that has only that one cannot stand by. */
    private static final String HEARD_PART = "build";

    private final Announced<BuildReport> reports = new Announced<>(PART, HEARD_PART, Builds::parse);
    private final RaftNode member;
    private final Supplier<Standby.Host> host;
    private final LongSupplier build;
    private volatile BuildReport own;

    Builds(RaftNode member, Supplier<Standby.Host> host, LongSupplier build) {
        this.member = member;
        this.host = host;
        this.build = build;
        this.own = BuildReport.newBuilder().setBuild(own()).build();
    }

    /** Tells the peers that this member can stand by. */
    synchronized void publish() {
        member.announce(PART, own.toByteArray());
    }

    static String name(long build) {
        return HexFormat.of().toHexDigits((int) build);
    }

    long own() {
        return build.getAsLong();
    }

    synchronized void announce(BuildReport.Builder report) {
        BuildReport next = report.setBuild(own()).build();
        if (!next.equals(own)) {
            own = next;
            member.announce(PART, next.toByteArray());
            if (isMixed()) {
                host.get().refreshPeers();
            }
        }
    }

    /** Has the build 0 if the member has announced none. */
    BuildReport of(@Nullable String id) {
        if (host.get().self().equals(id)) {
            return own;
        }
        BuildReport heard = id == null ? null : reports.hear(member, id);
        return heard == null ? BuildReport.getDefaultInstance() : heard;
    }

    boolean leaderRunsOwn() {
        return of(host.get().leader()).getBuild() == own();
    }

    private static BuildReport parse(byte[] announced) {
        try {
            return BuildReport.parseFrom(announced);
        } catch (InvalidProtocolBufferException ofALaterRelease) {
            return BuildReport.getDefaultInstance();
        }
    }

    /** By member, for those that have announced a build. */
    SortedMap<String, BuildReport> all() {
        SortedMap<String, BuildReport> all = new TreeMap<>(Map.of(host.get().self(), own));
        host.get().peers().forEach(peer -> all.put(peer, of(peer)));
        all.values().removeIf(report -> report.getBuild() == 0);
        return all;
    }

    /** Whether there are peers, and none is known to be unable to stand by. */
    boolean allCanStandBy() {
        Collection<String> peers = host.get().peers();
        return !peers.isEmpty()
                && peers.stream()
                        .map(peer -> reports.hear(member, peer))
                        .allMatch(heard -> heard == null || heard.getBuild() != 0);
    }

    boolean runsOtherBuild(String peer) {
        long theirs = of(peer).getBuild();
        return theirs != 0 && theirs != own();
    }

    boolean isMixed() {
        return host.get().peers().stream().anyMatch(this::runsOtherBuild);
    }

    int quorum() {
        return host.get().voters().size() / 2 + 1;
    }

    List<String> votersOf(long build) {
        return host.get().voters().stream()
                .filter(id -> of(id).getBuild() == build)
                .sorted()
                .toList();
    }

    /** The build of a majority of the voters; 0 if there is none. */
    long ofMajority() {
        return host.get().voters().stream()
                .mapToLong(id -> of(id).getBuild())
                .distinct()
                .filter(build -> votersOf(build).size() >= quorum())
                .findFirst()
                .orElse(0);
    }
}
