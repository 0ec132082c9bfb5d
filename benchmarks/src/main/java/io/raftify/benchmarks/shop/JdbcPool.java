package io.raftify.benchmarks.shop;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** Shares connections between threads. Every failure is an {@link IllegalStateException}. */
final class JdbcPool {

    interface Use<T> {
        T of(Connection connection) throws SQLException;
    }

    private final BlockingQueue<Connection> idle;

    JdbcPool(List<Connection> connections) {
        idle = new ArrayBlockingQueue<>(connections.size(), false, connections);
    }

    /** Each statement commits by itself, which saves a round trip. */
    <T> T call(Use<T> use) {
        Connection connection = borrow();
        try {
            return use.of(connection);
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        } finally {
            idle.add(connection);
        }
    }

    <T> T inTransaction(Use<T> use) {
        return call(connection -> {
            connection.setAutoCommit(false);
            try {
                T result = use.of(connection);
                connection.commit();
                return result;
            } catch (SQLException | RuntimeException failure) {
                connection.rollback();
                throw failure;
            } finally {
                connection.setAutoCommit(true);
            }
        });
    }

    private Connection borrow() {
        try {
            Connection connection = idle.poll(1, TimeUnit.MINUTES);
            if (connection == null) {
                throw new IllegalStateException("No connection became free within a minute.");
            }
            return connection;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for a connection.", interrupted);
        }
    }
}
