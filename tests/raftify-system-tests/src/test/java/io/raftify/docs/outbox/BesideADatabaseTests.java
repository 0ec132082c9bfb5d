package io.raftify.docs.outbox;

import static io.raftify.docs.outbox.SaleApplication.EVENT;
import static io.raftify.docs.outbox.SaleApplication.SOLD_OUT;
import static io.raftify.docs.outbox.Tickets.Status.EXPIRED;
import static io.raftify.docs.outbox.Tickets.Status.PAID;
import static io.raftify.docs.outbox.Tickets.Status.RESERVED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.docs.outbox.SaleApplication.Local;
import io.raftify.docs.outbox.SaleApplication.Sale;
import io.raftify.docs.outbox.Tickets.Order;
import io.raftify.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClientException;

/** Runs the ticket shop of database.md, with the tables of that page, in real processes. Their logs are in {@code target/drills/database}. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Starts PostgreSQL with its Unix programs")
class BesideADatabaseTests {

    private static final Pattern SQL = Pattern.compile("```sql\\R(.*?)```", Pattern.DOTALL);
    private static final String ADD_POSITION = "ALTER TABLE orders ADD COLUMN position bigint NOT NULL DEFAULT -1";
    private static final String RESET_POSITIONS = "UPDATE orders SET position = -1";
    private static final int BUYERS = 4;

    /** The order whose time to pay ends after the backup must not expire before the test has paid it. */
    private static final Duration TIME_TO_PAY = Duration.ofSeconds(20);

    private record Changed(long changed) {}

    private final List<ShopProcess> members = new CopyOnWriteArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final ExecutorService buyers = Executors.newCachedThreadPool();

    /** A build that is cancelled must not leave servers behind. */
    private final Thread onExit = new Thread(new FutureTask<>(() -> {
        stopProcesses();
        return true;
    }));

    @TempDir
    Path directory;

    private Path logs;
    private Postgres postgres;
    private JdbcClient jdbc;
    private Instant timeToPayEnds = Instant.EPOCH;

    @BeforeEach
    void createTables(TestInfo test) throws Exception {
        logs = Path.of(
                "target/drills/database", test.getTestMethod().orElseThrow().getName());
        FileSystemUtils.deleteRecursively(logs);
        Files.createDirectories(logs);
        postgres = new Postgres();
        Runtime.getRuntime().addShutdownHook(onExit);
        postgres.create();
        jdbc = postgres.jdbc();
        String page = Files.readString(Path.of("../../docs/database.md"));
        assertThat(page).contains(ADD_POSITION, RESET_POSITIONS);
        SQL.matcher(page).results().forEach(block -> execute(block.group(1)));
        execute("CREATE ROLE members; GRANT ALL ON orders, releases TO members");
    }

    @AfterEach
    void stopEverything() throws Exception {
        buyers.shutdownNow();
        Runtime.getRuntime().removeShutdownHook(onExit);
        stopProcesses();
    }

    private void stopProcesses() throws Exception {
        try {
            members.forEach(BesideADatabaseTests::kill);
        } finally {
            if (postgres != null) {
                postgres.delete();
            }
        }
    }

    @Test
    void tableHasExactlyTheAnsweredOrdersAfterALeaderIsKilledAndTheDatabaseStops() throws Exception {
        int tickets = 1_000_000;
        startCluster(3);
        release(tickets);
        List<Long> answered = new CopyOnWriteArrayList<>();
        AtomicBoolean selling = new AtomicBoolean(true);
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < BUYERS; i++) {
            running.add(buyers.submit(() -> {
                while (selling.get()) {
                    answered.add(order());
                }
            }));
        }

        awaitMore(answered);
        kill(leader());
        awaitMore(answered);
        postgres.crash();
        awaitMore(answered);
        patiently().until(() -> retryAllFailed() > 0);
        postgres.start();
        awaitMore(answered);
        selling.set(false);
        for (Future<?> buyer : running) {
            buyer.get(3, TimeUnit.MINUTES);
        }

        Sale sale = awaitWritten();
        assertThat(answered).doesNotHaveDuplicates().doesNotContain(SOLD_OUT);
        assertThat(table()).map(Order::id).isEqualTo(answered.stream().sorted().toList());
        assertThat(sale.left()).isEqualTo(tickets - answered.size());
    }

    @Test
    void leaderThatAloneHasLostTheDatabaseNamesARemedyThatWorks() throws Exception {
        startCluster(3);
        release(10);
        ShopProcess cutOff = leader();
        execute("ALTER ROLE " + cutOff.id() + " NOLOGIN");
        jdbc.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = ?")
                .param(cutOff.id())
                .query()
                .listOfRows();
        List<Long> answered = List.of(order(), order());

        Local failing =
                patiently().until(() -> local(cutOff), local -> local.warnings().containsKey("effectsFailing"));
        assertThat(failing.warnings().get("effectsFailing"))
                .contains("'orders.write'", "raftify transfer", "--task orders.write --all-failed");
        assertThat(failing.alerts()).doesNotContain("effectsFailing");
        assertThat(failing.leader()).isTrue();
        assertThat(table()).isEmpty();

        patiently().untilAsserted(() -> cutOff.post("/actuator/raft/transfer", Map.of(), String.class));
        awaitWritten();

        assertThat(table()).map(Order::id).isEqualTo(answered);
        patiently()
                .untilAsserted(() -> assertThat(members)
                        .noneMatch(member -> local(member).warnings().containsKey("effectsFailing")));
    }

    @Test
    void recipeBringsARestoredClusterIntoAgreement() throws Exception {
        byte[] backup = sellOutAroundABackup();
        restore(backup);
        assertThat(sale().left()).as("the tickets that would be sold again").isEqualTo(2);

        // The second run shows that an interrupted rebuild can be repeated.
        call("/rebuild");
        call("/rebuild");
        resume();

        Sale sale = awaitWritten();
        assertThat(table()).isEqualTo(sale.orders()).map(Order::status).containsExactly(PAID, PAID, EXPIRED, PAID);
        assertThat(order()).isEqualTo(5);
        assertThat(order()).isEqualTo(SOLD_OUT);
    }

    @Test
    void ticketIsNotSoldTwiceIfItsResaleWasWrittenButNotTheExpiryBeforeIt() throws Exception {
        byte[] backup = sellOutAroundABackup();
        // Order 5 has the ticket of order 3, whose row still says that it is reserved.
        execute("INSERT INTO orders (id, event, status, position) VALUES (5, " + EVENT + ", 'PAID', 1)");
        restore(backup);

        call("/rebuild");
        resume();

        assertThat(tryToPay(3)).isFalse();
        assertThat(awaitWritten().left()).isZero();
        assertThat(table()).map(Order::status).containsExactly(PAID, PAID, EXPIRED, PAID, PAID);
    }

    @Test
    void newClusterBesideUsedRowsFailsItsWritesUntilThePositionsAreReset() throws Exception {
        startCluster(1);
        release(10);
        for (int i = 0; i < 3; i++) {
            order();
        }
        pay(3);
        awaitWritten();
        kill(members.get(0));
        FileSystemUtils.deleteRecursively(directory.resolve("n1"));
        members.get(0).start();

        call("/rebuild");

        patiently()
                .untilAsserted(() -> assertThat(sale().errors()).anyMatch(error -> error.contains("higher position")));
        execute(RESET_POSITIONS);
        assertThat(awaitWritten().orders())
                .isEqualTo(table())
                .map(Order::status)
                .containsExactly(EXPIRED, EXPIRED, PAID);
    }

    @Test
    void rowThatIsOlderThanItsPositionColumnIsUpdated() {
        execute("ALTER TABLE orders DROP COLUMN position");
        execute("INSERT INTO orders VALUES (1, " + EVENT + ", 'RESERVED')");
        execute(ADD_POSITION);
        startCluster(1);

        call("/rebuild");

        awaitWritten();
        assertThat(table()).containsExactly(new Order(1, EVENT, EXPIRED));
    }

    @Test
    void withoutAnAdoptionAnOverdueTimerOverwritesAPaidOrder() throws Exception {
        restore(sellOutAroundABackup());
        patiently().during(Duration.ofSeconds(2)).until(() -> !sale().orders().contains(new Order(2, EVENT, EXPIRED)));

        resume();

        patiently().until(() -> sale().orders().contains(new Order(2, EVENT, EXPIRED)));
        awaitWritten();

        assertThat(table()).contains(new Order(2, EVENT, EXPIRED));
    }

    @Test
    void restoredDatabaseGetsItsOrdersBackAndARepeatedReleaseCountsOnce() throws Exception {
        startCluster(1);
        UUID release = release(3);
        order();
        awaitWritten();
        execute("CREATE TABLE saved_orders AS SELECT * FROM orders");
        pay(1);
        pay(order());
        order();
        List<Order> orders = awaitWritten().orders();

        execute("TRUNCATE orders; INSERT INTO orders SELECT * FROM saved_orders");
        release(release, 3);
        call("/write-again");

        assertThat(awaitWritten().left()).isZero();
        assertThat(table()).isEqualTo(orders).map(Order::status).containsExactly(PAID, PAID, RESERVED);
    }

    /**
     * Sells four tickets and kills the member. The backup has the paid order 1, and order 2 with a timeout. Order 2 is paid after the
     * backup, and orders 3 and 4 are placed then.
     */
    private byte[] sellOutAroundABackup() throws IOException {
        startCluster(1);
        release(4);
        pay(order());
        long paidLater = order();
        call("/hurry/" + paidLater + "/" + TIME_TO_PAY.toMillis());
        timeToPayEnds = Instant.now().plus(TIME_TO_PAY);
        byte[] backup = leader().backup();
        pay(paidLater);
        order();
        pay(order());
        assertThat(order()).isEqualTo(SOLD_OUT);
        awaitWritten();
        kill(members.get(0));
        return backup;
    }

    /** Starts the member when the timeout in the backup is overdue. */
    private void restore(byte[] backup) throws IOException {
        ShopProcess member = members.get(0);
        member.restore(backup);
        patiently().until(() -> Instant.now().isAfter(timeToPayEnds));
        member.start();
        patiently().untilAsserted(() -> local(member));
        member.recover();
    }

    private void resume() {
        ShopProcess member = members.get(0);
        assertThat(local(member).alerts()).contains("paused");
        member.resumeCluster(false);
        assertThat(local(member).alerts()).doesNotContain("paused");
    }

    /** Each member has its own database user, so that one can lose its access. */
    private void startCluster(int size) {
        List<String> peers = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            peers.add("--raftify.cluster.peers.n" + i + "=127.0.0.1:" + FreePorts.one());
        }
        for (int i = 1; i <= size; i++) {
            String id = "n" + i;
            List<String> settings = new ArrayList<>(peers);
            settings.add("--shop.url=" + postgres.createUser(id, "members"));
            members.add(new ShopProcess(
                    SaleApplication.class, id, directory.resolve(id), logs.resolve(id + ".log"), settings));
        }
        members.forEach(ShopProcess::start);
        members.forEach(member -> patiently().untilAsserted(() -> member.get("/sale", Sale.class)));
    }

    private static void kill(ShopProcess member) {
        member.process().kill();
        member.process().awaitExit();
    }

    private UUID release(int tickets) {
        UUID id = UUID.randomUUID();
        release(id, tickets);
        return id;
    }

    /** Returns when the relay has deleted the row. */
    private void release(UUID id, int tickets) {
        jdbc.sql("INSERT INTO releases (id, event, tickets) VALUES (?, ?, ?)")
                .params(id, EVENT, tickets)
                .update();
        patiently()
                .until(() ->
                        jdbc.sql("SELECT id FROM releases").query().listOfRows().isEmpty());
    }

    /** Repeats one request, on the members in turn, until it is answered. */
    private long order() {
        int request = requests.incrementAndGet();
        AtomicInteger turn = new AtomicInteger(request);
        return patiently()
                .until(
                        () -> members.get(turn.incrementAndGet() % members.size())
                                .post("/order/" + request, Map.of(), Long.class),
                        answer -> true);
    }

    private void pay(long id) {
        assertThat(tryToPay(id)).as("order %d was paid in time", id).isTrue();
    }

    private boolean tryToPay(long id) {
        return patiently().until(() -> leader().post("/pay/" + id, Map.of(), Boolean.class), answer -> true);
    }

    private static void awaitMore(List<Long> answered) {
        int before = answered.size();
        patiently().until(() -> answered.size() >= before + 25);
    }

    private long retryAllFailed() {
        return leader().post(
                        "/actuator/rafttimers/retry", Map.of("task", "orders.write", "allFailed", true), Changed.class)
                .changed();
    }

    private Sale awaitWritten() {
        return patiently()
                .until(
                        () -> {
                            retryAllFailed();
                            return sale();
                        },
                        sale -> sale.unwritten() == 0);
    }

    private Sale sale() {
        return patiently().until(() -> leader().get("/sale", Sale.class), sale -> true);
    }

    private List<Order> table() {
        return jdbc.sql("SELECT id, event, status FROM orders ORDER BY id")
                .query(Order.class)
                .list();
    }

    private void execute(String sql) {
        jdbc.sql(sql).update();
    }

    /** Repeats a command until it is acknowledged. */
    private void call(String path) {
        patiently().untilAsserted(() -> leader().post(path));
    }

    private static Local local(ShopProcess member) {
        return member.get("/local", Local.class);
    }

    private ShopProcess leader() {
        return patiently()
                .until(
                        () -> members.stream()
                                .filter(ShopProcess::isRunning)
                                .filter(member -> local(member).leader())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(RestClientException.class);
    }
}
