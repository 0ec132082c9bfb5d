package io.raftify.replication.deploy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.DeploymentStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.Standby;
import io.raftify.replication.divergence.Answers;
import io.raftify.replication.divergence.Checkpoints;
import io.raftify.replication.divergence.PeerVersions;
import io.raftify.replication.divergence.Rollout;
import io.raftify.replication.divergence.Verification;
import io.raftify.replication.wire.BuildReport;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import io.raftify.replication.wire.PeerQuestion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Connects the parts of a deployment to the member and to the calls of the application. Thread-safe. */
public final class Deployment implements Standby, Rollout, AutoCloseable {

    private static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int LONGEST_OBSTACLE = 1_000;
    private static final String UNFIT = "it is parked, because its build cannot hold the state. Deploy the deciding"
            + " build on it, or declare the schema change that its log names.";

    private final Verification verification;
    private final LocalState state;
    private final BooleanSupplier releaseEvents;
    private final Builds builds;
    private final StateCopier copier;
    private final Confirmation confirmation;
    private final BuildSwitch buildSwitch;
    private final CopySnapshots snapshots;
    private final Progress progress;
    private final Loop copying = new Loop("raftify-standby", this::copy);
    private final Loop switching = new Loop("raftify-switch", this::advance);

    /** Stays null behind a state machine that wraps the beans' and does not pass this object on. That member cannot stand by. */
    private volatile Standby.@Nullable Host host;

    private volatile boolean caughtUp;
    private volatile boolean closing;
    private volatile boolean snapshotRefused;
    private volatile boolean triedOtherBuild;
    private volatile boolean quiet;
    private volatile boolean wasOn;

    /**
     * To be called before the member starts.
     *
     * @param releaseEvents delivers the events of verified commands, and returns whether others still wait
     */
    public Deployment(
            RaftNode member,
            Verification verification,
            Answers answers,
            Checkpoints checkpoints,
            PeerVersions versions,
            LocalState state,
            BooleanSupplier releaseEvents) {
        this.verification = verification;
        this.state = state;
        this.releaseEvents = releaseEvents;
        this.builds = new Builds(member, this::host, answers::build);
        this.copier = new StateCopier(member, this::host, builds, verification, answers, state);
        this.confirmation = new Confirmation(this::host, verification, checkpoints, versions, state);
        this.buildSwitch = new BuildSwitch(member, this::host, builds, verification, answers, confirmation, copier);
        this.snapshots = new CopySnapshots(member, this::host, builds, verification, copier);
        this.progress = new Progress(this::host, builds);
        member.addNotice(DeploymentStatus.WARNING, () -> status().waitingFor());
        member.addWarning(DeploymentStatus.WARNING, () -> host == null ? null : progress.obstacle());
    }

    private Standby.Host host() {
        return Objects.requireNonNull(host, "The member has not started");
    }

    @Override
    public void attach(Standby.Host attached) {
        host = attached;
        builds.publish();
        wasOn = isOn();
    }

    /** As {@link #isOn}, but cheap, and a tenth of a second behind. */
    public boolean wasOn() {
        return wasOn;
    }

    @Override
    public boolean isOn() {
        return host != null && builds.allCanStandBy();
    }

    /** Whether the peer runs another build, and stands by instead of parking at what it cannot apply. */
    public boolean canStandBy(String peer) {
        return isOn() && builds.runsOtherBuild(peer);
    }

    public boolean skipsCommands() {
        return copier.standsBy() && !builds.leaderRunsOwn();
    }

    /** Whether the leader, or a majority of the voters, passes the test. This member passes it. */
    public boolean mayDecide(Predicate<String> peerTest) {
        Predicate<String> test = id -> id.equals(host().self()) || peerTest.test(id);
        String leader = host().leader();
        return (leader != null && test.test(leader))
                || host().voters().stream().filter(test).count() >= builds.quorum();
    }

    /** Whether another build is involved. Cheap, but a tenth of a second behind. */
    public boolean isUnderWay() {
        return !quiet && host != null;
    }

