package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.CommandContext;
import io.raftify.coordination.ValueTable.Operation;
import io.raftify.coordination.ValueTable.Space;
import io.raftify.coordination.ValueTable.Write;
import io.raftify.node.OverloadedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.test.util.ReflectionTestUtils;

class ValueTableTests {

    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private String member = "n1";
    private int level = 2;

    private final ValueTable table = new ValueTable(() -> now, () -> level) {
        @Override
        public Result apply(Write write, @Nullable CommandContext context) {
            return super.apply(write, new FixedContext(1, 1, now, member));
        }
    };

    @Test
    void fullStoreRejectsNewKeysUntilARetentionMakesRoom() {
        RaftMetadataStore store = new RaftMetadataStore(table, null);
        for (int i = 0; i < ValueSpace.MAX_ENTRIES; i++) {
            store.put("key" + i, "value");
        }
        now = now.plus(Duration.ofDays(2));
        assertThatThrownBy(() -> store.putIfAbsent("extra", "value"))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("100000 entries");
        assertThatThrownBy(() -> new RaftMetadataStore(table, Duration.ofDays(3)).put("extra", "value"))
                .isInstanceOf(OverloadedException.class);
        assertThat(store.replace("key0", "value", "newer")).isTrue();
        assertThat(swap("n1", Operation.SWAP, null, "another space")).isTrue();

        new RaftMetadataStore(table, Duration.ofDays(1)).put("extra", "value");
        assertThat(Stream.of("key0", "key1", "key2", "extra").map(store::get))
                .containsExactly("newer", null, "value", "value");
    }

    @Test
    void clientReservesABucketAgainstOthersOnTheSameMember() {
        level = 3;
        assertThat(swap("n1", Operation.SWAP, null, "a")).isTrue();
        assertThat(swap("n1", Operation.SWAP_OR_RESERVE, "far stale", "b")).isFalse();

        assertThat(swap("n1", Operation.SWAP, "a", "c")).isFalse();
        assertThat(swap("n1", Operation.SWAP_OR_RESERVE, "near a", "c")).isFalse();
        assertThat(swap("n2", Operation.SWAP_OR_RESERVE, "far a", "b")).isTrue();
        assertThat(swap("n1", Operation.SWAP, "b", "c")).isTrue();
    }

