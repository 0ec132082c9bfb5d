package io.raftify.coordination;

import io.raftify.coordination.ValueTable.Operation;
import io.raftify.coordination.ValueTable.Space;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** A ShedLock provider. Durations are measured in cluster time, so the caller's clock does not matter. */
public final class RaftLockProvider implements ExtensibleLockProvider {

    private final Values values;

    RaftLockProvider(ValueTable table) {
        this.values = new Values(table, Space.SHEDLOCK, "ShedLock", "Use fewer lock names or shorter durations.");
    }

    /** Creates a provider for an application that wraps it in its own {@link LockProvider} bean. */
    public static RaftLockProvider create(BeanFactory beans) {
        return new RaftLockProvider(beans.getBean(ValueTable.class));
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String token = UUID.randomUUID().toString();
        try {
            return take(configuration, null, token);
        } catch (OutcomeUnknownException unknown) {
            // The task will not run, so try not to block it until lockAtMostFor.
            try {
                Interrupts.deferring(() -> values.write(Operation.SWAP, configuration.getName(), token, null, 0));
            } catch (RaftException failure) {
                unknown.addSuppressed(failure);
            }
            throw unknown;
        }
    }

    private Optional<SimpleLock> take(LockConfiguration configuration, @Nullable String expected, String token) {
        long atMost = TimeUnit.MILLISECONDS.convert(configuration.getLockAtMostFor());
        return values.write(Operation.SWAP, configuration.getName(), expected, token, atMost)
                        .written()
                ? Optional.of(new TaskLock(configuration, token))
                : Optional.empty();
    }

    private final class TaskLock extends AbstractSimpleLock {

        private final String token;

        TaskLock(LockConfiguration configuration, String token) {
            super(configuration);
            this.token = token;
        }

        @Override
        protected void doUnlock() {
            long atLeast = TimeUnit.MILLISECONDS.convert(lockConfiguration.getLockAtLeastFor());
            Interrupts.deferring(
                    () -> values.write(Operation.SWAP_BACKDATED, lockConfiguration.getName(), token, token, atLeast));
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration configuration) {
            return take(configuration, token, token);
        }
    }
}
