package io.raftify.test;

import io.raftify.node.CommittedCommand;
import io.raftify.node.Standby;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedFields;
import io.raftify.replication.ReplicatedFields.ReplicatedField;
import io.raftify.replication.atomic.RollbackRules;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.timers.TimerTable;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps a state machine, and reports each rollback that leaves a field with another digest. Only tests use it, because it hashes the
 * whole state before every atomic entry.
 */
final class RollbackCheck implements StateMachine {

    private static final Logger log = LoggerFactory.getLogger(RollbackCheck.class);

    private final StateMachine next;
    private final ReplicatedBeans beans;
    private final IncompleteRollbacks findings;
    private volatile int formatLevel = 1;
    private boolean warned;

    /** Whether the next entry can be the cluster's first command, which replaces the state with that of its proposer. */
    private volatile boolean mayBegin = true;

    RollbackCheck(StateMachine next, ReplicatedBeans beans, IncompleteRollbacks findings) {
        this.next = next;
        this.beans = beans;
        this.findings = findings;
    }

    @Override
    public byte[] apply(CommittedCommand command) {
        Map<String, String> before = attempt(() -> isChecked(command) ? digests() : null);
        byte[] result = next.apply(command);
        mayBegin = false;
        IncompleteRollbacks.Finding finding = before == null ? null : attempt(() -> compare(before, result));
        if (finding != null) {
            findings.add(command.id(), finding);
        }
        return result;
    }

    /** A migrated entry rolls back only some fields. */
    private boolean isChecked(CommittedCommand command) throws IOException {
        CommandEnvelope entry = CommandEnvelope.parseFrom(command.bytes());
        return !mayBegin && RollbackRules.isAtomic(entry, formatLevel) && !entry.getMigrated();
    }

    private Map<String, String> digests() {
        return ReplicatedFields.read(
                beans,
                fields -> fields.stream()
                        .filter(RollbackCheck::isComparable)
                        .collect(Collectors.toMap(RollbackCheck::nameOf, ReplicatedField::digest)));
    }

    private IncompleteRollbacks.@Nullable Finding compare(Map<String, String> before, byte[] result)
            throws IOException {
        CommandOutcome outcome = CommandOutcome.parseFrom(result);
        if (!outcome.hasException()) {
            return null;
        }
        List<String> changed = ReplicatedFields.read(
                beans,
                fields -> fields.stream()
                        .filter(field -> differs(field, before))
                        .filter(field -> !FailedJobs.areIn(field.value()))
                        .map(RollbackCheck::nameOf)
                        .sorted()
                        .toList());
        return changed.isEmpty()
                ? null
                : new IncompleteRollbacks.Finding(
                        outcome.getCommand(), outcome.getException().getType(), changed);
    }

    private static boolean differs(ReplicatedField field, Map<String, String> before) {
        String former = before.get(nameOf(field));
        return former != null && isComparable(field) && !former.equals(field.digest());
    }

    /** A timer is consumed even if it throws. A value that cannot be hashed has only a placeholder for its digest. */
    private static boolean isComparable(ReplicatedField field) {
        return field.beanClass() != TimerTable.class
                && StateDigests.shortened(HexFormat.of().parseHex(field.digest())) != 0;
    }

    /** Returns {@code bean.field}, or the bean's name for its streamed state. */
    private static String nameOf(ReplicatedField field) {
        return field.name() == null ? field.bean() : field.bean() + "." + field.name();
    }

    /** Returns null if the step fails. A digest runs the application's code, and any failure here would stop the member. */
    private <T> @Nullable T attempt(Callable<@Nullable T> step) {
        try {
            return step.call();
        } catch (Exception | Error failure) {
            if (!warned) {
                warned = true;
                log.warn(
                        "The test kit does not check a rollback, because it cannot compute the digests of the state."
                                + " Correct the cause below.",
                        failure);
            }
            return null;
        }
    }

    @Override
    public void attach(StateTables tables) {
        next.attach(tables);
    }

    @Override
    public void useFormatLevel(int level) {
        formatLevel = level;
        next.useFormatLevel(level);
    }

    @Override
    public boolean isBlockedByQuery(Duration patience) {
        return next.isBlockedByQuery(patience);
    }

    @Override
    public boolean canSnapshot() {
        return next.canSnapshot();
    }

    @Override
    public boolean isSnapshotOfOtherCode() {
        return next.isSnapshotOfOtherCode();
    }

    @Override
    public StateAgreement agreement() {
        return next.agreement();
    }

    @Override
    public void invalidate(String reason) {
        next.invalidate(reason);
    }

    @Override
    public void acceptState() {
        next.acceptState();
    }

    @Override
    public boolean mayUseDiskReserve(byte[] command, Set<String> chosen) {
        return next.mayUseDiskReserve(command, chosen);
    }

    @Override
    public Standby standby() {
        return next.standby();
    }

    @Override
    public StateSnapshot snapshot() {
        return next.snapshot();
    }

    @Override
    public void restore(StoredSnapshot snapshot) throws IOException {
        next.restore(snapshot);
        mayBegin = true;
    }
}
