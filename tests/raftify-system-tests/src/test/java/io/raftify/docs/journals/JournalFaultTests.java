package io.raftify.docs.journals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import io.raftify.docs.journals.LedgerApplication.Books;
import io.raftify.docs.journals.LedgerApplication.Local;
import io.raftify.docs.outbox.Breakpoints.Step;
import io.raftify.docs.outbox.Postgres;
import io.raftify.docs.outbox.ShopProcess;
import io.raftify.member.FreePorts;
import io.raftify.replication.journal.Journal.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClientException;

/**
 * Runs the ledger of journals.md in real processes, while an {@link Auditor} reads the database. Their logs are in
 * {@code target/drills/journals}.
 */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Pauses processes with SIGSTOP")
class JournalFaultTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final String WARNING = "journalMismatch";

    private final List<ShopProcess> members = new CopyOnWriteArrayList<>();

    /** A build that is cancelled must not leave servers behind. */
    private final Thread onExit = new Thread(new FutureTask<>(() -> {
        stopProcesses();
        return true;
    }));

    @TempDir
    Path directory;

    private Path logs;
    private Postgres postgres;
    private Tables tables;
    private Auditor auditor;

    @BeforeEach
    void createTables(TestInfo test) throws Exception {
        logs = Path.of(
                "target/drills/journals", test.getTestMethod().orElseThrow().getName());
        FileSystemUtils.deleteRecursively(logs);
        Files.createDirectories(logs);
        postgres = new Postgres();
        Runtime.getRuntime().addShutdownHook(onExit);
        postgres.create();
        tables = new Tables(postgres.jdbc());
        tables.create();
        auditor = new Auditor(postgres.jdbc());
    }

    @AfterEach
    void stopEverything() throws Exception {
        Runtime.getRuntime().removeShutdownHook(onExit);
        try {
            if (auditor != null) {
                auditor.close();
            }
        } finally {
            stopProcesses();
        }
    }

    private void stopProcesses() throws Exception {
        try {
            members.forEach(JournalFaultTests::kill);
        } finally {
            if (postgres != null) {
                postgres.delete();
            }
        }
    }

    @Test
    void eachTransferArrivesOnceAndInOrderThroughKilledAndPausedLeaders() throws Exception {
        startCluster("cluster", 3);
        try (Callers callers = new Callers(members, SEED)) {
            callers.awaitMore();
            killAndRestart(holdLeader(Step.BEFORE_STATEMENT));
            callers.awaitMore();
            killAndRestart(holdLeader(Step.AFTER_STATEMENT));
            callers.awaitMore();

            ShopProcess paused = holdLeader(Step.BEFORE_STATEMENT);
            paused.process().pause();
            awaitProgressOfDatabase();
            paused.process().resume();
            paused.post("/release");
            patiently().until(() -> local(paused).released() > 0);
            callers.awaitMore();

            kill(leader());
            callers.awaitMore();
            callers.finish();

            awaitEqualBooks();
            callers.assertEachTransferIsOnceAndInOrderIn(tables.rowsOf("postings"));
        }
    }

    @Test
    void databaseBehindJpaCatchesUpAfterAnOutageAndAfterItsRestore() throws Exception {
        startCluster("cluster", 1, "--ledger.jpa=true");
        try (Callers callers = new Callers(members, SEED)) {
            awaitProgressOfDatabase();
            postgres.crash();
            postgres.backUp();
            callers.awaitMore();
            assertThat(books().unsent()).isPositive();
            postgres.start();
            endBackoff();
            callers.awaitMore();
            callers.finish();
            awaitEqualBooks();
            List<Amount> beforeRestore = tables.rowsOf("postings");
            callers.assertEachTransferIsOnceAndInOrderIn(beforeRestore);

            postgres.crash();
            postgres.restore();
            postgres.start();

            awaitEqualBooks();
            assertThat(tables.rowsOf("postings")).isEqualTo(beforeRestore);
        }
    }

    @Test
    void restoredClusterAdoptsTheNewerEntries() throws Exception {
        startCluster("cluster", 1);
        transfer(1, 2, 100);
        awaitEqualBooks();
        byte[] backup = leader().backup();
        // The adoption needs two steps, and the first ends inside this command.
        leader().post("/pay-out/1100");
        transfer(2, 3, 30);
        Books lost = awaitSent();
        List<Amount> expected = new ArrayList<>(tables.rowsOf("postings"));

        restoreCluster(backup);
        assertThatException()
                .isThrownBy(() -> leader().resumeCluster(false))
                .withMessageContaining("not in the journal's history");
        leader().post("/adopt");
        leader().post("/adopt");
        leader().resumeCluster(false);

        assertThat(books()).isEqualTo(lost);
        transfer(3, 4, 5);
        awaitSent();
        expected.addAll(List.of(new Amount(3, -5), new Amount(4, 5)));
        assertThat(tables.rowsOf("postings")).isEqualTo(expected);
    }

    @Test
    void backupFromBeforeTheFirstEntryAdoptsTheWholeHistory() throws Exception {
        startCluster("cluster", 1);
        byte[] backup = leader().backup();
        transfer(1, 2, 100);
        Books lost = awaitSent();

        restoreCluster(backup);
        leader().post("/adopt");

        assertThat(books()).isEqualTo(lost);
    }

    @Test
    void newClusterContinuesAfterTheUsedPosition() {
        startCluster("old", 1);
        transfer(1, 2, 100);
        awaitEqualBooks();
        kill(members.remove(0));

        startCluster("new", 1);
        assertThat(awaitMismatch()).contains("the journal has no entries");
        assertThatException()
                .isThrownBy(() -> leader().post("/transfer/early/2/3/30"))
                .withMessageContaining("first entry");
        leader().post("/import");
        transfer(2, 3, 30);

        awaitEqualBooks();
        assertThat(tables.balances()).isEqualTo(Map.of(1L, -100L, 2L, 70L, 3L, 30L));
        assertThat(tables.position().number()).isEqualTo(4);
    }

    @Test
    void afterAForcedResumeATimerForksTheHistoryUntilARebuild() throws Exception {
        startCluster("cluster", 1);
        leader().post("/begin-fees/1");
        awaitProgressOfDatabase();
        byte[] backup = leader().backup();
        long atMostInBackup = lastNumber();
        leader().post("/pay-out/300");
        patiently().until(() -> tables.position().number() > 300);

        restoreCluster(backup);
        Position stored = tables.position();
        leader().resumeCluster(true);
        patiently().until(() -> lastNumber() > atMostInBackup);

        assertThat(awaitMismatch()).contains("not in the journal's history");
        assertThatException()
                .isThrownBy(() -> leader().post("/adopt"))
                .withMessageContaining("a timer or a caller has added entries");
        assertThat(tables.position()).isEqualTo(stored);

        leader().post("/rebuild");
        endBackoff();
        transfer(1, 2, 5);

        awaitEqualBooks();
        assertThat(tables.rowsOf("postings")).contains(new Amount(2, 5));
    }

    @Test
    void entryTakesTheDiskSpaceThatThePageStates() throws Exception {
        int commands = 20;
        int entriesOfCommand = 2_500;
        // The entries cost the same whether they are sent or not.
        tables.execute("ALTER TABLE raftify_journal ADD CHECK (last_position = '0:0')");
        startCluster("cluster", 1, "--raftify.snapshot.bytes=64KB");
        for (int i = 0; i < commands; i++) {
            leader().post("/pay-out/" + (entriesOfCommand - 1));
        }
        members.get(0).process().terminate();
        members.get(0).process().awaitExit();

        long bytes;
        try (var files = Files.walk(directory.resolve("cluster-n1/tables"))) {
            bytes = files.mapToLong(file -> file.toFile().length()).sum();
        }
        long bytesOfEntry = bytes / ((long) commands * entriesOfCommand);
        System.out.println("An entry takes " + bytesOfEntry + " bytes of the table file.");
        assertThat(Tables.PAGE).content().contains("about 90 bytes");
        assertThat(bytesOfEntry).isBetween(75L, 105L);
    }

    /** Returns the leader once a batch has reached the step. */
    private ShopProcess holdLeader(Step step) {
        members.forEach(member -> member.post("/hold/" + step));
        ShopProcess held = awaitMember(local -> local.held() > 0);
        members.stream().filter(member -> !member.equals(held)).forEach(member -> member.post("/release"));
        return held;
    }

    private void killAndRestart(ShopProcess member) {
        kill(member);
        member.start();
        awaitProgressOfDatabase();
        awaitStart(member);
    }

    private void restoreCluster(byte[] backup) throws IOException {
        ShopProcess member = members.get(0);
        kill(member);
        member.restore(backup);
        member.start();
        patiently().untilAsserted(() -> local(member));
        member.recover();
        awaitStart(member);
    }

    private void startCluster(String name, int size, String... extraSettings) {
        List<String> settings = new ArrayList<>(List.of(extraSettings));
        settings.add("--ledger.url=" + postgres.url());
        for (int i = 1; i <= size; i++) {
            settings.add("--raftify.cluster.peers.n" + i + "=127.0.0.1:" + FreePorts.one());
        }
        for (int i = 1; i <= size; i++) {
            String files = name + "-n" + i;
            members.add(new ShopProcess(
                    LedgerApplication.class,
                    "n" + i,
                    directory.resolve(files),
                    logs.resolve(files + ".log"),
                    settings));
        }
        members.forEach(ShopProcess::start);
        members.forEach(JournalFaultTests::awaitStart);
    }

    private static void awaitStart(ShopProcess member) {
        patiently()
                .failFast("The member has ended.", () -> !member.process().isAlive())
                .untilAsserted(() -> member.get("/books", Books.class));
    }

    private static void kill(ShopProcess member) {
        member.process().kill();
        member.process().awaitExit();
    }

    private void transfer(long from, long to, long cents) {
        String path = "/transfer/" + UUID.randomUUID() + "/" + from + "/" + to + "/" + cents;
        patiently().untilAsserted(() -> leader().post(path));
    }

    private void endBackoff() {
        leader().post("/actuator/rafttimers/retry", Map.of("task", "postings.send", "allFailed", true), Map.class);
    }

    private void awaitProgressOfDatabase() {
        long before = tables.position().number();
        patiently().until(() -> tables.position().number() > before);
    }

    private String awaitMismatch() {
        return patiently()
                .until(() -> local(leader()).warnings(), warnings -> warnings.containsKey(WARNING))
                .get(WARNING);
    }

    private Books awaitSent() {
        Books sent = patiently()
                .until(
                        this::books,
                        books -> books.unsent() == 0
                                && Position.parse(books.position()).equals(tables.position()));
        assertThat(local(leader()).warnings()).doesNotContainKey(WARNING);
        return sent;
    }

    private void awaitEqualBooks() {
        // A timer can change the balances between the two reads.
        patiently().untilAsserted(() -> assertThat(awaitSent().balances()).isEqualTo(tables.balances()));
    }

    private Books books() {
        return patiently().until(() -> leader().get("/books", Books.class), answer -> true);
    }

    private long lastNumber() {
        return Position.parse(books().position()).number();
    }

    private static Local local(ShopProcess member) {
        return member.get("/local", Local.class);
    }

    private ShopProcess leader() {
        return awaitMember(Local::leader);
    }

    private ShopProcess awaitMember(Predicate<Local> condition) {
        return patiently()
                .until(
                        () -> members.stream()
                                .filter(member -> member.isRunning() && condition.test(local(member)))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(RestClientException.class);
    }
}