    @Test
    void expiredValuesFreeTheirCharacters() {
        RaftMetadataStore store = new RaftMetadataStore(table, Duration.ofHours(1));
        String value = "x".repeat(16_000 - 4);
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < ValueSpace.MAX_CHARACTERS / 16_000; i++) {
                store.put(Integer.toString(1_000 + 5_000 * round + i), value);
            }
            assertThatThrownBy(() -> store.put("k", "")).isInstanceOf(OverloadedException.class);
            now = now.plus(Duration.ofHours(1));
        }
    }

    @Test
    void level3HasNoLimitAndKeepsEveryRowWhileTheyMove() {
        RaftMetadataStore store = new RaftMetadataStore(table, null);
        String value = "x".repeat(16_000 - 4);
        List<String> keys = IntStream.range(1_000, 1_000 + ValueSpace.MAX_CHARACTERS / 16_000)
                .mapToObj(Integer::toString)
                .toList();
        keys.forEach(key -> store.put(key, value));
        assertThatThrownBy(() -> store.put("extra", value)).isInstanceOf(OverloadedException.class);

        level = 3;
        store.put("extra", value);
        assertThat(table.rows(Space.METADATA)).hasSizeBetween(keys.size() - 16, keys.size() - 1);
        assertThat(keys).allMatch(key -> value.equals(store.get(key)));
        assertThat(store.putIfAbsent("2999", "other")).isEqualTo(value);
        assertThat(store.replace("2998", value, "newer")).isTrue();
        assertThat(store.remove("2997")).isEqualTo(value);

        sweep();
        assertThat(table.rows(Space.METADATA)).isEmpty();
        assertThat(keys.subList(0, keys.size() - 3)).allMatch(key -> value.equals(store.get(key)));
        assertThat(Stream.of("2997", "2998", "2999", "extra").map(store::get))
                .containsExactly(null, "newer", value, value);
    }

    @Test
    void writesAndSweepsDeleteExpiredRowsAFewAtATime() {
        level = 3;
        RaftMetadataStore store = new RaftMetadataStore(table, Duration.ofHours(1));
        IntStream.range(0, 1_000).forEach(i -> store.put("key" + i, "value"));
        now = now.plus(Duration.ofMinutes(30));
        store.put("key0", "renewed");
        new RaftMetadataStore(table, null).put("key1", "kept");
        assertThat(table.needsSweep()).isFalse();

        now = now.plus(Duration.ofMinutes(40));
        assertThat(store.get("key999")).isNull();
        store.remove("absent");
        assertThat(stored("storedRows")).hasSizeBetween(984, 998);
        sweep();
        assertThat(stored("storedRows")).hasSize(2);
        assertThat(stored("storedExpiries")).hasSize(1);
        assertThat(Stream.of("key0", "key1").map(store::get)).containsExactly("renewed", "kept");
    }

    @Test
    void upgradeChangesNoOutcomeAndLeavesNoExpiredRow() {
        long seed = Long.getLong("raftify.test.seed", 39);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        ValueTable notUpgraded = new ValueTable(() -> now, () -> 2);
        for (int i = 0; i < 10_000; i++) {
            level = i < 3_000 ? 2 : 3;
            now = now.plusMillis(random.nextInt(10));
            member = "n" + random.nextInt(2);
            Space space = List.of(Space.values()).get(random.nextInt(3));
            String key = "k".repeat(random.nextInt(2) * 200) + random.nextInt(50);
            String current = notUpgraded.get(space, key);
            assertThat(table.get(space, key)).isEqualTo(current);
            Write write = new Write(
                    space,
                    List.of(Operation.values()).get(random.nextInt(4)),
                    key,
                    random.nextBoolean() ? current : "stale",
                    random.nextInt(8) == 0 ? null : "value" + i,
                    random.nextInt(8) == 0 ? ValueSpace.NEVER : random.nextInt(8_000));
            assertThat(table.apply(write, null))
                    .isEqualTo(notUpgraded.apply(write, new FixedContext(1, 1, now, member)));
        }
        now = now.plus(Duration.ofHours(1));
        sweep();
        assertThat(stored("storedExpiries")).isEmpty();
        assertThat(stored("storedRows"))
                .hasSize(notUpgraded.rows(Space.METADATA).size()
                        + notUpgraded.rows(Space.BUCKETS).size());
    }

    private void sweep() {
        for (int sweeps = 0; table.needsSweep(); sweeps++) {
            assertThat(sweeps).isLessThan(20);
            table.apply(ValueTable.SWEEP, null);
        }
    }

    private Map<?, ?> stored(String field) {
        return (Map<?, ?>) Objects.requireNonNull(ReflectionTestUtils.getField(table, field));
    }

    @Test
    void reservationGivesTheLoserOneTurnAndExpires() {
        swap("n1", Operation.SWAP, null, "a");
        assertThat(swap("n2", Operation.SWAP_OR_RESERVE, "stale", "b")).isFalse();
        assertThat(swap("n1", Operation.SWAP_OR_RESERVE, "a", "c")).isFalse();
        assertThat(swap("n2", Operation.SWAP, "a", "b")).isTrue();
        assertThat(swap("n1", Operation.SWAP, "b", "c")).isTrue();

        swap("n2", Operation.SWAP_OR_RESERVE, "stale", "d");
        now = now.plusMillis(ValueTable.RESERVATION_MILLIS);
        assertThat(swap("n1", Operation.SWAP, "c", "e")).isTrue();
    }

    private boolean swap(String proposer, Operation operation, @Nullable String expected, String value) {
        member = proposer;
        return table.apply(new Write(Space.BUCKETS, operation, "key", expected, value, ValueSpace.NEVER), null)
                .written();
    }
}
