package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimap;
import io.raftify.annotation.Derived;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.undo.HolderShapes.Box;
import io.raftify.replication.undo.HolderShapes.Parcel;
import io.raftify.replication.undo.MutableKeys.Badge;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.util.LinkedCaseInsensitiveMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** One example for each rule by which objects are saved and restored. */
@ExtendWith(WithConverters.class)
@NullMarked
class SavingRulesTests {

    static final class Watched implements Comparable<Watched> {
        final AtomicInteger calls;
        int version;

        Watched(AtomicInteger calls) {
            this.calls = calls;
        }

        @Override
        public int compareTo(Watched other) {
            calls.incrementAndGet();
            return Integer.compare(version, other.version);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            calls.incrementAndGet();
            return other instanceof Watched watched && watched.version == version;
        }

        @Override
        public int hashCode() {
            calls.incrementAndGet();
            return version;
        }
    }

    static final class Link {
        int value;

        @Nullable Link next;
    }

    static final class Cached {
        final List<Account> accounts = new ArrayList<>(List.of(new Account(1)));

        @Derived
        @Nullable Account first;
    }

    static final class Counted {
        int count;

        @Derived
        int doubled;
    }

    static final class Limited extends LinkedHashMap<String, String> {
        private static final long serialVersionUID = 1;

        final AtomicInteger limit = new AtomicInteger(4);

        @Override
        public @Nullable String put(String key, String value) {
            return size() < limit.get() ? super.put(key, value) : null;
        }
    }

    static final class Holder<T> {
        @ReplicatedState
        T value;

        Holder(T value) {
            this.value = value;
        }
    }

    static final class Documents {
        @ReplicatedState
        JsonNode shared = JsonMapper.shared().createObjectNode();

        @ReplicatedState
        JsonNode untouched = JsonMapper.shared().createObjectNode();

        @ReplicatedState
        final List<Parcel<JsonNode>> parcels = new ArrayList<>();

        @ReplicatedState
        final Map<String, JsonNode> byName = new HashMap<>();
    }

    static final class League {
        @ReplicatedState
        final Map<Badge, Integer> scores = new LinkedHashMap<>();

        @ReplicatedState
        final Set<Badge> ranking = new TreeSet<>(Comparator.comparing(this::scoreOf));

        private int scoreOf(Badge badge) {
            return Objects.requireNonNull(scores.get(badge));
        }
    }

    static final class Awards {
        @ReplicatedState
        Badge badge = new Badge(1);

        @ReplicatedState
        HashMultimap<String, Badge> byOwner = HashMultimap.create();
    }

    private static <T> Logged<Holder<T>> holding(T value) {
        return new Logged<>(new Holder<>(value));
    }

    @Test
    void aRecordIsNotCopiedAndItsCollectionIsSavedWhole() {
        List<Account> accounts = new ArrayList<>(List.of(new Account(1)));
        Parcel<List<Account>> parcel = new Parcel<>(1, accounts);

        holding(new ArrayList<>(List.of(parcel))).assertRollsBack(holder -> {
            assertThat(holder.value.get(0)).isSameAs(parcel);
            assertThat(parcel.content()).isSameAs(accounts);
            parcel.content().remove(0).balance++;
        });
    }

    @Test
    void aChangedConvertedValueIsReplacedInEachHolderAndAnUntouchedOneStays() {
        Logged<Documents> logged = new Logged<>(new Documents(), documents -> {
            documents.parcels.add(new Parcel<>(1, documents.shared));
            documents.byName.put("shared", documents.shared);
        });
        JsonNode shared = logged.bean.shared;
        JsonNode untouched = logged.bean.untouched;

        logged.assertRollsBack(
                documents -> ((ObjectNode) documents.shared).put("paid", true), JsonNode.class::isInstance);

        assertThat(logged.bean.shared)
                .isNotSameAs(shared)
                .isSameAs(logged.bean.byName.get("shared"))
                .isSameAs(logged.bean.parcels.get(0).content());
        assertThat(logged.bean.untouched).isSameAs(untouched);
    }

