package io.raftify.replication.apply;

import com.google.protobuf.ByteString;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.CommandCodec;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.admission.ApplicationBuild;
import io.raftify.replication.atomic.RollbackRules;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.codec.Upcasters;
import io.raftify.replication.encoding.format.UnknownFields;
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

    /** Why {@link #prepare} would reject the command, as a clause about this build; null if it would not. Callable from any thread. */
    public @Nullable String problemWith(CommandEnvelope envelope, boolean anyOtherBuild) {
        BeanCatalog.Target target = catalog.command(envelope.getCommand());
        CommandCodec codec = codecs.find(envelope.getCodec());
        Upcasters upcasters = build.get().upcasters();
        if (target == null
                || codec == null
                || envelope.getVersion() > target.method().version()
                || envelope.getVersion() < upcasters.oldest(target.method())) {
            return "it does not have the "
                    + ApplicationBuild.name(envelope.getCommand(), envelope.getVersion(), envelope.getCodec());
        }
        ReplicatedMethod method = target.method();
        boolean otherTypes = envelope.getVersion() == method.version()
                && envelope.getArgumentsForm() != upcasters.form(method, codec.id());
        if (otherTypes && !codec.id().equals(CborCommandCodec.ID) && envelope.getArgumentsForm() != 0) {
            return "its " + method + " takes other types, which the codec '" + codec.id() + "' might misread";
        }
        if (!otherTypes && envelope.getVersion() == method.version() && !anyOtherBuild) {
            return null;
        }
        try {
            var unused = dataLoss.arguments(0, () -> upcasters.arguments(0, "a peer", envelope, method, codec));
            return null;
        } catch (UnsupportedEntryException unreadable) {
            // Its own message gives advice about log entries.
            return "it cannot read the arguments of the command '" + method.command() + "': "
                    + (unreadable.getCause() instanceof IllegalArgumentException cause
                            ? cause.getMessage()
                            : lostFields(envelope, method, codec));
        }
    }

    private String lostFields(CommandEnvelope envelope, ReplicatedMethod method, CommandCodec codec) {
        try (UnknownFields unknown = UnknownFields.collect()) {
            var unused = build.get().upcasters().arguments(0, "a peer", envelope, method, codec);
            return "it would drop the values of " + unknown.lost(field -> true);
        } catch (UnsupportedEntryException failed) {
            return "its upcaster or codec fails";
        }
    }

    /** Reads an entry. Throws {@link UnsupportedEntryException}, without changing the state, if this application cannot run it. */
    public Prepared prepare(
            long index, String proposer, CommandEnvelope envelope, int formatLevel, boolean inOwnKeyOrder) {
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
        if (!inOwnKeyOrder) {
            build.get().keyOrders().check(index, proposer, method, envelope.getKeyOrders());
        }
        // Constructors and upcasters are the application's code, and may hang like the method itself.
        watch.reads(method, index);
        try {
            return new Prepared(
                    target,
                    codec,
                    envelope.getSeed(),
                    RollbackRules.isAtomic(envelope, formatLevel),
                    envelope.getMigrated(),
                    envelope,
                    dataLoss.arguments(
                            index, () -> build.get().upcasters().arguments(index, proposer, envelope, method, codec)));
        } finally {
            watch.ended();
        }
    }
}
