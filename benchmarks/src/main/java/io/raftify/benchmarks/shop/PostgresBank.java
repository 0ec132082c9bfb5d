package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.PostgresServers;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Timing;
import io.raftify.benchmarks.shop.app.Bank.Transfer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** Transfers as JDBC transactions. Its servers also hold the tables that receive the journal of each {@link BeanBank}. */
final class PostgresBank implements ShopSystem {

    private static final String TABLES = """
            create table balances (account bigint primary key, cents bigint not null);
            create table transfers (id bigserial primary key, source bigint, target bigint, cents bigint);
            """;

    private final PostgresServers servers;
    private final Settings settings;
    private final PostgresPools pools = new PostgresPools();

    PostgresBank(Path programs, Settings settings) {
        this.servers = new PostgresServers(programs, settings);
        this.settings = settings;
    }

    @Override
    public String name() {
        return PostgresShop.NAME;
    }

    @Override
    public List<Job> jobs() {
        return List.of(Job.TRANSFER);
    }

    @Override
    public void start() throws Exception {
        servers.start();
        pools.connect(servers);
        try (Connection connection = servers.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(TABLES);
            statement.execute("insert into balances select generate_series(0, " + (settings.entries() - 1) + "), 0");
            statement.execute("vacuum analyze");
        }
    }

    /** Creates the tables that receive one journal, and returns the URL for them. Only after the start. */
    String createJournalSchema(String schema) throws SQLException {
        try (Connection connection = servers.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("""
                    create schema %1$s;
                    create table %1$s.journal_transfers (id bigint primary key, source bigint, target bigint, cents bigint);
                    create table %1$s.raftify_journal (name varchar(200) primary key, last_position varchar(40) not null);
                    insert into %1$s.raftify_journal values ('transfers', '0:0');
                    """.formatted(schema));
        }
        return servers.url() + "&currentSchema=" + schema;
    }

    @Override
    public void warmUp() throws Exception {
        alternateJobs(1, settings.warmUp().dividedBy(PostgresShop.WARM_UP_DIVISOR), settings.time());
        pools.findBest(Job.TRANSFER, settings.time(), this::runWith);
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        return runWith(pools.ofSize(pools.sizeFor(job)), time);
    }

    private Measurement runWith(JdbcPool pool, Duration time) throws Exception {
        servers.requireRunning();
        Runnable call =
                () -> pool.inTransaction(connection -> transfer(connection, Transfer.random(settings.entries())));
        return Callers.start(settings.callers(), call).stopAfter(time);
    }

    /** It locks the lower account first, so two transfers cannot deadlock. Both updates share one round trip. */
    private static int transfer(Connection connection, Transfer transfer) throws SQLException {
        try (PreparedStatement update =
                        connection.prepareStatement("update balances set cents = cents + ? where account = ?");
                PreparedStatement insert =
                        connection.prepareStatement("insert into transfers (source, target, cents) values (?, ?, ?)")) {
            for (long account :
                    List.of(Math.min(transfer.from(), transfer.to()), Math.max(transfer.from(), transfer.to()))) {
                update.setLong(1, account == transfer.from() ? -transfer.cents() : transfer.cents());
                update.setLong(2, account);
                update.addBatch();
            }
            update.executeBatch();
            insert.setLong(1, transfer.from());
            insert.setLong(2, transfer.to());
            insert.setLong(3, transfer.cents());
            return insert.executeUpdate();
        }
    }

    /** The sum of the balances above zero that follow from a table of transfers. */
    long creditBy(String table) {
        return number("""
                select coalesce(sum(greatest(cents, 0)), 0) from (
                    select sum(cents) as cents from (
                        select source as account, -cents as cents from %1$s union all select target, cents from %1$s
                    ) as postings group by account
                ) as balances""".formatted(table));
    }

    private long number(String query) {
        return pools.ofSize(1).call(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(query)) {
                return PostgresServers.number(statement);
            }
        });
    }

    @Override
    public Duration cpu() {
        return servers.cpu()
                .plus(ProcessHandle.current().info().totalCpuDuration().orElseThrow());
    }

    @Override
    public void audit() {
        Timing.requireEqual("The total", 0, number("select sum(cents) from balances"));
        Timing.requireEqual(
                "The credit", creditBy("transfers"), number("select sum(greatest(cents, 0)) from balances"));
    }

    @Override
    public void close() throws Exception {
        servers.close();
    }
}
