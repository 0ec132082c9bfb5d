package io.raftify.benchmarks.shop.app;

import io.raftify.benchmarks.shop.app.Bank.Transfer;
import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import java.util.List;
import javax.sql.DataSource;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Inserts the transfers into PostgreSQL, and records how long each took to get there. */
public class TransfersTable extends JdbcJournalReceiver<Transfer> {

    public static final String URL = "bank.url";

    private final JdbcTemplate jdbc;
    private final Recorder delays = new Recorder(3);

    @Autowired
    public TransfersTable(JournalBank.Transfers transfers, @Value("${" + URL + "}") String url) {
        this(transfers, new SingleConnectionDataSource(url, true));
    }

    private TransfersTable(JournalBank.Transfers transfers, DataSource database) {
        super(transfers, "transfers", new JdbcTransactionManager(database));
        this.jdbc = new JdbcTemplate(database);
    }

    @Override
    protected void insert(List<Entry<Transfer>> entries) {
        jdbc.batchUpdate("insert into journal_transfers values (?, ?, ?, ?)", entries, entries.size(), (row, entry) -> {
            row.setLong(1, entry.position().number());
            row.setLong(2, entry.value().from());
            row.setLong(3, entry.value().to());
            row.setLong(4, entry.value().cents());
        });
    }

    @Override
    public void store(Batch<Transfer> batch) {
        super.store(batch);
        long now = System.currentTimeMillis();
        for (Entry<Transfer> entry : batch.entries()) {
            delays.recordValue(Math.max(0, now - entry.time().toEpochMilli()));
        }
    }

    /** The milliseconds from the command to the database's commit, for each entry since the last call. */
    public Histogram takeDelays() {
        return delays.getIntervalHistogram().copy();
    }
}
