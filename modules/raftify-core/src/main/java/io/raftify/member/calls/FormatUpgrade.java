package io.raftify.member.calls;

import io.raftify.internal.FormatFeature;
import io.raftify.internal.KeptChangesPart;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.member.peers.Announcements;
import io.raftify.member.peers.Members;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.FormatStatus;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when the {@link FormatLevel} rises: with the first entry of a new cluster, or at the operator's request. Thread-safe. */
public final class FormatUpgrade {

    private static final Logger log = LoggerFactory.getLogger(FormatUpgrade.class);

    /** How long the leader of a new cluster delays commands for a member whose level it does not know. */
    private static final long REPORT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int UNKNOWN = 0;

    private final String self;
    private final int limit;
    private final ExactlyOnce state;
    private final LevelFloor floor;
    private final Members members;
    private final PeerWatch peers;
    private final Announcements announcements;

    private volatile boolean leading;
    private volatile long leadingSince;

    /** The level that this leader puts on entries. For a new cluster, it is unknown until the members have reported. */
    private volatile int firstLevel = FormatLevel.LOWEST;

    private @Nullable FormatStatus logged;

    FormatUpgrade(String self, int limit, ExactlyOnce state, LevelFloor floor, PeerParts peers) {
        this.self = self;
        this.limit = limit;
        this.state = state;
        this.floor = floor;
        this.members = peers.members();
        this.peers = peers.watch();
        this.announcements = peers.announcements();
    }

    public int level() {
        return state.format().current();
    }

    /** The highest level that this member reports to its peers. */
    public int offered() {
        return Math.max(level(), Math.min(limit, state.format().supported()));
    }

    /** A member of preview 11 applies the lowest level, even if its settings offer less. */
    private int offeredBy(String peer) {
        MemberReport report = peers.report(peer);
        return report == null ? UNKNOWN : Math.max(FormatLevel.LOWEST, report.getSupportedFormatLevel());
    }

    /** A leader is announced only after it has applied the entries of all earlier terms, so it knows whether there were any. */
    public synchronized void leaderChanged(@Nullable String leader) {
        if (self.equals(leader)) {
            floor.upToDate();
            leadingSince = System.nanoTime();
            firstLevel = floor.looksNew() ? UNKNOWN : FormatLevel.LOWEST;
        }
        leading = self.equals(leader);
    }

    /**
     * The entry as the leader appends it; null if it must be retried because the first level is not known yet.
     *
     * @param named the level that the proposer has put on the entry; 0 for none
     */
    byte @Nullable [] stamp(byte[] entry, int named) {
        if (firstLevel != UNKNOWN && level() >= firstLevel) {
            return entry;
        }
        int target = leading && floor.refusal() == null ? target() : UNKNOWN;
        if (target == UNKNOWN) {
            return null;
        }
        return Math.max(level(), named) >= target ? entry : FormatLevel.stamp(entry, target, state.hasTablesInHeap());
    }

    /**
     * A new cluster does not wait long for a late member, and then starts without it. At a lower level, its commands would not be atomic.
     */
    private synchronized int target() {
        if (firstLevel == UNKNOWN) {
            firstLevel = commonLevel(System.nanoTime() - leadingSince >= REPORT_WAIT_NANOS);
        }
        return firstLevel;
    }

    /** The highest level that all members offer; unknown if that depends on a member that has not reported. */
    private int commonLevel(boolean withoutLateMembers) {
        List<Integer> offers = new ArrayList<>(List.of(offered()));
        members.others().forEach(peer -> offers.add(offeredBy(peer)));
        if (withoutLateMembers) {
            offers.removeIf(offer -> offer == UNKNOWN);
        }
        return offers.contains(FormatLevel.LOWEST) ? FormatLevel.LOWEST : Collections.min(offers);
    }

    public FormatStatus status(boolean caughtUp) {
        boolean decided = caughtUp && !floor.looksNew();
        int level = level();
        int offered = offered();
        // Data below the lowest level is raised without an operator.
        boolean pending = decided && level >= FormatLevel.LOWEST && level < offered;
        List<String> waitingFor = members.others().stream()
                .filter(peer -> pending && offeredBy(peer) < offered)
                .toList();
        return new FormatStatus(level, offered, pending, waitingFor, decided ? keptChanges() : List.of());
    }

    /** The members may run different builds, so a line that only other members have names them. */
    private List<String> keptChanges() {
        if (FormatFeature.ATOMIC_BY_DEFAULT.isOn(level())) {
            return List.of();
        }
        List<String> lines = new ArrayList<>(KeptChangesPart.read(announcements.own(KeptChangesPart.NAME)));
        Map<String, List<String>> peersByLine = new LinkedHashMap<>();
        for (String peer : members.others()) {
            for (String line : KeptChangesPart.read(announcements.announced(peer, KeptChangesPart.NAME))) {
                peersByLine.computeIfAbsent(line, first -> new ArrayList<>()).add(peer);
            }
        }
        lines.forEach(peersByLine::remove);
        peersByLine.forEach((line, having) -> lines.add("on " + String.join(", ", having) + ": " + line));
        return List.copyOf(lines);
    }

