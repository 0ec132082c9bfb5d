package io.raftify.docs.moving;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class HoldTable {

    private final Payments payments;
    private final EntityManager entities;
    private final TransactionTemplate transaction;

    HoldTable(Payments payments, EntityManager entities, PlatformTransactionManager transactions) {
        this.payments = payments;
        this.entities = entities;
        this.transaction = new TransactionTemplate(transactions);
    }

    @LeaderEffect("payments.write-hold")
    void write(String key, Attempt attempt) {
        long id = Long.parseLong(key);
        Hold hold = payments.find(id);
        transaction.executeWithoutResult(status -> {
            HoldRow stored = entities.find(HoldRow.class, id, LockModeType.PESSIMISTIC_WRITE);
            if (stored != null && stored.position > attempt.position()) {
                throw higherPosition(id);
            }
            HoldRow row = stored != null ? stored : new HoldRow(id);
            row.set(hold, attempt.position());
            entities.persist(row);
        });
    }

    private static IllegalStateException higherPosition(long id) {
        return new IllegalStateException("The row of hold " + id + " has a higher position."
                + " This is harmless once after a change of leader. If it repeats, restore or import first."
                + " Reset the positions only when the beans hold the tables' data.");
    }
}
