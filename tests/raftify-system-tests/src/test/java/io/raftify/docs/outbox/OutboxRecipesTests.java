package io.raftify.docs.outbox;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.docs.outbox.Breakpoints.Step;
import io.raftify.docs.outbox.ShopApplication.State;
import io.raftify.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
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

/** Runs the mirror of database.md, with the tables of that page, in real processes. Their logs are in {@code target/drills/outbox}. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Pauses processes with SIGSTOP")
class OutboxRecipesTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final Pattern SQL = Pattern.compile("```sql\\R(.*?)```", Pattern.DOTALL);

    /** Random writes never touch these items, so they cannot hide a wrong row. */
    private static final long REMOVED_ITEM = -1;

    private static final long OTHER_ITEM = -2;

    private enum Fault {
        KILL_ALL,
        GRACEFUL_STOP,
        RECEIVER_OUTAGE,
        PAUSE_BEFORE_STATEMENT,
        KILL_AFTER_STATEMENT,
        KILL_AFTER_EFFECT
    }

    private final Random random = new Random(SEED);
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
    private JdbcClient jdbc;

    @BeforeEach
    void createTables(TestInfo test) throws Exception {
        System.out.println("Seed: " + SEED);
        logs = Path.of(
                "target/drills/outbox", test.getTestMethod().orElseThrow().getName());
        FileSystemUtils.deleteRecursively(logs);
        Files.createDirectories(logs);
        postgres = new Postgres();
        Runtime.getRuntime().addShutdownHook(onExit);
        postgres.create();
        jdbc = postgres.jdbc();
        SQL.matcher(Files.readString(Path.of("../../docs/database.md")))
                .results()
                .forEach(block -> jdbc.sql(block.group(1)).update());
    }

    @AfterEach
    void stopEverything() throws Exception {
        Runtime.getRuntime().removeShutdownHook(onExit);
        stopProcesses();
    }

    private void stopProcesses() throws Exception {
        try {
            killAll();
        } finally {
            if (postgres != null) {
                postgres.delete();
            }
        }
    }

    @Test
    void tableEqualsMapAfterEachFault() throws Exception {
        startCluster(3);
        call("/load/" + RandomWrites.ITEMS);
        assertThat(table()).isEmpty();
        try (RandomWrites writes = randomWrites()) {
            awaitWrites(writes);
            call("/backfill");
            patiently().until(() -> table().size() >= 200);
            killAndRestart(leader());
        }
        assertReceiverIsRight("a kill during the backfill");

        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
            inject(fault);
            assertReceiverIsRight(fault.name());
        }
    }

    @Test
    void withoutThePositionCheckAFormerLeaderRevivesARow() throws Exception {
        startCluster(3, "--shop.check-position=false");

        inject(Fault.PAUSE_BEFORE_STATEMENT);

        State state = awaitDelivery();
        assertThat(state.prices()).doesNotContainKey(REMOVED_ITEM);
        assertThat(table()).containsKey(REMOVED_ITEM);
    }

    @Test
    void afterARestoreTheMirrorIsRebuilt() throws Exception {
        startCluster(1);
        ShopProcess member = members.get(0);
        change(1, 100);
        change(2, 200);
        awaitDelivery();
        holdChange(Step.BEFORE_STATEMENT, 3);
        byte[] backupWithPendingEffects = member.backup();
        member.post("/release");
        change(1, 101);
        change(2, ShopApplication.REMOVED);
        change(4, 400);
        assertReceiverIsRight("the backup");

        killAll();
        member.restore(backupWithPendingEffects);
        member.start();
        patiently().untilAsserted(member::status);
        member.recover();
        member.resumeCluster(false);
        awaitDelivery();
        assertThat(table()).containsEntry(1L, 101L).containsKey(4L).doesNotContainKey(2L);

        change(3, 301);
        awaitDelivery();
        assertThat(table()).containsEntry(3L, 301L);
        jdbc.sql("TRUNCATE price_mirror").update();
        call("/backfill");

        awaitDelivery();
        assertThat(table()).isEqualTo(Map.of(1L, 100L, 2L, 200L, 3L, 301L));
    }

    @Test
    void restoredEffectsFailUntilTheRowsAndTombstonesAreAdopted() throws Exception {
        startCluster(1);
        ShopProcess member = members.get(0);
        holdChange(Step.BEFORE_STATEMENT, 1);
        change(2, 200);
        byte[] backupWithPendingEffects = member.backup();
        member.post("/release");
        change(1, ShopApplication.REMOVED);
        change(2, 201);
        assertReceiverIsRight("the backup");

        killAll();
        member.restore(backupWithPendingEffects);
        member.start();
        patiently().untilAsserted(member::status);
        member.recover();
        member.resumeCluster(false);
        patiently()
                .untilAsserted(() -> assertThat(member.state().errors())
                        .hasSize(2)
                        .allMatch(error -> error.contains("higher position")));
        call("/adopt");

        assertThat(awaitDelivery().prices()).isEqualTo(table()).isEqualTo(Map.of(2L, 201L));
    }

    private void inject(Fault fault) throws Exception {
        ShopProcess held = switch (fault) {
            case PAUSE_BEFORE_STATEMENT -> holdChange(Step.BEFORE_STATEMENT, REMOVED_ITEM);
            case KILL_AFTER_STATEMENT -> holdChange(Step.AFTER_STATEMENT, OTHER_ITEM);
            case KILL_AFTER_EFFECT -> holdChange(Step.AFTER_EFFECT, OTHER_ITEM);
            case KILL_ALL, GRACEFUL_STOP, RECEIVER_OUTAGE -> leader();
        };
        try (RandomWrites writes = randomWrites()) {
            awaitWrites(writes);
            switch (fault) {
                case PAUSE_BEFORE_STATEMENT -> writeLate(held);
                case KILL_AFTER_STATEMENT, KILL_AFTER_EFFECT -> killAndRestart(held);
                case KILL_ALL -> {
                    killAll();
                    startAll();
                }
                case GRACEFUL_STOP -> {
                    held.process().terminate();
                    restart(held);
                }
                case RECEIVER_OUTAGE -> {
                    postgres.crash();
                    awaitWrites(writes);
                    patiently().until(() -> leader().state().pending() >= 10);
                    postgres.start();
                }
            }
            awaitWrites(writes);
        }
    }

    /** Changes a price, and returns the leader once the mirror has reached the step. */
    private ShopProcess holdChange(Step step, long item) {
        members.forEach(member -> member.post("/hold/" + step));
        change(item, random.nextInt(1_000_000));
        ShopProcess held = awaitMember(member -> member.status().held() >= 1);
        members.stream().filter(member -> !member.equals(held)).forEach(member -> member.post("/release"));
        return held;
    }

    /** The former leader executes its statements after its successor has deleted the row. */
    private void writeLate(ShopProcess formerLeader) throws Exception {
        formerLeader.process().pause();
        change(REMOVED_ITEM, ShopApplication.REMOVED);
        patiently()
                .until(() -> jdbc.sql("SELECT cents IS NULL FROM price_mirror WHERE item = ?")
                        .param(REMOVED_ITEM)
                        .query(Boolean.class)
                        .optional()
                        .orElse(false));
        formerLeader.process().resume();
        int before = formerLeader.status().lateStatements();
        int held = formerLeader.status().held();
        formerLeader.post("/release");
        patiently().until(() -> formerLeader.status().lateStatements() >= before + held);
    }

    private void killAndRestart(ShopProcess member) throws Exception {
        member.process().kill();
        restart(member);
    }

    private void restart(ShopProcess member) throws Exception {
        member.process().awaitExit();
        member.start();
        patiently().untilAsserted(member::state);
    }

    private void assertReceiverIsRight(String after) {
        patiently().untilAsserted(() -> {
            State state = awaitDelivery();
            assertThat(table()).as("the table after %s", after).containsExactlyInAnyOrderEntriesOf(state.prices());
        });
        System.out.println("The receiver is right after " + after + ", with " + table().size() + " rows.");
    }

    private State awaitDelivery() {
        return patiently().until(() -> leader().state(), state -> state.pending() == 0);
    }

    private Map<Long, Long> table() {
        return jdbc
                .sql("SELECT item, cents FROM prices")
                .query((row, number) -> Map.entry(row.getLong(1), row.getLong(2)))
                .list()
                .stream()
                .collect(toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private void startCluster(int size, String... extraSettings) throws IOException {
        List<String> settings = new ArrayList<>(List.of(extraSettings));
        settings.add("--shop.url=" + postgres.url());
        for (int i = 1; i <= size; i++) {
            settings.add("--raftify.cluster.peers.n" + i + "=127.0.0.1:" + FreePorts.one());
        }
        for (int i = 1; i <= size; i++) {
            String id = "n" + i;
            members.add(new ShopProcess(id, directory.resolve(id), logs.resolve(id + ".log"), settings));
        }
        startAll();
    }

    private void startAll() throws IOException {
        for (ShopProcess member : members) {
            member.start();
        }
        members.forEach(member -> patiently().untilAsserted(member::state));
    }

    private void killAll() {
        members.forEach(member -> member.process().kill());
        for (ShopProcess member : members) {
            member.process().awaitExit();
        }
    }

    private RandomWrites randomWrites() {
        return new RandomWrites(members, random.nextLong());
    }

    private static void awaitWrites(RandomWrites writes) {
        int before = writes.acknowledged();
        patiently().until(() -> writes.acknowledged() >= before + 10);
    }

    private void change(long item, long cents) {
        call("/change/" + item + "/" + cents);
    }

    /** Repeats a command until it is acknowledged. */
    private void call(String path) {
        patiently().untilAsserted(() -> leader().post(path));
    }

    private ShopProcess leader() {
        return awaitMember(member -> member.status().leader());
    }

    private ShopProcess awaitMember(Predicate<ShopProcess> condition) {
        return patiently()
                .until(
                        () -> members.stream()
                                .filter(ShopProcess::isRunning)
                                .filter(condition)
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