    /** Says what the cluster lacks while an upgrade is pending; null if none is. */
    public static @Nullable String warning(FormatStatus status) {
        if (!status.upgradePending()) {
            return null;
        }
        return "The cluster is at format level " + status.level() + ", so it lacks these features: "
                + FormatFeature.describeLevels(status.level() + 1, status.supported()) + ". "
                + (status.waitingFor().isEmpty()
                        ? "Every member supports level " + status.supported()
                        : "Not known to support level " + status.supported() + " yet: "
                                + String.join(", ", status.waitingFor()))
                + ". Run 'raftify upgrade' once you no longer need to roll back."
                + (status.keptChanges().isEmpty()
                        ? ""
                        : " First review the commands that 'raftify status' lists, because level 5 undoes their changes after an exception.");
    }

    /** Logs changes of the status. Called by one thread, once the member has caught up. */
    public void logChanges() {
        FormatStatus now = status(true);
        if (floor.looksNew() || now.equals(logged)) {
            return;
        }
        logged = now;
        if (now.upgradePending()) {
            log.info("Member {}: an upgrade is pending. {}", self, warning(now));
        } else {
            log.info("Member {}: the cluster is at format level {}", self, now.level());
        }
    }

    /**
     * Completes with false if no member offers a higher level.
     *
     * @param confirmed whether the operator accepts the {@linkplain FormatStatus#keptChanges() listed commands}
     */
    CompletableFuture<Boolean> upgrade(Calls calls, Reads reads, Duration timeout, boolean confirmed) {
        long deadline = System.nanoTime() + timeout.toNanos();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<?> unused = reads.readIndex(timeout)
                .exceptionally(failure -> {
                    throw new ProposalRejectedException(
                            "Format level not raised: the current level cannot be confirmed. " + failure.getMessage());
                })
                .thenCompose(index -> survey(deadline))
                .thenCompose(offers -> raise(calls, reads, offers, deadline, confirmed))
                .handle((raised, failure) ->
                        failure == null ? result.complete(raised) : result.completeExceptionally(failure.getCause()));
        return result;
    }

    /** Asks every member again, since one may have been rolled back after its last report. */
    private CompletableFuture<Map<String, Integer>> survey(long deadline) {
        Map<String, CompletableFuture<Boolean>> requests = new TreeMap<>();
        for (String peer : members.others()) {
            requests.put(
                    peer,
                    peers.refresh(peer)
                            .completeOnTimeout(false, remaining(deadline).toNanos(), TimeUnit.NANOSECONDS));
        }
        return CompletableFuture.allOf(requests.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    Map<String, Integer> offers = new TreeMap<>(Map.of(self, offered()));
                    requests.forEach((peer, answered) -> offers.put(peer, answered.join() ? offeredBy(peer) : UNKNOWN));
                    return offers;
                });
    }

    private CompletableFuture<Boolean> raise(
            Calls calls, Reads reads, Map<String, Integer> offers, long deadline, boolean confirmed) {
        int level = level();
        if (Collections.max(offers.values()) <= level) {
            return CompletableFuture.completedFuture(false);
        }
        int target = Collections.min(offers.values());
        if (target <= level) {
            throw rejection(offers, level);
        }
        if (!confirmed && FormatFeature.ATOMIC_BY_DEFAULT.isOn(target)) {
            requireNoKeptChanges();
        }
        // The entry has no command and so no result; the read tells whether it was applied.
        return calls.raiseFormatLevel(target, state.hasTablesInHeap(), remaining(deadline))
                .handle((none, ended) -> ended)
                .thenCompose(ended -> reads.readIndex(remaining(deadline)).handle((index, unread) -> {
                    if (level() < target) {
                        throw new OutcomeUnknownException("Format level " + target
                                + " is not confirmed; run 'raftify upgrade' again. "
                                + (unread != null ? unread : ended).getMessage());
                    }
                    return true;
                }));
    }

    /** The survey has just renewed the announcement of each member. */
    private void requireNoKeptChanges() {
        List<String> commands = keptChanges();
        if (!commands.isEmpty()) {
            throw new ProposalRejectedException(
                    "Format level not raised: at level 5, an exception undoes the changes of a command."
                            + " These commands and timers may rely on keeping them:\n  - "
                            + String.join("\n  - ", commands)
                            + "\nDeclare each with atomic = false to keep its changes. To accept the rollback of all that are listed,"
                            + " run 'raftify upgrade --confirm'.");
        }
    }

    private static ProposalRejectedException rejection(Map<String, Integer> offers, int level) {
        List<String> causes = new ArrayList<>();
        offers.forEach((member, offered) -> {
            if (offered == UNKNOWN) {
                causes.add(member + " does not answer (start or remove it)");
            } else if (offered <= level) {
                causes.add(member + " supports only level " + offered
                        + " (deploy the same raftify release and modules there, and check raftify.format.max-level )");
            }
        });
        return new ProposalRejectedException("Format level not raised: " + String.join("; ", causes) + ".");
    }

    private static Duration remaining(long deadline) {
        return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
    }
}
