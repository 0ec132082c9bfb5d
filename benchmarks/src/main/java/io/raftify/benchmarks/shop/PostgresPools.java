package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.PostgresServers;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The connections of the callers to PostgreSQL, and the size of the pool with which each job is fastest. */
final class PostgresPools {

    /** A round of one job with the given pool. */
    interface Round {
        Measurement run(JdbcPool pool, Duration time) throws Exception;
    }

    /** The warm-up tries these for each job. Callers that compete for one row do best with few connections. */
    private static final List<Integer> SIZES = List.of(2, 4, 8, 16, 32, 64);

    /** A pool is tried for this part of a round. */
    private static final int TRIAL_DIVISOR = 5;

    private final List<Connection> connections = new ArrayList<>();
    private final Map<Job, Integer> bestSizes = new EnumMap<>(Job.class);

    void connect(PostgresServers servers) throws SQLException {
        while (connections.size() < Collections.max(SIZES)) {
            connections.add(servers.connect());
        }
    }

    void findBest(Job job, Duration timeOfRound, Round round) throws Exception {
        double bestRate = 0;
        for (int size : SIZES) {
            double rate = round.run(ofSize(size), timeOfRound.dividedBy(TRIAL_DIVISOR))
                    .throughput();
            System.out.printf("%s, %s, %d connections: %,.0f calls/s%n", PostgresShop.NAME, job.label, size, rate);
            if (rate > bestRate) {
                bestRate = rate;
                bestSizes.put(job, size);
            }
        }
    }

    /** Until the best pool is known, a job uses all connections, which warms up each of them. */
    int sizeFor(Job job) {
        return bestSizes.getOrDefault(job, connections.size());
    }

    JdbcPool ofSize(int size) {
        return new JdbcPool(connections.subList(0, size));
    }
}
