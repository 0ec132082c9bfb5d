package io.raftify.replication.replay;

import io.raftify.replication.model.StateGate;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.state.StateImage;
import io.raftify.replication.state.UnwritableStateException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes and reads the {@link RecordedState}. Called while no command runs. */
final class StateCopies implements ReplayCheck.CopyReader {

    private static final Logger log = LoggerFactory.getLogger(StateCopies.class);

    private final ApplicationState state;
    private final StateGate gate;
    private final DataLossCheck dataLoss;
    private final StateDigests digests;
    private final StateImage image;

    StateCopies(ApplicationState state, StateGate gate, DataLossCheck dataLoss, StateDigests digests) {
        this.state = state;
        this.gate = gate;
        this.dataLoss = dataLoss;
        this.digests = digests;
        this.image = new StateImage(state, List.of());
    }

    /** Copies a small state to the record. Streamed state may have any size, and rules a copy out. */
    void copy(long index, ReplayRecord record) {
        try {
            if (!image.isStreamed() && state.storedMaps().isSmall()) {
                RecordedState.of(index, image.captureUnverified()).ifPresent(record::add);
            }
        } catch (UnwritableStateException reportedByTheDigests) {
            log.debug("The state after entry {} is not copied", index, reportedByTheDigests);
        }
    }

    /** Puts the copy in place for as long as it takes to hash it. */
    @Override
    public Map<String, byte[]> digestsOf(RecordedState copy) throws IOException {
        if (!state.storedMaps().isSmall()) {
            throw new IOException("the stored maps are too large to compare");
        }
        StateImage.Replacement recorded = image.read(copy.image()::newInput);
        dataLoss.values("The state after entry " + copy.index(), recorded);
        StateImage.Replacement replayed = image.copy();
        return gate.alone(() -> {
            try {
                recorded.putInPlace();
                return digests.capture().digests();
            } finally {
                replayed.putInPlace();
            }
        });
    }
}
