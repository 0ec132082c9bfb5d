package io.raftify.replication;

import org.jspecify.annotations.NullMarked;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Spring's transaction management, without a database behind it. */
@NullMarked
@EnableTransactionManagement(proxyTargetClass = true)
public class Transactions extends AbstractPlatformTransactionManager {

    private volatile boolean failsCommits;

    void failCommits() {
        failsCommits = true;
    }

    @Override
    protected Object doGetTransaction() {
        return new Object();
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
        return TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        if (failsCommits) {
            throw new TransactionSystemException("The connection was lost.");
        }
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
}
