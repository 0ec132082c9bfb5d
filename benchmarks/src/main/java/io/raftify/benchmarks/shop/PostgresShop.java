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
import java.util.List;
import org.springframework.core.io.ClassPathResource;

/** The shop on PostgreSQL. Callers run in this process, and share a pool of connections to the primary. */
final class PostgresShop implements ShopSystem {

    static final String NAME = "PostgreSQL";

    /** Only the callers have code to compile, so this part of a cluster's warm-up is enough. */
    static final int WARM_UP_DIVISOR = 3;

    private final PostgresServers servers;
    private final List<Job> jobs;
    private final Settings settings;
    private final RandomOrders orders;
    private final PostgresPools pools = new PostgresPools();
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
        pools.connect(servers);
        ShopClient client = new JdbcClient(pools.ofSize(1));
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
            pools.findBest(job, settings.time(), (pool, time) -> runWith(pool, job, time));
        }
    }

    int poolSize(Job job) {
        return pools.sizeFor(job);
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        return runWith(pools.ofSize(poolSize(job)), job, time);
    }

    /** The calls arrive at a fixed rate. */
    Measurement pace(Job job, int perSecond, Duration time) throws Exception {
        servers.requireRunning();
        ShopClient shop = new JdbcClient(pools.ofSize(poolSize(job)));
        Measurement result = Callers.paced(settings.callers(), perSecond, () -> shop.call(job, orders))
                .stopAfter(time);
        audit = audit.plus(job, result);
        return result;
    }

    private Measurement runWith(JdbcPool pool, Job job, Duration time) throws Exception {
        servers.requireRunning();
        ShopClient shop = new JdbcClient(pool);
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
        audit.check(new JdbcClient(pools.ofSize(1)));
    }

    @Override
    public void close() throws Exception {
        servers.close();
    }
}