    @Test
    void aCacheOfObjectsIsResetBeforeTheCommandAndEachCacheAfterARollback() {
        Cached cached = new Cached();
        cached.first = cached.accounts.get(0);
        Counted counted = new Counted();

        holding(new Object[] {cached, counted}).assertRollsBack(holder -> {
            assertThat(cached.first).isNull();
            counted.count = 1;
            counted.doubled = 2;
        });

        assertThat(counted.doubled).isZero();
    }

    @Test
    void savingCallsNoCodeOfTheApplication() {
        AtomicInteger calls = new AtomicInteger();
        List<Watched> keys = List.of(new Watched(calls));
        Logged<Holder<Parcel<List<Set<Watched>>>>> logged =
                holding(new Parcel<>(1, List.of(new HashSet<>(keys), new LinkedHashSet<>(keys), new TreeSet<>(keys))));
        calls.set(0);

        logged.commit(holder -> keys.get(0).version = 0);

        assertThat(calls).hasValue(0);
    }

    @Test
    void aChainOfAnyLengthIsSaved() {
        Link first = new Link();
        Link last = first;
        for (int i = 0; i < 50_000; i++) {
            last.next = new Link();
            last = last.next;
        }
        Link end = last;

        assertThat(holding(first).rollBack(holder -> end.value++)).isEmpty();

        assertThat(end.value).isZero();
    }

    @Test
    void aSortedCollectionIsRestoredAfterTheFieldsAndHashesThatItsComparatorReads() {
        Logged<League> logged = new Logged<>(
                new League(),
                league -> IntStream.range(0, 4).mapToObj(Badge::new).forEach(badge -> {
                    league.scores.put(badge, badge.number);
                    league.ranking.add(badge);
                }));

        logged.assertRollsBack(league -> {
            Badge second = List.copyOf(league.ranking).get(1);
            league.ranking.remove(second);
            league.scores.remove(second);
            second.number = 7;
            league.scores.put(second, 9);
            league.ranking.add(second);
        });
    }

    @Test
    void aRollbackThatCannotBeExactSaysSo() {
        Limited map = new Limited();
        List.of("a", "b", "c", "d").forEach(key -> map.put(key, key));
        Logged<Holder<Limited>> logged = holding(map);
        logged.assertRollsBack(holder -> holder.value.clear());

        map.limit.set(2);

        assertThat(logged.rollBack(holder -> holder.value.clear())).isNotEmpty();
    }

    @Test
    void aConvertedValueIsReplacedIfAnEntityInItHasChanged() {
        Logged<Awards> logged = new Logged<>(new Awards(), awards -> awards.byOwner.put("ann", awards.badge));

        logged.assertRollsBack(
                awards -> {
                    awards.byOwner.remove("ann", awards.badge);
                    awards.badge.number = 2;
                    awards.byOwner.put("ann", awards.badge);
                },
                Multimap.class::isInstance);

        assertThat(logged.bean.byOwner.containsEntry("ann", logged.bean.badge)).isTrue();
    }

    @Test
    void theCachedViewsOfACollectionAreNeitherSavedNorRefilled() {
        Map<String, Account> map = new LinkedCaseInsensitiveMap<>(Locale.ROOT);
        map.put("Ann", new Account(1));
        map.put("Bob", new Account(2));
        Box<Map<String, Account>> box = new Box<>();
        box.content = map;
        Logged<Holder<Box<Map<String, Account>>>> logged = holding(box);
        Collection<Account> queried = map.values();
        assertThat(map.entrySet()).hasSameSizeAs(map.keySet());

        logged.assertRollsBack(holder -> {
            map.remove("ANN").balance++;
            map.put("Eve", new Account(3));
        });

        assertThat(queried).extracting(account -> account.id).containsExactly(1L, 2L);
    }
}
