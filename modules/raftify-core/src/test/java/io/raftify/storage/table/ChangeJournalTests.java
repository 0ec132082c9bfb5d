package io.raftify.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ChangeJournalTests {

    private record Change(long index, long table, String key) {}

    @Test
    void givesExactlyTheKeysAfterAnEntryOrNothing() {
        long seed = Long.getLong("raftify.test.seed", 52);
        System.out.println("Seed " + seed);
        Random random = new Random(seed);
        ChangeJournal journal = new ChangeJournal(64 << 10);
        journal.begin(0);
        List<Change> changes = new ArrayList<>();
        long index = 1;
        int known = 0;
        for (int step = 0; step < 3_000; step++) {
            index += random.nextInt(500) == 0 ? 100_000 : random.nextInt(2);
            Change change = new Change(
                    index, random.nextBoolean() ? 1 : 257, "k".repeat(random.nextInt(200)) + random.nextInt(50));
            changes.add(change);
            journal.at(index);
            journal.changed(Keys.join(Keys.prefix(change.table), change.key.getBytes(StandardCharsets.UTF_8)));
            long base = changes.get(random.nextInt(changes.size())).index;
            LongFunction<SortedSet<byte[]>> keys = journal.after(base);
            if (keys != null) {
                known++;
                assertThat(keys.apply(change.table).stream()
                                .map(key -> new String(key, StandardCharsets.UTF_8))
                                .toList())
                        .isEqualTo(changes.stream()
                                .filter(each -> each.index > base && each.table == change.table)
                                .map(Change::key)
                                .distinct()
                                .sorted()
                                .toList());
            }
        }
        assertThat(known).isPositive();
        assertThat(journal.after(0)).as("beyond its size").isNull();
    }

    @Test
    void knowsNothingBeforeItsBeginning() {
        ChangeJournal journal = new ChangeJournal();
        assertThat(journal.after(100)).isNull();

        journal.begin(100);

        assertThat(journal.after(99)).isNull();
        assertThat(journal.after(100).apply(1)).isEmpty();
    }
}
