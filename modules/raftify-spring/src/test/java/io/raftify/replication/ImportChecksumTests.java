package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.replication.encoding.exact.ValueChecksum;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ImportChecksumTests {

    sealed interface Step {}

    record Open() implements Step {}

    record Close() implements Step {}

    private final BulkImport job = new BulkImport();
    private final List<Object> imported = new ArrayList<>();

    private void send(Object... items) {
        BulkImport.send("job", List.of(items).iterator(), batch -> job.accept(batch, imported::add));
    }

    @Test
    void anotherSubtypeWithoutFieldsIsAnotherItem() {
        send(new Open());
        send(new Open());

        assertThatThrownBy(() -> send(new Close())).hasMessageContaining("does not begin with");
        assertThat(imported).containsExactly(new Open());
    }

    @Test
    void numbersThatPrintAlikeAreOtherItems() {
        send(0.1);

        assertThatThrownBy(() -> send(0.1f)).hasMessageContaining("does not begin with");
    }

    @Test
    void jobOfPreview4IsResumed() {
        job.accept(new BulkImport.Batch<>("job", 0, List.of(), false), imported::add);
        job.accept(
                new BulkImport.Batch<>(
                        "job",
                        0,
                        List.of(new Open()),
                        false,
                        List.of(
                                0L,
                                ValueChecksum.append(ValueChecksum.Sums.ZERO, new Open())
                                        .former())),
                imported::add);

        send(new Open(), new Close());

        assertThat(imported).containsExactly(new Open(), new Close());
    }
}