    @Override
    public void check() {
        if (host == null) {
            return;
        }
        if (snapshotRefused
                && host().isStopped()
                && isOn()
                && !host().self().equals(host().leader())
                && builds.of(host().leader()).getBuild() != 0) {
            boolean fits = builds.leaderRunsOwn();
            if (fits || !triedOtherBuild) {
                snapshotRefused = !fits;
                triedOtherBuild = true;
                copier.replaceUnreadableSnapshot(fits);
            }
        }
        if (copier.hasWork()) {
            copying.wake();
        }
        wasOn = isOn();
        boolean eventsWait = releaseEvents.getAsBoolean();
        if (caughtUp && (eventsWait || !verification.wasMatched())) {
            confirmation.requestIfCheap();
        }
        if (caughtUp
                && wasOn
                && !verification.hasForeignDoubt()
                && verification.awaitsForeignResults()
                && !host().isStopped()) {
            var unused = verification.request(false);
        }
        announce();
        quiet = !builds.isMixed() && !verification.hasForeignDoubt() && !copier.needsCopy() && !host().hasUnsavedCopy();
        if (!quiet) {
            switching.wake();
        }
    }

    @Override
    public void wake() {
        if (host == null) {
            return;
        }
        copying.wake();
        switching.wake();
    }

    @Override
    public boolean comparesCheaply() {
        return wasOn && !state.isLarge();
    }

    @Override
    public void refreshPeers() {
        if (host != null) {
            host().refreshPeers();
        }
    }

    private long copy() {
        if (!copier.hasWork()) {
            return Loop.DONE;
        }
        long pause = copier.run();
        switching.wake();
        return pause;
    }

    private long advance() {
        boolean commandsWait = isOn() && buildSwitch.run();
        snapshots.run();
        announce();
        return commandsWait && copier.obstacle() == null ? SOON_NANOS : Loop.DONE;
    }

    /** Whether this member can read neither its own snapshot nor a copy from the deciding build. */
    private boolean isUnfit() {
        return snapshotRefused
                && triedOtherBuild
                && !copier.standsBy()
                && host().isStopped()
                && builds.isMixed()
                && !builds.leaderRunsOwn();
    }

    private synchronized void announce() {
        String obstacle = Objects.requireNonNullElse(copier.obstacle(), isUnfit() ? UNFIT : "");
        boolean comparable = !verification.hasForeignDoubt() || verification.wasMatched();
        boolean ownLeader = builds.leaderRunsOwn();
        builds.announce(BuildReport.newBuilder()
                .setStandby(copier.standsBy())
                .setLeaving(closing)
                .setPrepared(caughtUp
                        && !closing
                        && (copier.standsBy() ? copier.isCurrent() && !snapshots.delaysSwitch() : comparable))
                .setSettled(
                        ownLeader && !verification.hasForeignDoubt() && !host().isStopped() && !host().hasUnsavedCopy())
                .setObstacle(obstacle.substring(0, Math.min(obstacle.length(), LONGEST_OBSTACLE)))
                .setDecidedTerm(buildSwitch.decidedTerm()));
    }

    @Override
    public @Nullable String refusal(long term) {
        if (host == null) {
            return null;
        }
        if (closing && isOn()) {
            return "it has begun its shutdown snapshot";
        }
        if (host().hasUnsavedCopy()) {
            return "it is writing a snapshot of its predecessor's state";
        }
        return buildSwitch.decides(term) || !builds.isMixed()
                ? null
                : "it hands over to a member of the deciding build";
    }

    /** Reports whether this build could read the latest snapshot. */
    public void snapshotRefused(boolean refused) {
        snapshotRefused = refused;
    }

    /** A command after the shutdown snapshot would be replayed by the next build, which may give another result. */
    public void decideNoMore() {
        closing = true;
    }

    @Override
    public void atComparison() {
        if (host != null) {
            var unused = releaseEvents.getAsBoolean();
            confirmation.atComparison();
            if (verification.isAwaited() && !verification.isSuspect() && comparesCheaply() && builds.leaderRunsOwn()) {
                confirmation.compareWithLeader();
            }
        }
    }

    /** Whether a query has to {@link #awaitVerification}. */
    public boolean isInDoubt() {
        return verification.hasForeignDoubt() && (isOn() || copier.standsBy());
    }

