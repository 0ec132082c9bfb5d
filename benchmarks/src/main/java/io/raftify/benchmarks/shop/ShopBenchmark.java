package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.PostgresServers;
import io.raftify.benchmarks.harness.RedisServers;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.Comparison.Cell;
import io.raftify.benchmarks.shop.app.RandomOrders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * The entry point of {@code benchmarks/run-shop}, which measures a small shop on three members and on PostgreSQL with two standbys.
 *
 * <ul>
 *   <li><b>Save</b> puts an order under its customer's number, and returns it. PostgreSQL upserts it as {@code jsonb}.
 *   <li><b>Place</b> is a command with an idempotency key. It lowers five stocks, raises the customer's total, and inserts the
 *       order with an index by customer. PostgreSQL does that in a JDBC transaction, and in a stored function.
 *   <li><b>Bestseller</b> is Place with the same item in every order. It runs together with Place.
 *   <li><b>Checkout</b> is Place with a timer, an event and an effect. It counts when its effect has run.
 *   <li><b>Page</b> is a linearizable query for 20 orders of one customer, by the index. PostgreSQL's caller parses their JSON.
 *   <li><b>Sale</b> gives each new buyer one ticket of one show. Redis with two replicas does that in a Lua script, once as it comes and
 *       once with a sync on two servers.
 *   <li><b>Transfer</b> is a command that changes two balances, once with a journal that goes to PostgreSQL and once without.
 *       PostgreSQL's own transaction updates both balances, and inserts the entry.
 *   <li><b>Backlog</b> fills the journal of one member whose database is down, with 1,000 entries for each account.
 * </ul>
 *
 * <p>Short rounds mislead, because the rate of commands depends on the time since the last snapshot. So a cluster warms up beyond its
 * second snapshot, and each of its rounds lasts from one snapshot to the next. The members have the default settings, except for an
 * election timeout of 10 s and 60 s for proposals and reads. The run fails unless stock, orders and totals add up on every member and on
 * PostgreSQL's primary.
 */
public final class ShopBenchmark {

    private static final String USAGE = """
            benchmarks/run-shop [options]
              --short            a smoke test with a tiny shop, frequent snapshots and one round; its figures mean nothing
              --only A,B         any of place (with Bestseller), checkout, save, page, sale, transfer, backlog (all)
              --entries N        items, customers, and accounts (10000)
              --callers N        concurrent callers (64)
              --rounds N         measurements of each job, after the warm-up (3)
              --seconds N        length of a round of Page, PostgreSQL or Redis; the others last from snapshot to snapshot (15)
              --warm-up N        least seconds of unmeasured load on each cluster; PostgreSQL gets a third, and Redis a tenth (200)
              --jfr              writes a flight recording for each member and job
              --jvm OPTION       for the members, after -Xmx1g and G1; repeatable, and -D sets a property
              --work DIR         parent of the run's directory (benchmarks/target/shop)
            If BENCHMARKS_BASELINE names a built checkout, every job but Backlog also runs on that build.
            PostgreSQL and Redis are skipped if they are absent. The sale needs redis-server 7.2 or later on the PATH.

            benchmarks/run-shop layer [options]
              measures the time and the allocated bytes of each command in one JVM; its --help lists the options
            benchmarks/run-shop arrivals [options]
              offers orders at fixed rates, also beyond the capacity; its --help lists the options
            benchmarks/run-shop latency [options]
              measures how long one order takes; its --help lists the options
            benchmarks/run-shop endurance [options]
              places millions of orders without a pause; its --help lists the options
            """;

    private static final List<String> PARTS =
            List.of("place", "checkout", "save", "page", "sale", "transfer", "backlog");

    private static final List<String> DEFAULTS = words("--entries " + RandomOrders.FULL_SIZE
            + " --rounds 3 --warm-up 200 --jvm -Xmx1g --jvm -XX:+UseG1GC --work benchmarks/target/shop");

    private static final List<String> SHORT =
            words("--entries 50 --callers 8 --rounds 1 --seconds 1 --warm-up 1 --jvm -Draftify.snapshot.bytes=64KB");

    private static final String BEAN = "Bean";
    private static final String WITH_JOURNAL = "Bean with a journal";
    private static final String BASELINE = "Baseline";
    private static final String POSTGRES = PostgresShop.NAME;

    private final Settings settings;
    private final List<String> parts;

    private ShopBenchmark(Settings settings, List<String> parts) {
        this.settings = settings;
        this.parts = parts;
    }

    public static void main(String[] arguments) throws Exception {
        Locale.setDefault(Locale.ROOT);
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        stopChildrenAtExit();
        parse(new ArrayList<>(List.of(arguments))).run();
    }

    /** Not forcibly, because a killed PostgreSQL leaves its shared memory behind. */
    static void stopChildrenAtExit() {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
    }

    private static List<String> words(String line) {
        return List.of(line.split(" ", -1));
    }

    private static ShopBenchmark parse(List<String> words) {
        List<String> parts = PARTS;
        int only = words.indexOf("--only");
        if (only >= 0 && only + 1 < words.size()) {
            parts = List.of(words.remove(only + 1).split(",", -1));
            words.remove(only);
        }
        if (!PARTS.containsAll(parts)) {
            throw new IllegalArgumentException("--only accepts only " + PARTS + ".");
        }
        if (words.remove("--short")) {
            words.addAll(0, SHORT);
        }
        words.addAll(0, DEFAULTS);
        return new ShopBenchmark(Settings.parse(words.toArray(String[]::new)), parts);
    }

