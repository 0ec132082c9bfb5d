package io.raftify.replication.lost;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.isolation.Isolation;
import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.isolation.StateTypes;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WatchedCopiesTests {

    static class Item {
        int count;
        String text = "";
        List<Item> links = new ArrayList<>();

        @Nullable Object attachment;
    }

    static class HashedItem extends Item {
        transient int calls;

        @Override
        public boolean equals(@Nullable Object other) {
            calls++;
            return other instanceof HashedItem;
        }

        @Override
        public int hashCode() {
            calls++;
            return 0;
        }
    }

    static class LazyList extends AbstractList<Item> {
        private final Item element;
        transient int loads;

        LazyList(Item element) {
            this.element = element;
        }

        @Override
        public Item get(int index) {
            loads++;
            return element;
        }

        @Override
        public int size() {
            loads++;
            return 1;
        }
    }

    static class Shop {
        Map<String, Item> items = new HashMap<>();
    }

    private final PartsReader reader = new Isolation(new StateTypes(Set.of(Item.class), false), List.of(), List.of())
            .partsReader(List.of(Shop.class));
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

    private Item receiveWith(Object attachment) {
        Item item = new Item();
        item.attachment = attachment;
        return receive(item);
    }

    @Test
    void lazyCollectionIsNotLoaded() {
        LazyList lazy = new LazyList(new Item());
        Item item = receive(new Item());
        item.attachment = lazy;
        item.links = lazy;

        assertThat(shutDown()).get().asString().startsWith("Item.attachment, Item.links were changed");
        assertThat(lazy.loads).isZero();
    }

    @Test
    void copyInACustomCollectionIsSaved() {
        Item item = receive(new Item());
        item.count++;
        copies.sent("other", List.of(new LazyList(item)));

        assertThat(shutDown()).isEmpty();
    }

    @Test
    void neitherEqualsNorHashCodeOfAnEntityRuns() {
        HashedItem before = new HashedItem();
        HashedItem after = new HashedItem();
        after.count++;
        receiveWith(before).attachment = after;
        receiveWith(new Item[] {before}).attachment = new Item[] {after};

        assertThat(shutDown()).isPresent();
        assertThat(before.calls + after.calls).isZero();
    }

    @Test
    void accessOrderOfAMapIsKept() {
        Map<String, Integer> before = new LinkedHashMap<>();
        before.put("a", 1);
        before.put("b", 1);
        Map<String, Integer> after = new LinkedHashMap<>(4, 1, true);
        after.put("b", 2);
        after.put("a", 2);
        receiveWith(before).attachment = after;

        assertThat(shutDown()).isPresent();
        assertThat(after.keySet()).containsExactly("b", "a");
    }

    @Test
    void replacementByEqualValuesIsSilent() {
        receiveWith(List.of(new Item(), Map.of("a", Locale.forLanguageTag("de").clone()), new byte[2000])).attachment =
                List.of(new byte[2000], Map.of("a", Locale.forLanguageTag("de").clone()), new Item());

        assertThat(shutDown()).isEmpty();
    }

    @Test
    void sortedCopyOfAListWithBackReferencesIsSilent() {
        Item item = receive(linkedItems()).get(0);
        item.links = new ArrayList<>(item.links);
        Collections.reverse(item.links);

        assertThat(shutDown()).isEmpty();
    }

    @Test
    void unchangedValuesOfTheJdkAreSilent() {
        List<Object> values =
                List.of(new AtomicInteger(), new LongAdder(), new BitSet(), new Random(1), Optional.empty());
        PartsReader ofAnyClass =
                new Isolation(new StateTypes(Set.of(), true), List.of(), List.of()).partsReader(List.of());

        assertThat(ObjectGraph.of(values, ofAnyClass, WatchedCopy.MAX_BYTES)
                        .baselines()
                        .values())
                .allSatisfy(baseline -> assertThat(baseline.changes(ofAnyClass)).isEmpty());
    }

    @Test
    void removalFromAReturnedMapCountsIfTheStateHasSuchAMap() {
        receive(new HashMap<>(Map.of("a", "built by the query"))).remove("a");
        receive(new HashMap<>(Map.of("b", new Item()))).remove("b");
        copies.sent("items", List.of("b"));
        assertThat(shutDown()).isEmpty();

        receive(new HashMap<>(Map.of("a", new Item()))).remove("a");
        assertThat(shutDown()).get().asString().startsWith("The returned HashMap was changed");
    }

    @Test
    void changedCopyThatBecomesUnreadableIsReleased() {
        List<Item> backing = new ArrayList<>(List.of(new Item()));
        receive(backing.subList(0, 1)).get(0).count++;
        assertThat(checkAfter(0)).isEmpty();
        backing.clear();

        assertThat(checkAfter(601)).isEmpty();
        assertThat(copies.bytes()).isZero();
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
