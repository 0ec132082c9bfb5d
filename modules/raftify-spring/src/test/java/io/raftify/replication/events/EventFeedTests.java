package io.raftify.replication.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.client.wire.Changes;
import io.raftify.client.wire.WatchRequest;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class EventFeedTests {

    private static final WatchRequest TEXTS = WatchRequest.newBuilder()
            .addEventTypes(CharSequence.class.getName())
            .addTopics("mine")
            .build();

    private final AtomicInteger copies = new AtomicInteger();
    private final EventCodec codec = new EventCodec();
    private final EventFeed feed = new EventFeed(
            event -> {
                copies.incrementAndGet();
                return event;
            });
    private long index;

    private EventFeed.Cursor open(WatchRequest request) {
        return feed.open(request, false, () -> {});
    }

    private void publish(Object... events) {
        feed.applied(++index, List.of(events));
    }

    private List<Object> read(EventFeed.Cursor cursor) {
        feed.collect();
        List<Object> seen = new ArrayList<>();
        for (Changes.Builder frame = cursor.read(false); frame != null; frame = cursor.read(false)) {
            if (frame.getMissed()) {
                seen.add("missed");
            }
            for (Changes.Change change : frame.getChangesList()) {
                seen.add(
                        change.hasNotice()
                                ? change.getNotice().getText()
                                : Objects.requireNonNullElse(
                                        codec.read(change.getEvent(), Set.of(Object.class), null), "resync"));
            }
        }
        return seen;
    }

    @Test
    void eachClientGetsItsTypesAndTopicsInOrder() {
        publish("before");
        assertThat(copies).hasValue(0);
        EventFeed.Cursor texts = open(TEXTS);
        EventFeed.Cursor numbers = open(
                WatchRequest.newBuilder().addEventTypes(Number.class.getName()).build());

        publish("a", 1L, CharBuffer.wrap("not serializable"));
        feed.notice("mine", "granted");
        feed.notice("theirs", "lost");
        publish("b");

        assertThat(read(texts)).containsExactly("missed", "a", "resync", "granted", "b");
        assertThat(read(numbers)).containsExactly("missed", 1L);
        assertThat(copies).hasValue(4);
    }

    @Test
    void onlyTheSlowClientMissesEvents() {
        for (List<String> half :
                List.of(Collections.nCopies(5_001, "many"), Collections.nCopies(9, "x".repeat(1_000_000)))) {
            EventFeed.Cursor slow = open(TEXTS);
            EventFeed.Cursor fast = open(TEXTS);
            assertThat(read(slow)).isEqualTo(read(fast));
            long dropped = feed.dropped();
            for (int round = 0; round < 2; round++) {
                publish(half.toArray());
                assertThat(read(fast)).isEqualTo(half);
            }

            assertThat(read(slow)).containsExactly("missed");
            assertThat(feed.dropped() - dropped).isEqualTo(2L * half.size());
            publish("later");
            assertThat(read(slow)).containsExactly("later");
        }
    }

    @Test
    void overflowBeforeSerializationIsReported() {
        EventFeed.Cursor cursor = open(TEXTS);
        assertThat(read(cursor)).containsExactly("missed");
        publish(Collections.nCopies(10_001, "many").toArray());
        assertThat(read(cursor)).containsExactly("missed");
    }

    @Test
    void resumesOnlyWhatItHasRecordedWithoutAGap() {
        WatchRequest resumed = TEXTS.toBuilder()
                .setResume(Objects.requireNonNull(open(TEXTS).read(true)).getPosition())
                .build();
        publish("between");
        assertThat(read(open(resumed))).containsExactly("between");

        feed.stop();
        publish("not recorded");
        assertThat(read(open(resumed))).containsExactly("missed");
    }

    @Test
    void snapshotOrRepairInvalidatesCursors() {
        EventFeed.Cursor beforeSnapshot = open(TEXTS);
        feed.restored();
        assertThat(beforeSnapshot.isValid()).isFalse();

        EventFeed.Cursor beforeRepair = open(TEXTS);
        publish("once");
        assertThat(beforeRepair.isValid()).isTrue();
        feed.applied(index, List.of("twice"));
        assertThat(beforeRepair.isValid()).isFalse();
    }

    @Test
    void withheldEventsRevealNeitherValueNorType() {
        EventFeed.Cursor cursor = feed.open(TEXTS, true, () -> {});
        publish("secret", 1L);
        feed.notice("mine", "granted");
        assertThat(read(cursor)).containsExactly("missed", "resync", "resync", "granted");
    }
}
