package io.raftify.member.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.member.Ledger;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.Key;
import io.raftify.seam.KeyRetention;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("extended")
class KeyRetentionTests {

    private final Ledger ledger = new Ledger();
    private final ExactlyOnce state = new ExactlyOnce(ledger);
    private final KeyRetentionWatch watch = new KeyRetentionWatch("n1", state::keys, state::logTime);
    private long index;

    private void call(String key, long time) {
        index++;
        Entry entry = Entry.newBuilder()
                .setFormatVersion(1)
                .setProposer("n1")
                .setProposedAtMillis(time)
                .setSequence(index)
                .setAnsweredBelow(index)
                .setKey(Key.newBuilder().setName(ByteString.copyFromUtf8(key)))
                .setCommand(ByteString.copyFromUtf8(key))
                .build();
        state.apply(index, 1, ByteBuffer.wrap(entry.toByteArray()));
    }

    private void fill(long time) {
        for (int i = 1; i < KeyedOutcomes.MOST; i++) {
            call("other" + i, time);
        }
    }

    @Test
    void earlyEvictionIsCountedAndLoggedOnceAMinute() throws IOException {
        try (LoggedWarnings logged = new LoggedWarnings(KeyRetentionWatch.class)) {
            call("payment", 1_000);
            fill(2_000);
            call("payment", 23_000);
            watch.check();
            assertThat(ledger.lines()).containsOnlyOnce("payment");
            assertThat(watch.retention()).isEqualTo(new KeyRetention(100_000, Duration.ofSeconds(22), 0));
            assertThat(logged.lines()).isEmpty();

            call("one too many", 23_000);
            call("payment", 23_000);
            watch.check();
            assertThat(Collections.frequency(ledger.lines(), "payment")).isEqualTo(2);
            call("another", 23_000);
            watch.check();
            assertThat(logged.lines()).singleElement().asString().contains("evicted 1 ", "100000 keys", "21 s old");
            for (int second = 0; second < 200; second++) {
                watch.check();
            }
            assertThat(logged.lines()).hasSize(2);
        }
        KeyRetention before = watch.retention();
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        state.snapshot().writeTo(snapshot);
        state.restore(() -> new ByteArrayInputStream(snapshot.toByteArray()));
        assertThat(watch.retention()).isEqualTo(before);
        assertThat(before.evictedEarly()).isEqualTo(2);
    }

    @Test
    void keyThatIsEvictedAfterADayIsNotCounted() {
        long later = Duration.ofDays(2).toMillis();
        call("payment", 1_000);
        fill(later);
        call("one too many", later);
        call("one too many", later);
        assertThat(watch.retention()).isEqualTo(new KeyRetention(100_000, Duration.ZERO, 0));
    }
}
