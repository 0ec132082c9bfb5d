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
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands before a state machine and warns of each command that had changed state before it threw, since the change stays. Not part
 * of a member in production: it hashes the whole state after every entry.
 */
final class PartialChanges implements StateMachine {

    private static final Logger log = LoggerFactory.getLogger(PartialChanges.class);

    private final StateMachine next;
    private final ReplicatedBeans beans;
    private final Set<String> reported = new HashSet<>();
    private @Nullable Map<String, String> before;

    PartialChanges(StateMachine next, ReplicatedBeans beans) {
        this.next = next;
        this.beans = beans;
    }

    @Override
    public byte[] apply(CommittedCommand command) {
        Map<String, String> former = before != null ? before : digests();
        byte[] result = next.apply(command);
        Map<String, String> now = digests();
        before = now;
        CommandOutcome outcome = outcome(result);
        if (outcome.hasException() && !now.equals(former) && reported.add(outcome.getCommand())) {
            log.warn(
                    "The command '{}' threw an exception after it had changed {}, and the change stays. Let it check first"
                            + " and then change, or remove atomic = false.",
                    outcome.getCommand(),
                    now.entrySet().stream()
                            .filter(field -> !field.getValue().equals(former.get(field.getKey())))
                            .map(Map.Entry::getKey)
                            .toList());
        }
        return result;
    }

    private static CommandOutcome outcome(byte[] result) {
        try {
            return CommandOutcome.parseFrom(result);
        } catch (IOException impossible) {
            throw new IllegalStateException("The state machine returned no outcome", impossible);
        }
    }

    /** By {@code bean.field}, and by bean for the state that it writes itself. */
    private Map<String, String> digests() {
        return ReplicatedFields.read(beans, fields -> {
            Map<String, String> digests = new TreeMap<>();
            fields.forEach(field -> digests.put(
                    field.name() == null ? field.bean() : field.bean() + "." + field.name(), field.digest()));
            return digests;
        });
    }

    @Override
    public void attach(StateTables tables) {
        next.attach(tables);
    }

    @Override
    public void useFormatLevel(int level) {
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
        before = null;
        next.restore(snapshot);
    }
}
