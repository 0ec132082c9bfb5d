package io.raftify.coordination;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.MultiResult;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.github.bucket4j.distributed.remote.commands.CreateInitialStateAndExecuteCommand;
import io.github.bucket4j.distributed.remote.commands.CreateInitialStateWithVersionOrReplaceConfigurationAndExecuteCommand;
import io.github.bucket4j.distributed.remote.commands.MultiCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The commands of one compare-and-swap. Notices when they replace the bucket's configuration, which Bucket4j does not record. */
@SuppressWarnings("unchecked") // An inherited method returns a raw type.
final class BucketBatch extends MultiCommand {

    /** The state after a batch that replaced the configuration with a different one. */
    static final class Reconfigured extends RemoteBucketState {

        private Reconfigured(RemoteBucketState state) {
            super(state.getState(), state.getRemoteStat(), state.getConfigurationVersion());
        }
    }

    BucketBatch(List<RemoteCommand<?>> commands) {
        super(commands);
    }

    @Override
    public CommandResult<MultiResult> execute(MutableBucketEntry entry, long currentTimeNanos) {
        Optional<BucketConfiguration> before = entry.exists()
                ? Optional.of(entry.get().getConfiguration())
                : initialConfigurations(this).findFirst();
        CommandResult<MultiResult> result = super.execute(entry, currentTimeNanos);
        if (before.isPresent() && !before.get().equals(entry.get().getConfiguration())) {
            entry.set(new Reconfigured(entry.get()));
        }
        return result;
    }

    private static Stream<BucketConfiguration> initialConfigurations(RemoteCommand<?> command) {
        if (command instanceof MultiCommand batch) {
            return batch.getCommands().stream().flatMap(BucketBatch::initialConfigurations);
        }
        if (command instanceof CreateInitialStateAndExecuteCommand<?> creation) {
            return Stream.of(creation.getConfiguration());
        }
        if (command instanceof CreateInitialStateWithVersionOrReplaceConfigurationAndExecuteCommand<?> creation) {
            return Stream.of(creation.getConfiguration());
        }
        return Stream.empty();
    }
}
