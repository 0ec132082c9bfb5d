package io.raftify.replication.replay;

import io.raftify.node.CommittedCommand;
import io.raftify.node.RaftNode;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.HistorySettings;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.admission.KeyOrderCheck;
import io.raftify.replication.bytecode.CodeFingerprint;
import io.raftify.replication.divergence.Answers;
import io.raftify.replication.divergence.Checkpoints;
import io.raftify.replication.divergence.CpuBudget;
import io.raftify.replication.divergence.DigestSampler;
import io.raftify.replication.divergence.DivergenceWatch;
import io.raftify.replication.divergence.SharedSettings;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps edited code from rewriting the past. Commands that this member applied before are checked against the record of
 * what they produced; new ones are recorded. Methods are called under the state machine's monitor unless they say otherwise.
 */
public final class History {

    private static final Logger log = LoggerFactory.getLogger(History.class);

    private final ApplicationState state;
    private final StateGate gate;
    private final KeyOrderCheck keyOrders;
    private final HistorySettings settings;
    private final StateDigests digests;
    private final Checkpoints checkpoints;
    private final Answers answers;
    private final CodeVersion code;
    private final SharedSettings shared;

    /** The commands of raftify's own library beans. Only a format level changes their effect. */
    private final Set<String> ownCommands;

    private final DigestSampler sampler;
    private final StateCopies copies;
    private final CpuBudget copying = new CpuBudget();
    private final CommandRate rate = new CommandRate();
    private long copiedIndex;
    private final long startedAt = System.currentTimeMillis();

    /** Null without a data directory, and until the first entry: only then does this process hold the directory's lock. */
    private volatile @Nullable ReplayRecord record;

    /** Null unless a replay is in progress or was rejected. */
    private volatile @Nullable ReplayCheck check;

    private volatile @Nullable String unconfirmedReplay;

    public History(
            Collection<ReplicatedBean> beans,
            ApplicationState state,
            StateGate gate,
            KeyOrderCheck keyOrders,
            DataLossCheck dataLoss,
            HistorySettings settings,
            StateDigests digests,
            Checkpoints checkpoints,
            Answers answers,
            LongFunction<SharedSettings> identity) {
        answers.acceptResultsThrough(settings.acceptThrough());
        this.answers = answers;
        this.state = state;
        this.gate = gate;
        this.keyOrders = keyOrders;
        this.settings = settings;
        this.digests = digests;
        this.checkpoints = checkpoints;
        this.copies = new StateCopies(state, gate, dataLoss, digests);
        long fingerprint = CodeFingerprint.of(
                beans.stream().<Class<?>>map(ReplicatedBean::type).toList());
        this.code = new CodeVersion(fingerprint, digests.forms());
        this.shared = identity.apply(fingerprint);
        this.ownCommands = beans.stream()
                .filter(bean -> ReplicatedBean.isLibrary(bean.type()))
                .flatMap(bean -> bean.commands().values().stream())
                .map(ReplicatedMethod::command)
                .filter(command -> command.startsWith("raftify."))
                .collect(Collectors.toUnmodifiableSet());
        this.sampler = new DigestSampler(digests, checkpoints, this::withoutUnusedNewFields, this::recordDigests);
    }

    public CodeVersion version() {
        return new CodeVersion(code.fingerprint(), code.fields(), shared.build());
    }

    public void addWarningsTo(RaftNode node) {
        node.addWarning("replayUnchecked", () -> unconfirmedReplay);
        node.addWarning(
                "replayUnchecked", () -> record().map(ReplayRecord::warning).orElse(null));
        node.addWarning("checkFailing", digests::warning);
    }

    /** Lets members of other versions compare their state with this one's. */
    public void announce(DivergenceWatch watch, LongSupplier lastCommand) {
        watch.runs(this::version, shared, digests.looseForms(), keyOrders.all(), lastCommand);
        checkpoints.compareSizesFor(watch.versions());
    }

    /** Whether the state may still turn out to be wrong. Callable from any thread. */
    public boolean isUnverified() {
        return check != null;
    }

    /** The record, if it is open. Callable from any thread. */
    public Optional<ReplayRecord> record() {
        return Optional.ofNullable(record);
    }

    /** Called before a command touches the state. */
    public void applying(CommittedCommand command) {
        shared.fix();
        Path directory = settings.directory();
        if (record == null && directory != null) {
            open(directory, command);
        }
        answers.applying(command.index());
    }

    private void open(Path directory, CommittedCommand first) {
        try {
            CodeVersion version = version();
            ReplayRecord opened = new ReplayRecord(directory, version);
            ReplayCheck replay = new ReplayCheck(opened, first.index(), version, digests, copies, settings.discard());
            if (replay.lastIndex() >= first.index()) {
                check = replay;
                keyOrders.leaveToReplayCheck(replay.lastIndex());
                gate.holdStaleQueries();
            } else if (opened.isEmpty() && first.time() < startedAt) {
                log.info(
                        "This member has no replay record yet, so the entries from {} on are not checked against edited code",
                        first.index());
            }
            record = opened;
        } catch (IOException unreadable) {
            throw unreadable(unreadable);
        }
    }

