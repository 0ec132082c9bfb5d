package io.raftify.replication.replay;

import io.raftify.replication.HistorySettings;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.state.StateImage;
import io.raftify.replication.state.UnclaimedData;
import io.raftify.replication.upgrade.AppliedCommands;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parks the member instead of dropping stored data that this version of the application has no field for. */
public final class DataLossCheck {

    private final AppliedCommands appliedCommands;
    private final Supplier<HistorySettings> settings;

    public DataLossCheck(AppliedCommands appliedCommands, Supplier<HistorySettings> settings) {
        this.appliedCommands = appliedCommands;
        this.settings = settings;
    }

    /** Checks a snapshot that was just read. A stream that no command has written holds only its initial state. */
    public void snapshot(StateImage.Replacement state) {
        require(
                "The snapshot",
                state.unclaimed().stream()
                        .filter(data ->
                                data.kind() != UnclaimedData.Kind.STREAM || appliedCommands.snapshotUses(data.name())));
    }

    /** Checks only the values in an image, for one whose bean fields are rebuilt by the replay. */
    public void values(String source, StateImage.Replacement state) {
        require(source, state.unclaimed().stream().filter(data -> data.kind() == UnclaimedData.Kind.VALUE_FIELD));
    }

    /** Deserializes the arguments of an entry and checks them. */
    public @Nullable Object[] arguments(long index, Supplier<@Nullable Object[]> deserializer) {
        try (UnknownFields unknown = UnknownFields.collect()) {
            @Nullable Object[] arguments = deserializer.get();
            if (!unknown.isEmpty()) {
                require(
                        "Entry " + index,
                        unknown.lost(field -> true).stream()
                                .map(name -> new UnclaimedData(UnclaimedData.Kind.VALUE_FIELD, name)));
            }
            return arguments;
        }
    }

    private void require(String source, Stream<UnclaimedData> unclaimed) {
        UnclaimedData.requireDiscarded(
                source, unclaimed.toList(), settings.get().discard());
    }
}
