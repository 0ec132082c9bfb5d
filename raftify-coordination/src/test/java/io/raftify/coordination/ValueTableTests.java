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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ValueTableTests {

    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private String member = "n1";

    private final ValueTable table = new ValueTable(() -> now) {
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
                .hasMessageContainingAll("100000 entries", "retention");
        assertThatThrownBy(() -> new RaftMetadataStore(table, Duration.ofDays(3)).put("extra", "value"))
                .isInstanceOf(OverloadedException.class);
        assertThat(store.replace("key0", "value", "newer")).isTrue();
        assertThat(swap("n1", Operation.SWAP, null, "another space")).isTrue();

        new RaftMetadataStore(table, Duration.ofDays(1)).put("extra", "value");
        assertThat(Stream.of("key0", "key1", "key2", "extra").map(store::get))
                .containsExactly("newer", null, "value", "value");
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
