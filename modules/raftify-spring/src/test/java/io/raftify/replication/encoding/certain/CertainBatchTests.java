package io.raftify.replication.encoding.certain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.BulkImport.Batch;
import io.raftify.replication.encoding.format.CborFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

/** An edit of the constructor of {@link Batch} can make the sender of an import read each batch back. */
@NullMarked
class CertainBatchTests {

    record Plain(long cents) {}

    record WithFee(long cents) {
        WithFee {
            cents += 30;
        }
    }

    @Test
    void batchIsCertainIfItsItemsAre() {
        assertThat(isCertainInABatch(new Plain(1))).isTrue();
        assertThat(isCertainInABatch(new WithFee(1))).isFalse();
    }

    private static boolean isCertainInABatch(Object item) {
        return new CertainValues(new CborFormat())
                .testFor(ResolvableType.forClassWithGenerics(Batch.class, item.getClass()))
                .test(new Batch<>("job", 0, List.of(item), true, List.of(0L, 1L)));
    }
}
