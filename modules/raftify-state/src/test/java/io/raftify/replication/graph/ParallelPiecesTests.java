package io.raftify.replication.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ParallelPiecesTests {

    @Test
    void nestedPiecesRunOnceAlthoughTheOuterOnesOccupyTheWorkers() {
        assertThat(ParallelPieces.sum(100, outer -> ParallelPieces.sum(5, inner -> inner)))
                .isEqualTo(1_000);
    }

    @Test
    void failureIsThrownAfterAllPiecesHaveEnded() {
        RuntimeException failure = new IllegalArgumentException("unfit");
        AtomicInteger ended = new AtomicInteger();

        assertThatThrownBy(() -> ParallelPieces.sum(100, index -> {
                    if (index == 1) {
                        throw failure;
                    }
                    return ended.incrementAndGet();
                }))
                .isSameAs(failure);
        assertThat(ended).hasValue(99);
    }
}
