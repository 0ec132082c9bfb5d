package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.PostgresServers;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.app.RandomOrders;
import io.raftify.benchmarks.shop.app.Shop;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.io.ClassPathResource;

/** The shop on PostgreSQL. Callers run in this process, and share a pool of connections to the primary. */
final class PostgresShop implements ShopSystem {

    static final String NAME = "PostgreSQL";

    /** The warm-up tries these for each job. Callers that compete for one row do best with few connections. */
    private static final List<Integer> POOL_SIZES = List.of(2, 4, 8, 16, 32, 64);

    /** A pool is tried for this part of a round. */
    private static final int TRIAL_DIVISOR = 5;

    /** Only the callers have code to compile, so this part of a cluster's warm-up is enough. */
    private static final int WARM_UP_DIVISOR = 3;

    private final PostgresServers servers;
    private final List<Job> jobs;
    private final Settings settings;
    private final RandomOrders orders;
    private final List<Connection> connections = new ArrayList<>();
    private final Map<Job, Integer> bestPoolSizes = new EnumMap<>(Job.class);
    private Audit audit;

    PostgresShop(Path programs, Settings settings, Job... jobs) {
        this.servers = new PostgresServers(programs, settings);
        this.jobs = List.of(jobs);
        this.settings = settings;
        this.orders = new RandomOrders(settings.entries());
        this.audit = Audit.afterLoading(orders, this.jobs);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Job> jobs() {
        return jobs;
    }

    @Override
    public void start() throws Exception {
        servers.start();
        while (connections.size() < Collections.max(POOL_SIZES)) {
            connections.add(servers.connect());
        }
        ShopClient client = clientWith(1);
        try (Connection connection = servers.connect();
                Statement statement = connection.createStatement()) {
            String numbers = "generate_series(0, " + (orders.size() - 1) + ")";
            statement.execute(new ClassPathResource("shop.sql").getContentAsString(StandardCharsets.UTF_8));
            statement.execute("insert into stock select " + numbers + ", " + Shop.INITIAL_STOCK);
            statement.execute("insert into totals select " + numbers + ", 0");
            if (jobs.contains(Job.SAVE)) {
                client.loadSaved(Job.SAVE, orders);
            }
            if (jobs.stream().anyMatch(Job::reads)) {
                client.loadPages(orders);
            }
            statement.execute("vacuum analyze");
        }
    }

    @Override
    public void warmUp() throws Exception {
        alternateJobs(1, settings.warmUp().dividedBy(WARM_UP_DIVISOR), settings.time());
        for (Job job : jobs) {
            findBestPool(job);
        }
    }

    private void findBestPool(Job job) throws Exception {
        double bestRate = 0;
        for (int size : POOL_SIZES) {
            double rate = runWithPool(size, job, settings.time().dividedBy(TRIAL_DIVISOR))
                    .throughput();
            System.out.printf("%s, %s, %d connections: %,.0f calls/s%n", NAME, job.label, size, rate);
            if (rate > bestRate) {
                bestRate = rate;
                bestPoolSizes.put(job, size);
            }
        }
    }

    /** Until the best pool is known, a job uses all connections, which warms up each of them. */
    int poolSize(Job job) {
        return bestPoolSizes.getOrDefault(job, connections.size());
    }

    private ShopClient clientWith(int poolSize) {
        return new JdbcClient(new JdbcPool(connections.subList(0, poolSize)));
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        return runWithPool(poolSize(job), job, time);
    }

    private Measurement runWithPool(int size, Job job, Duration time) throws Exception {
        servers.requireRunning();
        ShopClient shop = clientWith(size);
        Measurement result =
                Callers.start(settings.callers(), () -> shop.call(job, orders)).stopAfter(time);
        audit = audit.plus(job, result);
        return result;
    }

    @Override
    public Duration cpu() {
        return servers.cpu()
                .plus(ProcessHandle.current().info().totalCpuDuration().orElseThrow());
    }

    @Override
    public void audit() {
        audit.check(clientWith(1));
    }

    @Override
    public void close() throws Exception {
        servers.close();
    }
}
