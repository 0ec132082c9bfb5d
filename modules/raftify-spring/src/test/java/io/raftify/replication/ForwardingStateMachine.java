package io.raftify.replication;

import io.raftify.node.CommittedCommand;
import io.raftify.node.Standby;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A correct wrapper, which forwards every method. */
@NullMarked
public class ForwardingStateMachine implements StateMachine {

    private final StateMachine target;

    public ForwardingStateMachine(StateMachine target) {
        this.target = target;
    }

    @Override
    public byte[] apply(CommittedCommand command) {
        return target.apply(command);
    }

    @Override
    public StateSnapshot snapshot() {
        return target.snapshot();
    }

    @Override
    public void restore(StoredSnapshot snapshot) throws IOException {
        target.restore(snapshot);
    }

    @Override
    public void attach(StateTables tables) {
        target.attach(tables);
    }

    @Override
    public void useFormatLevel(int level) {
        target.useFormatLevel(level);
    }

    @Override
    public boolean canSnapshot() {
        return target.canSnapshot();
    }

    @Override
    public boolean isBlockedByQuery(Duration patience) {
        return target.isBlockedByQuery(patience);
    }

    @Override
    public boolean isSnapshotOfOtherCode() {
        return target.isSnapshotOfOtherCode();
    }

    @Override
    public Standby standby() {
        return target.standby();
    }

    @Override
    public StateAgreement agreement() {
        return target.agreement();
    }

    @Override
    public void invalidate(String reason) {
        target.invalidate(reason);
    }

    @Override
    public void acceptState() {
        target.acceptState();
    }

    @Override
    public boolean mayUseDiskReserve(byte[] command, Set<String> chosen) {
        return target.mayUseDiskReserve(command, chosen);
    }
}
