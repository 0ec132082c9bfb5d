package io.raftify.replication.call;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.model.ReplicatedBean;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Logs once for each command that is called before the commit of a database transaction. Needs spring-tx. Thread-safe. */
final class CallerTransactions {

    private static final Logger log = LoggerFactory.getLogger(CallerTransactions.class);

    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** Called on the thread that is about to propose the command. */
    void beforeProposal(ReplicatedMethod command) {
        // An AFTER_COMMIT listener still sees an active transaction, but can no longer register a synchronization.
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()
                || reported.contains(command.command())
                || ReplicatedBean.isLibrary(command.beanClass())) {
            return;
        }
        String transaction =
                Objects.requireNonNullElse(TransactionSynchronizationManager.getCurrentTransactionName(), "");
        if (!isBegunBy(command, transaction)) {
            TransactionSynchronizationManager.registerSynchronization(new Report(this, command, transaction));
        }
    }

    /** Spring names a transaction after the class and the method that have begun it. The class of an imported bean is a JDK proxy. */
    private static boolean isBegunBy(ReplicatedMethod command, String transaction) {
        String method = "." + command.method().getName();
        return transaction.equals(command.beanClass().getName() + method)
                || (command.beanClass().isInterface()
                        && transaction.contains(".$Proxy")
                        && transaction.endsWith(method));
    }

    /**
     * Only the commit shows that the call has preceded it, because Spring also reports an active transaction during {@code afterCommit}.
     * Spring keeps synchronizations in a set, so many calls of one command add only one of these.
     */
    private record Report(CallerTransactions owner, ReplicatedMethod command, String transaction)
            implements TransactionSynchronization {

        @Override
        public void beforeCommit(boolean readOnly) {
            if (!readOnly && owner.reported.add(command.command())) {
                log.warn(
                        "The {} was called inside {}, before its commit. The command is no part of that transaction."
                                + " Its effects and events can run before the commit, and then find none of the new rows."
                                + " If the commit fails, the command stays applied. A retry then has a new generated id,"
                                + " so it runs the command again if that id is the idempotency key, and is refused if the id is another argument."
                                + " Call the command outside the transaction: either first, and write the rows from an effect, or after the commit."
                                + " See docs/database.md. A call inside a transaction is safe only if nothing that it starts reads the new rows,"
                                + " a retry has the same key and arguments, and the command may stay applied after a rollback."
                                + " If that holds for all such calls, set logging.level.{}=error.",
                        command,
                        transaction.isEmpty() ? "a database transaction" : "the database transaction of " + transaction,
                        log.getName());
            }
        }

        /** A call from a {@code BEFORE_COMMIT} listener registers too late for {@link #beforeCommit}. */
        @Override
        public void afterCommit() {
            beforeCommit(TransactionSynchronizationManager.isCurrentTransactionReadOnly());
        }
    }
}