    private UnsupportedEntryException unreadable(IOException cause) {
        return new UnsupportedEntryException(
                "The replay cannot be verified because " + settings.directory() + " is unreadable: " + cause
                        + ". Fix the cause, or delete that directory to replay without the check, then restart.",
                cause);
    }

    /**
     * Checks or records a command that was applied.
     *
     * @throws UnsupportedEntryException if it produced something else before; the state is not served any more
     */
    public void applied(CommittedCommand command, CommandOutcome outcome) {
        if (!outcome.getCodec().equals(ReplayCheck.SKIPPED)) {
            answers.applied(
                    command.index(),
                    outcome.getCommand(),
                    OutcomeHash.of(command, outcome).result());
        }
        ReplayCheck replay = check;
        if (replay != null) {
            try {
                verify(replay, command, outcome);
            } catch (UnsupportedEntryException rejected) {
                gate.condemn(String.valueOf(rejected.getMessage()));
                throw rejected;
            }
            answers.matchedRecord(command.index(), replay.recordedBy(command.index()), replay.isConfirmed());
            if (command.index() >= replay.lastIndex()) {
                unconfirmedReplay = replay.finish(ownCommands);
                endReplay();
            }
            if (command.index() <= replay.lastIndex()) {
                checkpoints.skip(command.index());
                return;
            }
        }
        ReplayRecord open = record;
        if (open != null) {
            open.add(command, outcome);
        }
        checkpoints.applied(command.index(), this::recordDigests);
        // At a high rate, batches fill and checkpoints follow each other within moments.
        if (!rate.isHighAt(command.time())) {
            sampler.applied(command.index(), command.time());
            if (open != null) {
                open.flushWithinBudget();
            }
        }
    }

    private void verify(ReplayCheck replay, CommittedCommand command, CommandOutcome outcome) {
        String difference;
        try {
            difference = replay.difference(command, outcome);
        } catch (IOException unreadable) {
            throw unreadable(unreadable);
        } catch (UnsupportedEntryException lostField) {
            if (!isOverruled(replay)) {
                throw lostField;
            }
            replay.abandon();
            return;
        }
        if (difference == null) {
            return;
        }
        if (isOverruled(replay)) {
            replay.abandon();
            return;
        }
        if (replay.lastIndex() > settings.acceptThrough()) {
            throw new UnsupportedEntryException("Replaying the log would change acknowledged data: " + difference
                    + ". Its code or a setting that it reads has changed, or it is not deterministic. Nothing is lost. Start the previous"
                    + " version and stop it gracefully, which writes a snapshot; or increment the command's version and keep the"
                    + " old behavior for upcast entries. To accept the difference, restart with raftify.replay.accept-through="
                    + replay.lastIndex() + ".");
        }
        log.warn(
                "The replay changes acknowledged data, as raftify.replay.accept-through={} allows: {}. Remove the property once every member has restarted.",
                settings.acceptThrough(),
                difference);
        replay.abandon();
    }

    /** The record of a build that did not decide the entry shows nothing that was acknowledged. */
    private boolean isOverruled(ReplayCheck replay) {
        return replay.isOfOtherCode()
                && answers.isOwnDecision()
                && answers.rollout().isOn();
    }

    /** The number of values in the heap state at its last digest. Callable from any thread. */
    public long heapValues() {
        return sampler.size();
    }

    private void endReplay() {
        check = null;
        keyOrders.leaveToReplayCheck(0);
        gate.releaseStaleQueries();
    }

    /** The state was replaced by a snapshot. The next entry starts a new check from there. */
    public void restored(boolean copied) {
        record().ifPresent(ReplayRecord::close);
        record = null;
        endReplay();
        sampler.restored();
        if (copied) {
            sampler.copied();
        }
    }

    /** No command has followed the one at this index for a moment. */
    public void idle(long index) {
        if (check == null) {
            sampler.announce(index);
            if (index != copiedIndex && copying.isAvailable()) {
                copying.spend(() -> copy(index));
            }
        }
    }

    /** A leader or a query waits for a digest of the state after the command at this index. */
    public void compare(long index) {
        if (check == null) {
            sampler.announceNow(index);
        }
    }

    /** The record ends with the command at this index. */
    public void closing(long index) {
        if (check == null && record != null) {
            sampler.closing(index);
            copy(index);
        }
    }

    private void copy(long index) {
        copiedIndex = index;
        if (sampler.isSmall()) {
            record().ifPresent(open -> copies.copy(index, open));
        }
    }

    private void recordDigests(long index, Map<String, byte[]> fields) {
        record().ifPresent(open -> open.add(index, withoutUnusedNewFields(fields)));
    }

    /** Different initial values of a new field can still be fixed by a deployment; {@code CommandAdmission} reports them. */
    private Map<String, byte[]> withoutUnusedNewFields(Map<String, byte[]> fields) {
        Map<String, byte[]> kept = new LinkedHashMap<>(fields);
        for (FieldForm field : code.fields()) {
            if (state.isNew(field.name()) && StateDigests.shortened(fields.get(field.name())) == field.initial()) {
                kept.remove(field.name());
            }
        }
        return kept;
    }
}