    private void run() throws Exception {
        Files.createDirectories(settings.work());
        Results table = new Results();
        if (parts.contains("place") || parts.contains("checkout")) {
            placing().run(table);
        }
        if (parts.contains("save")) {
            saving().run(table);
        }
        if (parts.contains("page")) {
            paging().run(table);
        }
        if (parts.contains("sale")) {
            selling().run(table);
        }
        if (parts.contains("transfer")) {
            transfer(table);
        }
        if (parts.contains("backlog")) {
            JournalBacklog.measure(settings, table);
        }
        table.add(
                "Conditions",
                "Java %s, %d cores, %,d items and customers, %d callers; median (range) of %d rounds. The data adds up."
                        .formatted(
                                Runtime.version(),
                                Runtime.getRuntime().availableProcessors(),
                                settings.entries(),
                                settings.callers(),
                                settings.rounds()));
        table.write(settings.work().resolve("results.md"));
    }

    /** Checkout has its own cluster, so that Place does not pay for its timers. */
    private Comparison placing() {
        Comparison comparison = new Comparison(settings);
        if (parts.contains("place")) {
            addShops(comparison, Job.PLACE, Job.BESTSELLER);
            addPostgres(comparison, Job.PLACE, Job.PLACE_BY_FUNCTION, Job.BESTSELLER, Job.BESTSELLER_BY_FUNCTION);
        }
        if (parts.contains("checkout")) {
            addShops(comparison, Job.CHECKOUT);
        }
        Cell place = new Cell(BEAN, Job.PLACE);
        comparison.compare(place, new Cell(POSTGRES, Job.PLACE));
        comparison.compare(place, new Cell(POSTGRES, Job.PLACE_BY_FUNCTION));
        Cell bestseller = new Cell(BEAN, Job.BESTSELLER);
        comparison.compare(bestseller, new Cell(POSTGRES, Job.BESTSELLER));
        comparison.compare(bestseller, new Cell(POSTGRES, Job.BESTSELLER_BY_FUNCTION));
        comparison.compare(new Cell(BEAN, Job.CHECKOUT), place);
        return comparison;
    }

    private Comparison saving() {
        Comparison comparison = new Comparison(settings);
        addShops(comparison, Job.SAVE, Job.SAVE_IN_HEAP);
        addPostgres(comparison, Job.SAVE);
        comparison.compare(new Cell(BEAN, Job.SAVE), new Cell(POSTGRES, Job.SAVE));
        comparison.compare(new Cell(BEAN, Job.SAVE_IN_HEAP), new Cell(POSTGRES, Job.SAVE));
        return comparison;
    }

    private Comparison paging() {
        Comparison comparison = new Comparison(settings);
        addShops(comparison, Job.PAGE_HOT, Job.PAGE_ALL);
        addPostgres(comparison, Job.PAGE_HOT, Job.PAGE_ALL);
        comparison.compare(new Cell(BEAN, Job.PAGE_HOT), new Cell(POSTGRES, Job.PAGE_HOT));
        comparison.compare(new Cell(BEAN, Job.PAGE_ALL), new Cell(POSTGRES, Job.PAGE_ALL));
        return comparison;
    }

    private Comparison selling() {
        Comparison comparison = new Comparison(settings);
        BeanSale sale = new BeanSale(BEAN, null, settings);
        comparison.add(sale);
        addBaseline(comparison, sale, baseline -> new BeanSale(BASELINE, baseline, settings));
        Optional<Path> redis = RedisServers.program();
        if (redis.isEmpty()) {
            System.out.println("Skipping Redis, which is absent.");
            return comparison;
        }
        for (RedisSale.Durability durability : RedisSale.Durability.values()) {
            comparison.add(new RedisSale(redis.get(), durability, settings));
            comparison.compare(new Cell(BEAN, Job.SALE), new Cell(durability.label, Job.SALE));
        }
        return comparison;
    }

    private void transfer(Results table) throws Exception {
        Optional<Path> programs = PostgresServers.programs();
        if (programs.isEmpty()) {
            System.out.println("Skipping Transfer, because PostgreSQL is absent.");
            return;
        }
        PostgresBank postgres = new PostgresBank(programs.get(), settings);
        BeanBank withJournal = new BeanBank(WITH_JOURNAL, null, settings, postgres);
        Comparison comparison = new Comparison(settings);
        comparison.add(postgres);
        comparison.add(withJournal);
        addBaseline(comparison, withJournal, baseline -> new BeanBank(BASELINE, baseline, settings, postgres));
        comparison.add(new BeanBank(BEAN, null, settings, null));
        comparison.compare(new Cell(WITH_JOURNAL, Job.TRANSFER), new Cell(BEAN, Job.TRANSFER));
        comparison.compare(new Cell(WITH_JOURNAL, Job.TRANSFER), new Cell(POSTGRES, Job.TRANSFER));
        comparison.run(table);
        table.add("From a command to the database's commit, at 70% of the capacity", withJournal.delays());
    }

    private void addShops(Comparison comparison, Job... jobs) {
        BeanShop shop = new BeanShop(BEAN, null, settings, jobs);
        comparison.add(shop);
        addBaseline(comparison, shop, baseline -> new BeanShop(BASELINE, baseline, settings, jobs));
    }

    /** If there is a baseline, adds the system that it gives, and compares each job of the current build with it. */
    private static void addBaseline(Comparison comparison, ShopSystem current, Function<Baseline, ShopSystem> system) {
        Baseline.fromEnvironment().map(system).ifPresent(comparison::add);
        for (Job job : current.jobs()) {
            comparison.compare(new Cell(current.name(), job), new Cell(BASELINE, job));
        }
    }

    private void addPostgres(Comparison comparison, Job... jobs) {
        PostgresServers.programs()
                .ifPresentOrElse(
                        programs -> comparison.add(new PostgresShop(programs, settings, jobs)),
                        () -> System.out.println("Skipping PostgreSQL, which is absent."));
    }
}
