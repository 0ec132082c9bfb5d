package io.raftify.replication.atomic;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.wire.CommandEnvelope;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The leader's code decides a command, so an exception must undo what that code expects, whatever the proposer's build declares. */
@NullMarked
public record RollbackRules(BeanCatalog catalog, Supplier<StoredWriteRules> storedWrites) {

    /** Returns the command with this build's rules; null if it has them. Callable from any thread. */
    public @Nullable CommandEnvelope impose(CommandEnvelope command) {
        BeanCatalog.Target target = catalog.command(command.getCommand());
        if (target == null || command.getMigrated()) {
            return null;
        }
        ReplicatedMethod method = target.method();
        if (command.getAtomic() == method.atomic()
                && command.getStoredWrites().getReversible()
                        == storedWrites.get().isReversible(method)) {
            return null;
        }
        CommandEnvelope.Builder amended =
                command.toBuilder().setAtomic(method.atomic()).clearStoredWrites();
        if (method.atomic()) {
            // An empty scope stands for all beans, and always fits into the entry.
            amended.setRollbackScope(command.getRollbackScope());
        }
        storedWrites.get().describe(method, amended);
        return amended.build();
    }
}
