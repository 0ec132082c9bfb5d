package io.raftify.replication.replay;

import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.HistorySettings;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.state.StateImage;
import io.raftify.replication.state.UnclaimedData;
import io.raftify.replication.upgrade.AppliedCommands;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stops the member instead of losing stored data that this version of the application has no field for, or would change. */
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

    /**
     * Checks the snapshot with which a member starts.
     *
     * @throws IOException if an edited constructor changes a value, which fails the start as a changed type does
     */
    public void constructors(StateImage.Replacement state) throws IOException {
        String refusal = refusalOfChanges("The snapshot", state);
        if (refusal != null) {
            throw new IOException(refusal);
        }
    }

    private @Nullable String refusalOfChanges(String source, StateImage.Replacement state) {
        Set<String> changed = state.changedComponents();
        Set<String> discarded = settings.get().discard();
        List<String> undeclared =
                changed.stream().filter(name -> !discarded.contains(name)).toList();
        if (undeclared.isEmpty()) {
            return null;
        }
        return source + " holds values of " + String.join(", ", undeclared)
                + " that the edited constructor would change. The stored data is unchanged."
                + " Let the constructor keep these values, and apply the new rule in a factory method or a command."
                + " To change them permanently, set raftify.state.discard=" + String.join(",", changed)
                + " and keep it until a snapshot has followed the next command.";
    }

    /** Checks only the values in an image, for one whose bean fields are rebuilt by the replay. */
    public void values(String source, StateImage.Replacement state) {
        require(source, state.unclaimed().stream().filter(data -> data.kind() == UnclaimedData.Kind.VALUE_FIELD));
        String refusal = refusalOfChanges(source, state);
        if (refusal != null) {
            throw new UnsupportedEntryException(refusal);
        }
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
