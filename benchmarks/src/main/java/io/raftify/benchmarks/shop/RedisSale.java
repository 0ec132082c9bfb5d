package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.RedisServers;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.app.Show;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.KeyValue;

/** The sale as a Lua script on Redis with two replicas. Callers run in this process, and each has a connection to the primary. */
final class RedisSale implements ShopSystem {

    /** When a buyer gets the answer. */
    enum Durability {
        /** At once, as Redis comes. */
        DEFAULT("Redis", List.of()),
        /** Once the primary and one replica have synced the purchase to their disks. */
        SYNCED("Redis with a sync on two servers", List.of("--appendonly", "yes", "--appendfsync", "always"));

        final String label;

        @SuppressWarnings("ImmutableEnumChecker") // The list is immutable.
        private final List<String> options;

        Durability(String label, List<String> options) {
            this.label = label;
            this.options = options;
        }
    }

    private static final String LEFT = "left";
    private static final String OWNERS = "owners";
    private static final List<String> KEYS = List.of(LEFT, OWNERS);

    private static final String BUY = """
            if tonumber(redis.call('GET', KEYS[1])) == 0 or redis.call('SADD', KEYS[2], ARGV[1]) == 0 then
                return 0
            end
            redis.call('DECR', KEYS[1])
            return 1
            """;

    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);

    /** Only the callers have code to compile, so this part of a cluster's warm-up is enough. */
    private static final int WARM_UP_DIVISOR = 10;

    private final Durability durability;
    private final Settings settings;
    private final RedisServers servers;
    private final BlockingQueue<Jedis> idle = new LinkedBlockingQueue<>();
    private String script = "";
    private Sales sales = Sales.NONE;

    RedisSale(Path program, Durability durability, Settings settings) {
        this.durability = durability;
        this.settings = settings;
        Path directory = settings.work().resolve("redis-" + durability.name().toLowerCase(Locale.ROOT));
        this.servers = new RedisServers(program, durability.options, directory);
    }

    @Override
    public String name() {
        return durability.label;
    }

    @Override
    public List<Job> jobs() {
        return List.of(Job.SALE);
    }

    @Override
    public void start() throws Exception {
        servers.start();
        Jedis primary = servers.connect();
        primary.set(LEFT, Integer.toString(Show.TICKETS));
        script = primary.scriptLoad(BUY);
        while (idle.size() < settings.callers()) {
            idle.add(servers.connect());
        }
    }

    @Override
    public void warmUp() throws Exception {
        alternateJobs(1, settings.warmUp().dividedBy(WARM_UP_DIVISOR), settings.time());
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        servers.requireRunning();
        Measurement round = Callers.start(settings.callers(), this::buy).stopAfter(time);
        sales = sales.plus(round);
        return round;
    }

    private void buy() {
        Jedis connection = idle.remove();
        try {
            Object bought =
                    connection.evalsha(script, KEYS, List.of(Show.newBuyer().toString()));
            Sales.requireTicket(bought.equals(1L));
            if (durability == Durability.SYNCED) {
                awaitSync(connection);
            }
        } finally {
            idle.add(connection);
        }
    }

    /** {@code WAITAOF} covers the earlier writes of its own connection. After its timeout, it returns lower counts and no error. */
    private static void awaitSync(Jedis connection) {
        KeyValue<Long, Long> synced = connection.waitAOF(1, 1, SYNC_TIMEOUT.toMillis());
        if (synced.getKey() < 1 || synced.getValue() < 1) {
            throw new IllegalStateException("The primary and a replica have not synced a purchase in time.");
        }
    }

    @Override
    public Duration cpu() {
        return servers.cpu()
                .plus(ProcessHandle.current().info().totalCpuDuration().orElseThrow());
    }

    @Override
    public void audit() throws Exception {
        for (Jedis server : servers.connectToAllWhenLevel()) {
            sales.check(server.scard(OWNERS), Long.parseLong(server.get(LEFT)));
        }
    }

    @Override
    public void close() throws IOException {
        servers.close();
    }
}
