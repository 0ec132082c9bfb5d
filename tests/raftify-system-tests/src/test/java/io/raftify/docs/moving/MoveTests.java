package io.raftify.docs.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import io.raftify.docs.moving.PaymentsApplication.Progress;
import io.raftify.docs.outbox.Postgres;
import io.raftify.docs.outbox.ShopProcess;
import io.raftify.member.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;

/** Follows moving.md with PostgreSQL and three member processes, under traffic. Their logs are in {@code target/drills/moving}. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Starts PostgreSQL with its Unix programs")
class MoveTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final Path PAGE = Path.of("../../docs/moving.md");
    private static final Path LOGS = Path.of("target/drills/moving");
    private static final Pattern SQL = Pattern.compile("```sql\\R(.*?)```", Pattern.DOTALL);
    private static final int MEMBERS = 3;

    /** The hold that is open in the backup must be captured within this time. */
    private static final Duration SHORT_HOLD = Duration.ofSeconds(25);

    private record Backup(String name) {}

    private final List<String> earlierClusters = new ArrayList<>();
    private final List<ShopProcess> members = new CopyOnWriteArrayList<>();
    private final List<Service> instances = new CopyOnWriteArrayList<>();
    private final List<String> peers = new ArrayList<>();
    private final Set<String> answered = new HashSet<>();

    /** A build that is cancelled must not leave servers behind. */
    private final Thread onExit = new Thread(new FutureTask<>(() -> {
        stopProcesses();
        return true;
    }));

    @TempDir
    Path directory;

    private Postgres postgres;
    private Books books;
    private String page;
    private String oldUrl;
    private String newUrl;
    private @Nullable OldVersion old;
    private int clusters;

    @BeforeEach
    void createTheOldTables() throws Exception {
        FileSystemUtils.deleteRecursively(LOGS);
        Files.createDirectories(LOGS);
        page = Files.readString(PAGE);
        postgres = new Postgres();
        Runtime.getRuntime().addShutdownHook(onExit);
        postgres.create();
        books = new Books(postgres.jdbc());
        books.execute("CREATE ROLE users");
        oldUrl = postgres.createUser("payments_old", "users");
        newUrl = postgres.createUser("payments_new", "users");
        books.execute("GRANT CREATE ON SCHEMA public TO payments_old");
        new Books(JdbcClient.create(new DriverManagerDataSource(oldUrl))).create();
        for (int i = 1; i <= MEMBERS; i++) {
            peers.add("--raftify.cluster.peers.n" + i + "=127.0.0.1:" + FreePorts.one());
        }
    }

    @AfterEach
    void stopEverything() throws Exception {
        Runtime.getRuntime().removeShutdownHook(onExit);
        stopProcesses();
    }

    private void stopProcesses() throws Exception {
        try {
            killMembers();
            if (old != null) {
                old.close();
            }
        } finally {
            if (postgres != null) {
                postgres.delete();
            }
        }
    }

    @Test
    void serviceGoesLiveGoesBackGoesLiveAgainAndIsRestored() throws Exception {
        startOldVersion();
        try (Traffic traffic = new Traffic(instances, SEED)) {
            traffic.awaitMore();
            String migration =
                    SQL.matcher(page).results().findFirst().orElseThrow().group(1);
            migration.lines().forEach(books::execute);
            goLive(traffic);
            assertUnstorableHoldsAreRefused();
            killAndRestartTheLeader(traffic);
            runTheNextMigration();
            audit(traffic);
        }
        assertThatException().isThrownBy(() -> step("/import-accounts")).withMessageContaining("not CLOSED");

        try (Traffic traffic = new Traffic(instances, SEED + 10)) {
            traffic.awaitMore();
            goBack();
            traffic.awaitMore();
            audit(traffic);
        }

        try (Traffic traffic = new Traffic(instances, SEED + 20)) {
            traffic.awaitMore();
            goLive(traffic);
            audit(traffic);
        }

        try (Traffic traffic = new Traffic(instances, SEED + 30)) {
            restore(loseTheClusterAfterABackup(traffic));
            long runs = books.interestRuns();
            traffic.awaitMore();
            patiently().until(() -> books.interestRuns() > runs);
            audit(traffic);
        }
    }

    private void goLive(Traffic traffic) throws Exception {
        follow("ALTER ROLE payments_new LOGIN");
        startCluster("--raftify.backup.abandoned=" + String.join(",", earlierClusters));
        // Callers reach the members at once, so a closed bean must refuse them.
        admitCallers();
        books.execute("INSERT INTO account VALUES (1000000, 0)");
        step("/import-accounts");
        books.execute("DELETE FROM account WHERE id = 1000000");
        long openAtTheMove = Objects.requireNonNull(old).hold("open-" + clusters, 1, 5, Duration.ofSeconds(1));
        traffic.awaitMore();
        assertThat(progress().entries()).as("the entries of the import").isZero();
        assertThatException().isThrownBy(() -> step("/open")).withMessageContaining("do not hold the tables' data");

        stopOldVersion();
        step("/import-changes");
        assertThat(rowsAreEqual()).isTrue();
        step("/open");
        earlierClusters.add(backUpNow().split("/", -1)[1]);

        traffic.awaitMore();
        patiently().until(() -> books.count("hold WHERE status = 'EXPIRED' AND id = " + openAtTheMove) == 1);
    }

    private void assertUnstorableHoldsAreRefused() {
        Service service = new Service.Member(members.get(1));
        for (String reference : List.of("zero\0byte", "x".repeat(65))) {
            assertThatException()
                    .isThrownBy(() -> service.hold(reference, 1, 5, SHORT_HOLD))
                    .withMessageContaining("no zero byte");
        }
        assertThatException()
                .isThrownBy(() -> service.hold("nobody", 999_999, 5, SHORT_HOLD))
                .withMessageContaining("no account");
    }

    private void killAndRestartTheLeader(Traffic traffic) {
        ShopProcess leader = patiently()
                .until(
                        () -> members.stream()
                                .filter(member -> progressOf(member).leads())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        leader.process().kill();
        leader.process().awaitExit();
        traffic.awaitMore();
        leader.start();
        awaitReady(leader);
    }

    private void runTheNextMigration() {
        JdbcClient.create(new DriverManagerDataSource(newUrl))
                .sql("ALTER TABLE hold ADD COLUMN note text; CREATE TABLE later (id bigint)")
                .update();
    }

    private void goBack() {
        long open = new Service.Member(members.get(0)).hold("open-at-the-way-back", 1, 5, Duration.ofHours(1));
        patiently().until(() -> members.get(0).post("/close", Map.of(), Boolean.class));
        awaitWritten();
        assertThat(rowsAreEqual()).isTrue();
        killMembers();
        follow("ALTER ROLE payments_new NOLOGIN");
        awaitNoSessionOf("payments_new");
        String raiseSequence =
                "SELECT setval('hold_id_seq', greatest(max(id), (SELECT last_value FROM hold_id_seq))) FROM hold";
        assertThat(page).contains(raiseSequence);
        books.jdbc().sql(raiseSequence).query(Long.class).single();
        startOldVersion();
        assertThat(Objects.requireNonNull(old).capture(open, 2)).isTrue();
        answered.add("open-at-the-way-back");
        JdbcClient.create(new DriverManagerDataSource(oldUrl))
                .sql("DROP TABLE later")
                .update();
    }

    /** In the backup, a hold is open and an interest run is ahead. Afterwards, the hold is captured and the run is paid. */
    private String loseTheClusterAfterABackup(Traffic traffic) {
        Service service = instances.get(0);
        traffic.awaitMore();
        long hold = service.hold("captured-later", 1, 7, SHORT_HOLD);
        Instant deadline = Instant.now().plus(SHORT_HOLD);
        String backup = backUpNow();
        assertThat(service.capture(hold, 2)).isTrue();
        answered.add("captured-later");
        long runs = books.interestRuns();
        patiently().until(() -> books.interestRuns() > runs + 1);

        // A payment that is in neither the backup nor the database is lost with the cluster, so the callers wait a
        // moment.
        traffic.pause();
        awaitWritten();
        killMembers();
        traffic.proceed();
        awaitNoSessionOf("payments_new");
        patiently().until(() -> Instant.now().isAfter(deadline));
        return backup;
    }

    private void restore(String backup) throws Exception {
        startCluster("--raftify.backup.restore=" + backup);
        admitCallers();
        assertPaused();

        // Neither another leader nor a restart without any property ends the pause.
        ShopProcess first = members.get(0);
        patiently().until(() -> members.stream().allMatch(MoveTests::hasTwoOtherVoters));
        first.process().kill();
        first.process().awaitExit();
        awaitReady(members.get(1));
        first.start();
        awaitReady(first);
        assertPaused();
        assertThatException()
                .isThrownBy(() -> new Service.Member(members.get(1)).hold("too-early", 1, 5, SHORT_HOLD))
                .withMessageContaining("paused");
        assertThatException()
                .isThrownBy(() -> members.get(2).resumeCluster(false))
                .withMessageContaining("adopt the receiver's entries");

        step("/adopt");
        assertThat(progress().isSent()).isTrue();
        members.get(2).resumeCluster(false);

        for (ShopProcess member : members) {
            patiently().untilAsserted(() -> member.get("/actuator/health/readiness", String.class));
        }
    }

    private void assertPaused() {
        for (ShopProcess member : members) {
            assertThat(progressOf(member).warnings()).containsKey("paused");
            assertThatException()
                    .isThrownBy(() -> member.get("/actuator/health/readiness", String.class))
                    .withMessageContaining("OUT_OF_SERVICE");
        }
    }

    private static boolean hasTwoOtherVoters(ShopProcess member) {
        JsonNode peers = member.get("/actuator/raft", JsonNode.class).path("peers");
        return peers.valueStream()
                        .filter(peer -> peer.path("voter").asBoolean())
                        .count()
                == 2;
    }

    private void audit(Traffic traffic) throws Exception {
        answered.addAll(traffic.finish());
        if (!members.isEmpty()) {
            awaitWritten();
            patiently().until(this::rowsAreEqual);
        }
        books.assertHaveExactly(answered);
    }

    private void startOldVersion() {
        follow("ALTER ROLE payments_old LOGIN");
        old = new OldVersion(oldUrl);
        instances.add(old);
    }

    private void stopOldVersion() {
        instances.remove(old);
        Objects.requireNonNull(old).close();
        follow("ALTER ROLE payments_old NOLOGIN");
        awaitNoSessionOf("payments_old");
    }

    private void awaitNoSessionOf(String role) {
        patiently().until(() -> books.count("pg_stat_activity WHERE usename = '" + role + "'") == 0);
    }

    /** Runs a statement that the page must contain. */
    private void follow(String statement) {
        assertThat(page).contains(statement.replaceFirst(".* (\\w*LOGIN)$", "$1"));
        books.execute(statement);
    }

    /** Starts on empty disks. */
    private void startCluster(String... settings) {
        clusters++;
        for (int i = 1; i <= MEMBERS; i++) {
            members.add(start(i, settings));
        }
        members.forEach(MoveTests::awaitReady);
    }

    private void admitCallers() {
        members.forEach(member -> instances.add(new Service.Member(member)));
    }

    private ShopProcess start(int number, String... extraSettings) {
        List<String> settings = new ArrayList<>(peers);
        settings.add("--payments.url=" + newUrl);
        settings.add("--payments.interest-cron=*/5 * * * * *");
        settings.add("--raftify.backup.location=" + directory.resolve("backups"));
        String files = clusters + "-n" + number;
        Path log = LOGS.resolve(files + ".log");
        ShopProcess member =
                new ShopProcess(PaymentsApplication.class, "n" + number, directory.resolve(files), log, settings);
        member.startWith(extraSettings);
        return member;
    }

    private static void awaitReady(ShopProcess member) {
        patiently()
                .failFast("The member has ended.", () -> !member.process().isAlive())
                .untilAsserted(() -> progressOf(member));
    }

    private void killMembers() {
        instances.removeIf(Service.Member.class::isInstance);
        members.forEach(member -> member.process().kill());
        members.forEach(member -> member.process().awaitExit());
        members.clear();
    }

    private void step(String path) {
        members.get(0).post(path);
    }

    private String backUpNow() {
        return patiently()
                .until(() -> members.get(1).post("/actuator/raft/backup", Map.of(), Backup.class), backup -> true)
                .name();
    }

    private boolean rowsAreEqual() {
        return members.get(0).get("/rows-are-equal", Boolean.class);
    }

    private void awaitWritten() {
        patiently().untilAsserted(() -> assertThat(progress()).matches(Progress::isSent));
    }

    private Progress progress() {
        return progressOf(members.get(0));
    }

    private static Progress progressOf(ShopProcess member) {
        return member.get("/progress", Progress.class);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(RestClientException.class);
    }
}
