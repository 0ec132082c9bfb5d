package io.raftify.replication.call;

import io.raftify.annotation.LibraryBean;
import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.events.AfterApply;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.support.Proxies;
import io.raftify.replication.timers.TaskHandlers;
import io.raftify.replication.timers.TimerTable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Rejects calls that would bypass a timer or cross the boundary of a {@link LibraryBean}. */
public final class CallRules {

    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            CallRules.class.getClassLoader());

    private final TaskHandlers tasks;
    private final AfterApply afterApply;
    private final @Nullable CallerTransactions transactions;

    public CallRules(TaskHandlers tasks, AfterApply afterApply, Supplier<DeterminismCheck> level) {
        this.transactions = HAS_TRANSACTIONS ? new CallerTransactions(level) : null;
        this.tasks = tasks;
        this.afterApply = afterApply;
    }

    /** Whether remote clients may call the bean by name. */
    public static boolean isRemote(Class<?> beanClass) {
        return !ReplicatedBean.isLibrary(beanClass) && !beanClass.equals(TimerTable.class);
    }

    public void checkProposal(ReplicatedMethod command) {
        if (tasks.timer(command.command()) != null) {
            throw new IllegalStateException(
                    "The " + command
                            + " is a @ReplicatedTimer, which only runs when it is due. Schedule it in a command with CommandContext.schedule.");
        }
        tasks.checkCaller(command);
        afterApply.beforeProposal(command);
        if (transactions != null) {
            transactions.beforeProposal(command);
        }
    }

    /** Checks a call of a command or query on the target from inside a command. */
    static void checkNested(ReplicatedMethod outer, Object target) {
        Class<?> inner = ClassUtils.getUserClass(Proxies.target(target));
        if (!inner.equals(outer.beanClass())
                && (ReplicatedBean.isLibrary(inner) || ReplicatedBean.isLibrary(outer.beanClass()))) {
            throw new IllegalStateException(
                    "The " + outer + " called " + inner.getSimpleName()
                            + ", but commands cannot call into or out of a @LibraryBean, such as the ones behind RaftLocks and its adapters: members with another version of the library would diverge. Make the call before or after the command. Commands run one at a time, so they need no lock.");
        }
    }
}
