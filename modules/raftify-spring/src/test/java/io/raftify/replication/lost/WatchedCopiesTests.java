package io.raftify.replication.lost;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.isolation.Isolation;
import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.isolation.StateTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WatchedCopiesTests {

    static class Item {
        int count;
        String text = "";
        List<Item> links = new ArrayList<>();
    }

    private final PartsReader reader =
            new Isolation(new StateTypes(Set.of(Item.class), false), List.of(), List.of()).partsReader(List.of());
    private final AtomicLong nanos = new AtomicLong();
    private final WatchedCopies copies = new WatchedCopies(() -> reader, nanos::get);
    private final Place place =
            new Place("Items.find", new Callers(List.of(new StackTraceElement("Shop", "sell", "Shop.java", 7))), false);

    private <T> T receive(T copy) {
        copies.add(copy, new Origin("items", place, Thread.currentThread(), true));
        return copy;
    }

    private Optional<String> checkAfter(int seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        copies.reportSettled();
        return place.endTest();
    }

    private Optional<String> shutDown() {
        copies.reportAllAndClear();
        return place.endTest();
    }

    @Test
    void changeIsReportedOnceItHasSettled() {
        Item item = receive(new Item());
        item.count++;
        assertThat(checkAfter(2)).isEmpty();
        item.count++;
        assertThat(checkAfter(2)).isEmpty();

        assertThat(checkAfter(2)).get().asString().startsWith("Item.count was changed");
    }

    @Test
    void copyThatNeverSettlesIsReportedEventually() {
        Item item = receive(new Item());
        item.count++;
        assertThat(checkAfter(0)).isEmpty();
        item.count++;

        assertThat(checkAfter(30)).isPresent();
    }

    @Test
    void placeIsWatchedForALimitedNumberOfCopies() {
        for (int i = 1; i < Place.MAX_COPIES; i++) {
            receive(new Item());
        }
        receive(new Item()).count++;
        receive(new Item()).text = "unwatched";

        assertThat(shutDown()).get().asString().startsWith("Item.count was changed");
    }

    @Test
    void memoryLimitEvictsOnlyUnchangedCopies() {
        receive(new Item()).count++;
        for (int i = 0; i < 20; i++) {
            Item large = new Item();
            large.text = "x".repeat(1_000_000);
            receive(large);
        }

        assertThat(copies.bytes()).isBetween(WatchedCopies.MAX_BYTES / 2, WatchedCopies.MAX_BYTES);
        assertThat(shutDown()).isPresent();
    }

    @Test
    void batchThatIsSavedByValueIsSilent() {
        List<Item> batch = Stream.generate(() -> receive(new Item())).limit(100).toList();
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).text = "text " + i;
            copies.sent("items", List.of(batch.get(i).text));
        }

        assertThat(shutDown()).isEmpty();
    }

    @Test
    void afterManyUnrelatedCommandsOnlyTheObjectItselfSavesAChange() {
        Item byValue = receive(new Item());
        Item byObject = receive(new Item());
        for (int i = 0; i < WatchedCopy.MAX_COMPARISONS; i++) {
            copies.sent("items", List.of("unrelated"));
        }
        byValue.text = "late";
        byObject.count++;

        copies.sent("items", List.of(byValue.text, byObject));

        assertThat(shutDown()).get().asString().startsWith("Item.text was changed");
    }

    @Test
    void oldCopiesAreReleased() {
        receive(new Item());

        assertThat(checkAfter(601)).isEmpty();
        assertThat(copies.bytes()).isZero();
    }

    @Test
    void startOfALargeListIsWatched() {
        receive(Stream.generate(Item::new).limit(20_000).toList()).forEach(item -> item.count++);

        assertThat(shutDown()).isPresent();
    }

    @Test
    void denseCyclesAreCompared() {
        receive(linkedItems()).get(0).links = linkedItems();

        assertThat(shutDown()).get().asString().startsWith("Item.links was changed");
    }

    private static List<Item> linkedItems() {
        List<Item> items = Stream.generate(Item::new).limit(30).toList();
        items.forEach(item -> item.links.addAll(items));
        return items;
    }

    @Test
    void unreadableCopyDisturbsNeitherACommandNorOtherCopies() {
        List<Item> backing = new ArrayList<>(List.of(new Item()));
        receive(backing.subList(0, 1));
        receive(new Item()).count++;
        backing.clear();

        copies.sent("items", List.of("id"));

        assertThat(shutDown()).isPresent();
    }
}