    /**
     * Waits until the state has no unverified effect of another build's commands.
     *
     * @return to be run once the query holds the state lock, or has given up
     * @throws ReadUnavailableException if that takes too long
     */
    public Runnable awaitVerification(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Runnable started = confirmation.enter();
        String reason =
                "this member runs another build than the one that decided the last commands, and its state is not verified yet. Retry, or ask the leader.";
        try {
            while (System.nanoTime() - deadline < 0 && copier.obstacle() == null) {
                if (!verification.hasForeignDoubt()) {
                    return started;
                }
                if (copier.hasWork()) {
                    copying.wake();
                } else {
                    confirmation.request();
                }
                verification.awaitChange();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            reason = "the caller was interrupted.";
        }
        started.run();
        throw new ReadUnavailableException(
                "The query was not answered: " + Objects.requireNonNullElse(copier.obstacle(), reason));
    }

    /** Whether the leader should answer queries, because this member cannot, or would need a digest or copy of a large heap for each. */
    public boolean prefersLeader(boolean toleratesStaleState) {
        if (copier.mode() == Standby.Mode.FORWARDING
                || (copier.isOverdue() && !toleratesStaleState && !host().self().equals(host().leader()))) {
            return true;
        }
        boolean costly = isInDoubt() || (copier.standsBy() && !toleratesStaleState);
        return costly && state.isLarge() && !builds.leaderRunsOwn();
    }

    /** See {@link LocalState#query}. */
    public CommandOutcome askLeader(CommandEnvelope query, Duration timeout) throws IOException {
        String leader = host().leader();
        if (leader == null || leader.equals(host().self())) {
            throw new IOException("no other member leads");
        }
        return CommandOutcome.parseFrom(host().query(
                        leader,
                        PeerQuestion.newBuilder().setQuery(query).build().toByteArray(),
                        timeout));
    }

    @Override
    public byte[] answer(byte[] bytes) throws IOException {
        PeerQuestion question = PeerQuestion.parseFrom(bytes);
        return switch (question.getQuestionCase()) {
            case DIGESTS_AT ->
                confirmation.verifiedDigestsAt(question.getDigestsAt()).toByteArray();
            case POSITION -> buildSwitch.position().toByteArray();
            case QUERY -> state.query(question.getQuery()).toByteArray();
            case QUESTION_NOT_SET -> throw new IOException("its release does not know the question");
        };
    }

    @Override
    public Standby.@Nullable Objection review(String proposer, ByteBuffer command) {
        if (quiet && proposer.equals(host().self())) {
            return null;
        }
        String problem;
        try {
            CommandEnvelope envelope = CommandEnvelope.parseFrom(command);
            problem = state.problemWith(envelope);
            CommandEnvelope amended = problem == null ? state.withOwnRollback(envelope) : null;
            if (amended != null && isOn() && builds.of(proposer).getBuild() != build()) {
                return new Standby.Amended(ByteBuffer.wrap(amended.toByteArray()));
            }
        } catch (InvalidProtocolBufferException unreadable) {
            problem = "it is not a command of a replicated bean";
        }
        return problem == null || !isOn()
                ? null
                : new Standby.Unsupported(
                        "build " + Builds.name(build()) + " decides commands, and " + problem
                                + ". The call works once a majority of the voters runs a build that accepts it",
                        buildSwitch.isImminent());
    }

    @Override
    public long build() {
        return builds.own();
    }

    @Override
    public Standby.Mode mode() {
        return copier.mode();
    }

    @Override
    public boolean isFaithful() {
        return !verification.isSuspect() && state.refusal() == null;
    }

    @Override
    public long faithfulThrough() {
        return verification.verifiedThrough();
    }

    @Override
    public void beforeCommand(long index, ByteBuffer note) {
        copier.beforeCommand(index, note);
    }

    @Override
    public void awaited() {
        copying.wake();
    }

    @Override
    public boolean holdsReadiness() {
        caughtUp = true;
        return progress.holdsReadiness();
    }

    @Override
    public boolean canBeTrusted() {
        return copier.canBeTrusted();
    }

    @Override
    public boolean trust() {
        return copier.trust();
    }

    @Override
    public DeploymentStatus status() {
        return host == null ? DeploymentStatus.UNKNOWN : progress.status();
    }

    @Override
    public void close() {
        copying.close();
        switching.close();
    }
}
