package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class AppliedIndexTest {

    private final AppliedIndex applied = new AppliedIndex();

    private CompletableFuture<Long> await(long index) {
        CompletableFuture<Long> reached = new CompletableFuture<>();
        applied.await(index, () -> reached.complete(applied.known()));
        return reached;
    }

    @Test
    void whoever_waits_goes_on_when_the_index_is_reached_and_not_before() {
        CompletableFuture<Long> third = await(3);
        CompletableFuture<Long> second = await(2);
        applied.reached(1);
        assertThat(second).isNotDone();
        applied.reached(2);
        assertThat(second).isCompletedWithValue(2L);
        assertThat(third).isNotDone();
        applied.reached(5);
        assertThat(third).isCompletedWithValue(5L);
        assertThat(await(4)).isCompletedWithValue(5L);
    }

    @Test
    void whoever_has_given_up_is_forgotten() {
        CompletableFuture<Long> reached = new CompletableFuture<>();
        AppliedIndex.Wait wait = applied.await(3, () -> reached.complete(3L));
        applied.end(wait);
        applied.reached(3);
        assertThat(reached).isNotDone();
    }
}
