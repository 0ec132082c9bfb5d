package io.raftify.replication.timers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class TimerTableTests {

    @Test
    void storedFormatAndIdsAreStable() throws IOException {
        TimerTable table = new TimerTable(StateTables::inMemory);
        TimerRow row = TimerRow.of("t", "k", 5, 7);
        table.schedule(row, new LogEntry(1, row.index(), 0));

        assertThat(bytes(table.snapshot()))
                .asHexString()
                .isEqualTo("01000000010001740000000100016B00000000000000050000000000000007");
        assertThat(row.id()).hasToString("4f852311-2482-3cac-8db7-d20470138d69");
    }

    @Test
    void randomTablesSurviveSnapshotsAndMalformedOnesChangeNothing() throws IOException {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("TimerTableTests: -Draftify.test.seed=" + seed);
        Random random = new Random(seed);
        List<String> keys = List.of("", "a", "\0", "\ud800", "?", "日本");
        TimerTable table = new TimerTable(StateTables::inMemory);
        TimerTable copy = new TimerTable(StateTables::inMemory);
        Map<TimerRow.Name, TimerRow> expected = new HashMap<>();
        for (int index = 1; index <= 1_000; index++) {
            TimerRow row = TimerRow.of(
                    "task" + random.nextInt(3), keys.get(random.nextInt(keys.size())), random.nextInt(5), index);
            StateSnapshot captured = table.snapshot();
            byte[] digest = table.digest();
            table.schedule(row, new LogEntry(1, row.index(), 0));
            assertThat(table.digest()).isNotEqualTo(digest);
            byte[] stored = bytes(captured);
            copy.restore(new ByteArrayInputStream(stored));
            assertThat(copy.digest()).isEqualTo(digest);
            assertThat(copy.first(null, false, 100))
                    .map(each -> TimerRow.of(each.task(), each.key(), each.due(), each.index()))
                    .containsExactlyInAnyOrderElementsOf(expected.values());
            if (random.nextBoolean()) {
                expected.put(row.name(), row);
            } else {
                table.remove(row.task(), row.key());
                expected.remove(row.name());
            }

            assertThatThrownBy(() -> copy.restore(new ByteArrayInputStream(stored, 0, random.nextInt(stored.length))))
                    .isInstanceOf(IOException.class);
            stored[random.nextInt(stored.length)] = (byte) random.nextInt();
            try {
                copy.restore(new ByteArrayInputStream(stored));
            } catch (IOException malformed) {
                assertThat(copy.digest()).isEqualTo(digest);
            }
        }
    }

    private static byte[] bytes(StateSnapshot snapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        snapshot.writeTo(out);
        return out.toByteArray();
    }
}
