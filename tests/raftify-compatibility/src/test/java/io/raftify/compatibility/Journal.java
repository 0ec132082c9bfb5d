package io.raftify.compatibility;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The stored maps in the recorded data of format level 2. Keep its names, types and behavior unchanged. */
class Journal {

    record Key(Ledger.Direction direction, String name, UUID id, Instant time, LocalDate day, BigDecimal amount) {}

    record Line(long number, String text, Instant time) {}

    @ReplicatedState
    private final StoredMap<Long, Line> lines = StoredMap.create();

    @ReplicatedState
    private final StoredMap<Key, Long> numbers = StoredMap.create();

    /** Adds the lines of a range, and removes the one before it. */
    @ReplicatedCommand("journal.write")
    public void write(long from, long to) {
        lines.remove(from - 1);
        numbers.remove(keyOf(from - 1));
        for (long number = from; number < to; number++) {
            lines.put(number, new Line(number, textOf(number), Instant.ofEpochSecond(number, 1)));
            numbers.put(keyOf(number), number);
        }
    }

    static String textOf(long number) {
        return "größe-円-🙂-" + number;
    }

    private static Key keyOf(long number) {
        return new Key(
                number % 2 == 0 ? Ledger.Direction.CREDIT : Ledger.Direction.DEBIT,
                "円" + number % 3,
                new UUID(number % 5, -1),
                Instant.ofEpochSecond(number % 7, 1),
                LocalDate.ofEpochDay(number % 11),
                BigDecimal.valueOf(number, 2));
    }

    /** Uses lookups as well as scans, so that it depends on how keys are both written and read. */
    @ReplicatedQuery
    public List<String> content() {
        List<String> content = new ArrayList<>(List.of(lines.size() + " lines, " + numbers.size() + " numbers"));
        numbers.forEach((key, number) -> content.add(key + " " + numbers.get(keyOf(number)) + " " + lines.get(number)));
        return content;
    }
}
