package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftify.node.ReadUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class MapSnapshotsTests {

    private static final Duration BRIEFLY = Duration.ofMillis(1);
    private static final Duration PATIENTLY = Duration.ofMinutes(1);

    private final MapSnapshots snapshots = new MapSnapshots(List.of(), 10 << 20);

    @Test
    void admitsABoundedNumber() {
        List<MapSnapshot> open = Stream.generate(() -> snapshots.admit(BRIEFLY))
                .limit(MapSnapshots.MAX_OPEN)
                .toList();
        assertThatExceptionOfType(ReadUnavailableException.class)
                .isThrownBy(() -> snapshots.admit(BRIEFLY))
                .withMessageContaining("16 others are running");

        CompletableFuture<MapSnapshot> waiting = CompletableFuture.supplyAsync(() -> snapshots.admit(PATIENTLY));
        open.get(0).close();

        assertThat(waiting).succeedsWithin(PATIENTLY);
    }

    @Test
    void admitsOnlyWhatFitsTheHeapButAlwaysOne() {
        MapSnapshot first = snapshots.admit(BRIEFLY);
        snapshots.opened(first, 12 << 20);
        assertThatExceptionOfType(ReadUnavailableException.class)
                .isThrownBy(() -> snapshots.admit(BRIEFLY))
                .withMessageContaining("12 MiB");

        first.close();
        snapshots.opened(snapshots.admit(BRIEFLY), 4 << 20);
        snapshots.admit(BRIEFLY);

        assertThatExceptionOfType(ReadUnavailableException.class).isThrownBy(() -> snapshots.admit(BRIEFLY));
    }

    @Test
    void queryThatHangsGivesUpItsPlace() {
        try (MapSnapshot hanging = snapshots.admit(BRIEFLY)) {
            snapshots.opened(hanging, 12 << 20);
            hanging.open(BRIEFLY);

            assertThatNoException().isThrownBy(() -> snapshots.admit(PATIENTLY));
        }
    }
}
