package io.raftify.docs.journals;

import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Entry;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** Writes the same tables as {@link PostingsTable}, with Hibernate. */
class JpaPostingsTable extends JdbcJournalReceiver<Posting> {

    @Entity
    @Table(name = "postings")
    static class PostingRow {
        @Id
        long number;

        String position = "";

        long account;
        long cents;
        long balance;
    }

    @Entity
    @Table(name = "balances")
    static class BalanceRow {
        @Id
        long account;

        long cents;
    }

    private final EntityManager entities;

    JpaPostingsTable(Postings postings, JpaTransactionManager transactions) {
        super(postings, "postings", transactions);
        entities = SharedEntityManagerCreator.createSharedEntityManager(
                Objects.requireNonNull(transactions.getEntityManagerFactory()));
    }

    static EntityManagerFactory entityManagers(DataSource dataSource) {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(dataSource);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(PostingRow.class.getName(), BalanceRow.class.getName()));
        factory.afterPropertiesSet();
        return Objects.requireNonNull(factory.getObject());
    }

    @Override
    protected void insert(List<Entry<Posting>> entries) {
        for (Entry<Posting> entry : entries) {
            PostingRow row = new PostingRow();
            row.number = entry.position().number();
            row.position = entry.position().toString();
            row.account = entry.value().account();
            row.cents = entry.value().cents();
            row.balance = entry.value().balance();
            entities.persist(row);
            balanceOf(row.account).cents = row.balance;
        }
    }

    private BalanceRow balanceOf(long account) {
        BalanceRow balance = entities.find(BalanceRow.class, account);
        if (balance == null) {
            balance = new BalanceRow();
            balance.account = account;
            entities.persist(balance);
        }
        return balance;
    }
}
