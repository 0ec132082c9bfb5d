package io.raftify.replication.apply;

import com.google.protobuf.ByteString;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.CommandCodec;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.admission.ApplicationBuild;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.observe.CommandWatch;
import io.raftify.replication.replay.DataLossCheck;
import io.raftify.replication.wire.CommandEnvelope;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns a log entry into a command of this application with its arguments. Used by the apply thread. */
public final class CommandReader {

    /**
     * A command that can be run.
     *
     * @param seed of the call
     * @param atomic as the entry says, whatever this build declares
     * @param arguments as they were written
     */
    @SuppressWarnings("ArrayRecordComponent") // Passed on to the method, and never compared.
    public record Prepared(
            BeanCatalog.Target target,
            CommandCodec codec,
            ByteString seed,
            boolean atomic,
            boolean migrated,
            CommandEnvelope envelope,
            @Nullable Object[] arguments) {

        public ReplicatedMethod method() {
            return target.method();
        }
    }

    private final BeanCatalog catalog;
    private final Codecs codecs;
    private final Supplier<ApplicationBuild> build;
    private final DataLossCheck dataLoss;
    private final CommandWatch watch;

    public CommandReader(
            BeanCatalog catalog,
            Codecs codecs,
            Supplier<ApplicationBuild> build,
            DataLossCheck dataLoss,
            CommandWatch watch) {
        this.catalog = catalog;
        this.codecs = codecs;
        this.build = build;
        this.dataLoss = dataLoss;
        this.watch = watch;
    }

    /** Reads an entry. Throws {@link UnsupportedEntryException}, without changing the state, if this application cannot run it. */
    public Prepared prepare(long index, String proposer, CommandEnvelope envelope) {
        BeanCatalog.Target target = catalog.command(envelope.getCommand());
        if (target == null) {
            throw new UnsupportedEntryException("Entry " + index + " holds the command '" + envelope.getCommand()
                    + "' version " + envelope.getVersion()
                    + ", which this application does not have. It was proposed by '" + proposer
                    + "', probably by another version of the application: deploy here a version that has the command.");
        }
        CommandCodec codec = codecs.find(envelope.getCodec());
        if (codec == null) {
            throw new UnsupportedEntryException("Entry " + index + " was written by the codec '" + envelope.getCodec()
                    + "', which this application does not have: deploy here a version that has it.");
        }
        ReplicatedMethod method = target.method();
        build.get().keyOrders().check(index, proposer, method, envelope.getKeyOrders());
        // Constructors and upcasters are the application's code, and may hang like the method itself.
        watch.reads(method, index);
        try {
            return new Prepared(
                    target,
                    codec,
                    envelope.getSeed(),
                    envelope.getAtomic(),
                    envelope.getMigrated(),
                    envelope,
                    dataLoss.arguments(
                            index, () -> build.get().upcasters().arguments(index, proposer, envelope, method, codec)));
        } finally {
            watch.ended();
        }
    }
}
