package io.raftify.replication.undo;

import com.google.common.collect.HashMultimap;
import io.raftify.annotation.Derived;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Collections whose keys can change their hash or order. A command that may succeed takes a key out before it changes it, and never
 * shares one. A reckless command does anything with them.
 */
@NullMarked
final class MutableKeys {

    static final class Badge implements Comparable<Badge> {
        int number;

        Badge(int number) {
            this.number = number;
        }

        @Override
        public int compareTo(Badge other) {
            return Integer.compare(number, other.number);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Badge badge && badge.number == number;
        }

        @Override
        public int hashCode() {
            return number;
        }

        @Override
        public String toString() {
            return "badge " + number;
        }
    }

    /** Its order depends on a cache, which a comparison fills from a queue that a rollback refills. */
    static final class Team implements Comparable<Team> {
        private final Queue<Integer> times = new PriorityQueue<>();

        @Derived
        private @Nullable Integer best;

        Team(int time) {
            times.add(time);
        }

        void replaceBest(int time) {
            times.remove();
            times.add(time);
            best = null;
        }

        private int best() {
            if (best == null) {
                best = times.element();
            }
            return best;
        }

        @Override
        public int compareTo(Team other) {
            return Integer.compare(best(), other.best());
        }

        @Override
        public String toString() {
            return "team " + best();
        }
    }

    /** A key whose equal values have the same text. */
    record KeyShape<K>(Function<Turn, K> factory, BiConsumer<Turn, K> change) implements Shape<K> {
        @Override
        public K create(Turn turn) {
            return factory.apply(turn);
        }

        @Override
        public void use(Turn turn, K key) {
            change.accept(turn, key);
        }

        @Override
        public boolean mayBeKept(Turn turn) {
            return turn.isReckless();
        }
    }

    static final Shape<Badge> BADGE =
            new KeyShape<>(turn -> new Badge(turn.below(12)), (turn, badge) -> badge.number = turn.below(12));

    static final Shape<List<Badge>> BADGE_LIST =
            new KeyShape<>(turn -> new ArrayList<>(List.of(BADGE.create(turn))), (turn, list) -> {
                if (turn.oneIn(2)) {
                    list.add(BADGE.create(turn));
                } else {
                    BADGE.use(turn, list.get(0));
                }
            });

    /** Its hash depends on a set whose own keys change. */
    static final Shape<Set<Badge>> BADGE_SET =
            new KeyShape<>(turn -> new TreeSet<>(List.of(BADGE.create(turn))), (turn, set) -> rekey(turn, BADGE, set));

    private MutableKeys() {}

    static <K> Shape<Collection<K>> collectionOf(Shape<K> key, List<Supplier<Collection<K>>> kinds) {
        return new SimpleShape<>(
                turn -> turn.pick(kinds).get(), keys -> "keys: " + keys.size(), (choice, turn, keys) -> {
                    if (turn.isReckless()) {
                        return choice.step("anything", new CollectionSteps<>(turn, key, keys, true)::take);
                    }
                    return choice.step("add", () -> turn.repeat(4, () -> turn.see(keys.add(key.create(turn)))))
                            .see("remove", () -> keys.remove(key.create(turn)))
                            .step("rekey", () -> rekey(turn, key, keys));
                });
    }

    static <K, V> Shape<Map<K, V>> mapOf(Shape<K> key, Shape<V> values, List<Supplier<Map<K, V>>> kinds) {
        return new SimpleShape<>(turn -> turn.pick(kinds).get(), map -> "keys: " + map.size(), (choice, turn, map) -> {
            if (turn.isReckless()) {
                return choice.step("anything", new MapSteps<>(turn, key, values, map, true)::take);
            }
            return choice.step("put", () -> turn.repeat(4, () -> map.put(key.create(turn), turn.value(values))))
                    .use("get", values, () -> map.get(key.create(turn)))
                    .use("remove", values, () -> map.remove(key.create(turn)))
                    .step(
                            "rekey",
                            () -> anyOf(turn, map.keySet()).ifPresent(moved -> {
                                V value = map.remove(moved);
                                key.use(turn, moved);
                                turn.use(values, map.put(moved, value));
                            }));
        });
    }

    static Shape<HashMultimap<String, Badge>> multimap() {
        Shape<Collection<Badge>> view = collectionOf(BADGE, List.of());
        return new SimpleShape<>(
                turn -> HashMultimap.create(),
                multimap -> "multimap of " + multimap.size(),
                (choice, turn, multimap) -> choice.step(
                        "get", () -> view.use(turn, turn.change(multimap).get(WordShape.numbered(turn.below(2))))));
    }

    private static <K> void rekey(Turn turn, Shape<K> key, Collection<K> keys) {
        Optional<K> chosen = keys instanceof Queue<K> queue ? Optional.ofNullable(queue.peek()) : anyOf(turn, keys);
        chosen.ifPresent(moved -> {
            turn.see(keys.remove(moved));
            key.use(turn, moved);
            turn.see(keys.add(moved));
        });
    }

    private static <K> Optional<K> anyOf(Turn turn, Collection<K> keys) {
        return keys.stream()
                .sorted(Comparator.comparing(String::valueOf))
                .skip(turn.below(3))
                .findFirst();
    }
}
