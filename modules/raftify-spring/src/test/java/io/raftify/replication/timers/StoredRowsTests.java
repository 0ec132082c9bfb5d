package io.raftify.replication.timers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.CommittedCommand;
import io.raftify.node.StateTables;
import io.raftify.replication.wire.Schedule;
import io.raftify.replication.wire.Series;
import io.raftify.replication.wire.TaskChange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The timer table at format level 3. */
@NullMarked
class StoredRowsTests {

    private static final List<String> TASKS = List.of("a", "b");

    private final StateTables tables = StateTables.inMemory();
    private final TimerTable table = new TimerTable(() -> tables);

    private static CommittedCommand command(long term, long index, long time) {
        return new CommittedCommand(index, term, time, "id", "n1", new byte[0]);
    }

    private static byte[] snapshot(TimerTable table) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        table.snapshot().writeTo(out);
        return out.toByteArray();
    }

    private static TaskChange.Fail failure(TimerRow row, long backoff, boolean dead) {
        return TaskChange.Fail.newBuilder()
                .setIndex(row.index())
                .setAttempt(row.failures() + 1)
                .setBackoffMillis(backoff)
                .setDead(dead)
                .build();
    }

    @Test
    void storedFormatIsStable() throws IOException {
        table.beforeCommand(3, command(1, 7, 5));
        table.schedule(TimerRow.of("t", "k", 5, 7), new LogEntry(1, 7, 5));

        assertThat(snapshot(table))
                .asHexString()
                .isEqualTo("02000000190947420F0000000000113E49DA3EE136EA101A050A01741001");
        assertThat(tables.table("task.rows.t").get(new byte[] {0, 'k'}))
                .asHexString()
                .isEqualTo("080510071947420F0000000000");
        assertThat(tables.table("task.fresh.t").get(HexFormat.of().parseHex("000000000000000500000000000F4247")))
                .containsExactly(0, 'k');
    }

    @Test
    void upgradeGivesTheSameRowsFromTheLogAndFromASnapshot() throws IOException {
        for (String key : List.of("c", "a", "b")) {
            table.schedule(TimerRow.of("t", key, 5, 7), new LogEntry(1, 7, 5));
        }
        StateTables otherTables = StateTables.inMemory();
        TimerTable restarted = new TimerTable(() -> otherTables);
        restarted.restore(new ByteArrayInputStream(snapshot(table)));
        TimerRow inHeap = Objects.requireNonNull(table.get("t", "a"));
        assertThat(table.digest()).isEqualTo(restarted.digest());

        table.beforeCommand(3, command(2, 9, 8));
        restarted.beforeCommand(3, command(2, 9, 8));

        assertThat(table.first(null, false, 10))
                .hasSize(3)
                .isEqualTo(restarted.first(null, false, 10))
                .allMatch(row -> row.position() > TimerTable.positionOf(2, 7));
        assertThat(Objects.requireNonNull(table.get("t", "a")).id()).isEqualTo(inHeap.id());
        assertThat(table.digest()).isEqualTo(restarted.digest());
    }

    @Test
    void unusedTableLooksAsItDidBeforeTheUpgradeAndRetiredRowsAreDropped() throws IOException {
        byte[] unused = snapshot(table);
        byte[] digest = table.digest();
        table.beforeCommand(3, command(1, 1, 1));
        assertThat(snapshot(table)).isEqualTo(unused);
        assertThat(table.digest()).isEqualTo(digest);

        table.schedule(TimerRow.of("t", "k", 5, 7), new LogEntry(1, 7, 5));
        tables.table("map.other").put(new byte[1], new byte[1]);
        table.tablesRestored();
        assertThat(table.get("t", "k")).isNotNull();
        table.restore(new ByteArrayInputStream(unused));
        table.tablesRestored();
        assertThat(tables.names()).containsExactly("map.other");
    }

    @Test
    void snapshotWithoutItsTablesIsRejected() throws IOException {
        table.beforeCommand(3, command(1, 1, 1));
        table.schedule(TimerRow.of("t", "k", 5, 7), new LogEntry(1, 7, 5));
        TimerTable other = new TimerTable(StateTables::inMemory);
        other.restore(new ByteArrayInputStream(snapshot(table)));

        assertThatThrownBy(other::tablesRestored).hasMessageContaining("lacks the table of the task 't'");
    }

    @Test
    void randomChangesKeepIndexesCursorsAndSnapshotsRight() throws IOException {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("StoredRowsTests: -Draftify.test.seed=" + seed);
        Random random = new Random(seed);
        table.beforeCommand(3, command(1, 1, 1));
        ChangeRules rules = new ChangeRules(table);
        Set<TimerRow.Name> busy = new HashSet<>();
        for (int step = 2; step < 3_000; step++) {
            LogEntry entry = new LogEntry(1, step, step / 3);
            String task = TASKS.get(random.nextInt(TASKS.size()));
            String key = "k" + random.nextInt(8);
            TimerRow row = table.get(task, key);
            byte[] digest = table.digest();
            if (row == null || random.nextInt(4) == 0) {
                table.schedule(TimerRow.of(task, key, entry.time() + random.nextInt(6), step), entry);
            } else {
                TaskChange change = randomChange(row, random);
                assertThat(rules.apply(change, entry) == 0).isEqualTo(Arrays.equals(digest, table.digest()));
            }
            if (random.nextBoolean() && busy.remove(new TimerRow.Name(task, key))) {
                table.offer(task, key);
            }
            checkRows(entry.time(), busy, random);
            checkSnapshot(random);
        }
    }

    private static TaskChange randomChange(TimerRow row, Random random) {
        long index = row.index() - (random.nextInt(5) == 0 ? 1 : 0);
        TaskChange.Builder change = row.change();
        switch (random.nextInt(5)) {
            case 0 -> change.setComplete(TaskChange.Complete.newBuilder().setIndex(index));
            case 1 -> change.setRenumber(TaskChange.Renumber.getDefaultInstance());
            case 2 ->
                change.setDecide(TaskChange.Decide.newBuilder()
                        .setRetry(row.state().getDead() && random.nextBoolean())
                        .setDeadUpTo(random.nextBoolean() ? 0 : row.state().getSequence()));
            default ->
                change.setFail(failure(row, random.nextInt(6), random.nextInt(4) == 0).toBuilder()
                        .setIndex(index));
        }
        return change.build();
    }

    /** Takes rows as a lane does: every ready row must end up busy. */
    private void checkRows(long now, Set<TimerRow.Name> busy, Random random) {
        Map<Boolean, List<TimerRow>> byDead = TASKS.stream()
                .flatMap(task -> IntStream.range(0, 8).mapToObj(key -> table.get(task, "k" + key)))
                .filter(Objects::nonNull)
                .sorted(TimerRow.QUEUE_ORDER)
                .collect(Collectors.partitioningBy(row -> row.state().getDead()));
        assertThat(table.first(null, false, 100)).isEqualTo(byDead.get(false)).hasSize((int) table.size());
        assertThat(table.first(null, true, 100)).isEqualTo(byDead.get(true)).hasSize((int)
                TASKS.stream().mapToLong(table::deadLetterCount).sum());
        List<TimerRow> taken;
        do {
            taken = table.take(TASKS, now, 1 + random.nextInt(3));
            assertThat(taken).allMatch(row -> row.nextAttempt() <= now).isSubsetOf(byDead.get(false));
            taken.forEach(row -> busy.add(row.name()));
        } while (!taken.isEmpty());
        assertThat(byDead.get(false)).allMatch(row -> row.nextAttempt() > now || busy.contains(row.name()));
    }

    private void checkSnapshot(Random random) throws IOException {
        byte[] stored = snapshot(table);
        TimerTable copy = new TimerTable(() -> tables);
        copy.restore(new ByteArrayInputStream(stored));
        assertThat(snapshot(copy)).isEqualTo(stored);
        assertThat(copy.first(null, false, 100)).isEqualTo(table.first(null, false, 100));

        assertThatThrownBy(() -> copy.restore(new ByteArrayInputStream(stored, 0, random.nextInt(stored.length))))
                .isInstanceOf(IOException.class);
        stored[random.nextInt(stored.length)] = (byte) random.nextInt();
        try {
            copy.restore(new ByteArrayInputStream(stored));
        } catch (IOException malformed) {
            assertThat(copy.digest()).isEqualTo(table.digest());
        }
    }

    @Test
    void seriesTakesItsTimesFromTheLogSoAnUnknownZoneChangesNothing() {
        table.beforeCommand(3, command(1, 1, 1));
        Series first = Series.newBuilder()
                .setSchedule(Schedule.newBuilder().setCron("@daily").setZone("Not/InThisRuntime"))
                .setNext(1_000)
                .build();
        TaskChange.Builder change = TaskChange.newBuilder().setTask("t");
        TaskChange declare = change.setRecur(TaskChange.Recur.newBuilder().setReplacement(first))
                .build();
        TaskChange advance = change.setRecur(TaskChange.Recur.newBuilder()
                        .setExpected(first)
                        .setReplacement(first.toBuilder().setLast(1_000).setNext(9_000)))
                .build();

        assertThat(Stream.of(declare, declare, advance, advance, declare)
                        .map(each -> new ChangeRules(table).apply(each, new LogEntry(1, 2, 1_000))))
                .containsExactly(1, 0, 1, 0, 0);
        assertThat(table.first(null, false, 10)).map(TimerRow::key).containsExactly("1970-01-01T00:00:01Z");
    }
}
