package io.raftify.chaos.phase;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftify.chaos.phase.Hold.Point;
import io.raftify.node.CommittedCommand;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A list of lines, optionally also in a table, that can be held in each of its callbacks. */
final class HeldLedger implements StateMachine {

    private static final String TABLE = "lines";

    private final Hold hold;
    private final boolean usesTables;
    private final List<String> lines = new ArrayList<>();
    private StateTables tables;
    private volatile StateAgreement agreement = StateAgreement.NO_DIFFERENCE;

    HeldLedger(Hold hold, boolean usesTables) {
        this.hold = hold;
        this.usesTables = usesTables;
    }

    void diverge() {
        agreement = new StateAgreement(StateAgreement.Kind.NEEDS_OPERATOR, "the test says so");
    }

    @Override
    public StateAgreement agreement() {
        return agreement;
    }

    @Override
    public synchronized void attach(StateTables attached) {
        tables = attached;
    }

    @Override
    public void useFormatLevel(int level) {
        hold.pass(Point.RAISE_FORMAT_LEVEL);
    }

    @Override
    public byte[] apply(CommittedCommand command) {
        hold.pass(Point.APPLY);
        synchronized (this) {
            lines.add(new String(command.bytes(), UTF_8));
            if (usesTables) {
                tables.table(TABLE).put(command.bytes(), command.bytes());
            }
        }
        return new byte[0];
    }

    @Override
    public synchronized StateSnapshot snapshot() {
        byte[] fixed = String.join("\n", lines).getBytes(UTF_8);
        return out -> {
            hold.pass(Point.WRITE_SNAPSHOT);
            out.write(fixed);
        };
    }

    @Override
    public void restore(StoredSnapshot snapshot) throws IOException {
        hold.pass(Point.RESTORE);
        try (InputStream in = snapshot.open()) {
            List<String> restored = new String(in.readAllBytes(), UTF_8).lines().toList();
            synchronized (this) {
                lines.clear();
                lines.addAll(restored);
                tables = Objects.requireNonNull(snapshot.tables());
            }
        }
        agreement = StateAgreement.NO_DIFFERENCE;
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    synchronized List<String> missingFromTable() {
        return lines.stream()
                .filter(line -> usesTables && tables.table(TABLE).get(line.getBytes(UTF_8)) == null)
                .toList();
    }
}
