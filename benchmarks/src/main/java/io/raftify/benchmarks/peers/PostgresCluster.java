package io.raftify.benchmarks.peers;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.PostgresServers;
import io.raftify.benchmarks.harness.Settings;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Counters on {@link PostgresServers}. Callers run in this process, each with a connection of its own; JDBC has no futures, so 256 calls
 * in flight take 256 threads.
 */
final class PostgresCluster implements Peer {

    private record Session(Connection connection, PreparedStatement add, PreparedStatement read) {}

    private final PostgresServers servers;
    private final Settings settings;
    private final Deque<Session> sessions = new ConcurrentLinkedDeque<>();

    PostgresCluster(Path programs, Settings settings) {
        this.servers = new PostgresServers(programs, settings);
        this.settings = settings;
    }

    @Override
    public String name() {
        return "PostgreSQL";
    }

    @Override
    public void start() throws Exception {
        servers.start();
        while (sessions.size() < Job.WRITE_256.inFlight) {
            Connection connection = servers.connect();
            sessions.add(new Session(
                    connection,
                    connection.prepareStatement("update counters set value = value + 1 where id = ? returning value"),
                    connection.prepareStatement("select value from counters where id = ?")));
        }
        try (Statement statement = sessions.getFirst().connection().createStatement()) {
            // Free space in each page lets updates skip the index.
            statement.execute(
                    "create table counters (id bigint primary key, value bigint not null) with (fillfactor = 70)");
            statement.execute(
                    "insert into counters select generate_series(0, " + (settings.etcdEntries() - 1) + "), 0");
            statement.execute("vacuum analyze counters");
        }
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        servers.requireRunning();
        return Callers.onRandomKeys(job.inFlight, settings.etcdEntries(), time, id -> {
            Session session = sessions.pop();
            try {
                PreparedStatement statement = job.adds ? session.add() : session.read();
                statement.setLong(1, id);
                PostgresServers.number(statement);
            } catch (SQLException failure) {
                throw new IllegalStateException(failure);
            } finally {
                sessions.push(session);
            }
        });
    }

    @Override
    public long total() throws SQLException {
        try (PreparedStatement sum =
                sessions.getFirst().connection().prepareStatement("select sum(value) from counters")) {
            return PostgresServers.number(sum);
        }
    }

    @Override
    public Duration cpu() {
        return servers.cpu();
    }

    @Override
    public void close() throws Exception {
        servers.close();
    }
}
