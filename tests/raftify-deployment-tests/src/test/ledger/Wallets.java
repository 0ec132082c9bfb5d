package com.example.ledger;

import io.raftify.annotation.Added; // +ADDED_FIELD
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/** Two large stored maps with rows of 1 KB. Their commands have keys and set timers, which have tables too. */
@Component
@ConditionalOnProperty("ledger.wallets")
public class Wallets {

    private static final int PADDING = 1_000;
    private static final int MARKS = 100;

    record Wallet(long cents, String padding) { // -ADDED_FIELD
    record Wallet(long cents, String padding, @Added String email) { // +ADDED_FIELD
        Wallet(long cents, String padding) { this(cents, padding, null); } // +ADDED_FIELD
    }

    record ByCents(long cents) {}

    @ReplicatedState
    private final StoredMap<Long, Wallet> first = StoredMap.create();

    @ReplicatedState
    private final StoredMap<Long, Wallet> second = StoredMap.create();

    private final StoredIndex<ByCents, Long, Wallet> firstByCents = first.index(ByCents.class);
    private final StoredIndex<ByCents, Long, Wallet> secondByCents = second.index(ByCents.class);

    @ReplicatedState
    private final StoredMap<String, Long> marks = StoredMap.create();

    @ReplicatedState
    private long charges;

    /** Changes or creates that many rows of one map. Returns the cents that it has charged to each. */
    @ReplicatedCommand("wallets.charge")
    public long charge(@IdempotencyKey String key, String map, long from, int rows, CommandContext context) {
        long cents = 1;
        cents++; // +FEE
        StoredMap<Long, Wallet> wallets = map.equals("first") ? first : second;
        for (long id = from; id < from + rows; id++) {
            Wallet before = wallets.get(id);
            wallets.put(id, new Wallet((before == null ? 0 : before.cents()) + cents, "x".repeat(PADDING)));
        }
        charges++;
        context.schedule("wallets.remind", key, Duration.ofSeconds(2));
        return cents;
    }

    @ReplicatedTimer("wallets.remind")
    void remind(String key) {
        marks.merge("reminded", 1L, Long::sum);
    }

    /** Changes few rows, whose long keys fill the members' lists of changes. */
    @ReplicatedCommand("wallets.mark")
    public void mark() {
        for (int i = 0; i < MARKS; i++) {
            marks.merge("m".repeat(400) + i, 1L, Long::sum);
        }
    }

    /** The number of charges and of reminders, the cents in all rows, and a hash of the rows and of the indexes. */
    @ReplicatedQuery
    public String audit() {
        long cents = Stream.concat(first.values().stream(), second.values().stream()).mapToLong(Wallet::cents).sum();
        return charges + " " + marks.getOrDefault("reminded", 0L) + " " + cents + " " + hash(first.entrySet().stream())
                + "/" + hash(second.entrySet().stream()) + "/" + hash(firstByCents.ascending()) + "/"
                + hash(secondByCents.ascending()) + "/" + marks.hashCode();
    }

    private static long hash(Stream<Map.Entry<Long, Wallet>> rows) {
        return rows.mapToLong(row -> 31 * row.getKey() + row.getValue().cents()).reduce(0, (hash, row) -> 1_000_003 * hash + row);
    }
}
