package io.raftify.member.recovery;

import io.raftify.internal.StartupWait;
import io.raftify.member.common.MemberContext;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.peers.Members;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.NodeStartException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the application before empty members found a cluster, because they cannot tell a first start from the loss of all disks. Only the
 * member that would create the cluster's id asks, and only once it has heard that all others are empty. Thread-safe.
 */
@NullMarked
public final class FoundingCheck {

    private static final Logger log = LoggerFactory.getLogger(FoundingCheck.class);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String self;
    private final DiskIdentity identity;
    private final Members members;
    private final PeerWatch peers;
    private final Executor disk;
    private final @Nullable Supplier<@Nullable String> guard;

    private volatile @Nullable String objection;
    private volatile boolean asking;
    private volatile long nextTry = System.nanoTime();

    /** @param guard see {@link io.raftify.seam.InternalNode#guardFounding}; null if there is none */
    FoundingCheck(MemberContext context, PeerParts peers, @Nullable Supplier<@Nullable String> guard) {
        this.self = context.self();
        this.identity = peers.identity();
        this.members = peers.members();
        this.peers = peers.watch();
        this.disk = context.disk();
        this.guard = guard;
    }

    /**
     * Call it before the member meets its peers. A member without peers is checked here, because its engine would lead at once.
     *
     * @param empty whether this member has no term, no entries and no backup
     * @throws NodeStartException if a member without peers may not found a cluster
     */
    public void checkStart(boolean empty) {
        if (guard == null || !empty) {
            identity.allowFounding();
        } else if (identity.awaitsFounding()) {
            StartupWait.run("raftify-" + self + "-founding", () -> objection = guard.get());
            String found = objection;
            if (found != null) {
                throw new NodeStartException(NodeStartException.Reason.NOT_FOUNDED, found);
            }
            identity.allowFounding();
        }
    }

    /** Asks on a thread of its own, because the application may list a remote store. Call it on the clock's thread. */
    public void look() {
        if (guard != null && !asking && System.nanoTime() - nextTry >= 0 && identity.awaitsFounding()) {
            asking = true;
            MemberThreads.applicationFactory(self + "-founding")
                    .newThread(() -> ask(guard))
                    .start();
        }
    }

    private void ask(Supplier<@Nullable String> application) {
        try {
            String found = application.get();
            if (found == null) {
                disk.execute(identity::allowFounding);
            } else if (!found.equals(objection)) {
                log.error("Member {}: {}", self, found);
            }
            objection = found;
        } catch (RejectedExecutionException busyOrClosing) {
            log.debug("Member {} founds its cluster later", self, busyOrClosing);
        } finally {
            nextTry = System.nanoTime() + RETRY_NANOS;
            asking = false;
        }
    }

    /** Why this member founds no cluster; empty if it has no objection. */
    public String objection() {
        return identity.awaitsFounding() ? Objects.requireNonNullElse(objection, "") : "";
    }

    /** The objection of whichever member has one, so that each status shows it; null if none has. */
    public @Nullable String warning() {
        String own = objection();
        if (!own.isEmpty()) {
            return own;
        }
        return members.others().stream()
                .filter(peers::isHeard)
                .map(peers::report)
                .filter(Objects::nonNull)
                .map(MemberReport::getNotFounded)
                .filter(theirs -> !theirs.isEmpty())
                .findFirst()
                .orElse(null);
    }
}
