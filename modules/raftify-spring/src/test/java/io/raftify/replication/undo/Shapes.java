package io.raftify.replication.undo;

import static io.raftify.replication.undo.CollectionShape.collectionOf;
import static io.raftify.replication.undo.CollectionShape.listOf;
import static io.raftify.replication.undo.ConvertedShapes.multimapOf;
import static io.raftify.replication.undo.HolderShapes.arrayOf;
import static io.raftify.replication.undo.HolderShapes.boxOf;
import static io.raftify.replication.undo.HolderShapes.optionalOf;
import static io.raftify.replication.undo.HolderShapes.parcelOf;
import static io.raftify.replication.undo.HolderShapes.referenceOf;
import static io.raftify.replication.undo.MapShape.mapOf;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import io.raftify.replication.undo.HolderShapes.Box;
import io.raftify.replication.undo.HolderShapes.Note;
import io.raftify.replication.undo.HolderShapes.Parcel;
import io.raftify.replication.undo.MutableKeys.Badge;
import java.time.DayOfWeek;
import java.util.BitSet;
import java.util.Collection;
import java.util.Date;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.util.LinkedMultiValueMap;
import tools.jackson.databind.JsonNode;

/** The types of a {@link World}. Two places can share a value only if they have the same constant as their shape. */
@NullMarked
final class Shapes {

    static final class EvictingMap<V> extends LinkedHashMap<String, V> {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
            return size() > 4;
        }
    }

    static final Shape<String> WORD = new WordShape();
    static final Shape<DayOfWeek> DAY = new SimpleShape<>(
            turn -> DayOfWeek.of(1 + turn.below(4)),
            DayOfWeek::name,
            (choice, turn, day) -> choice.see("name", day::name));

    static final Shape<Collection<String>> WORDS = collectionOf(WORD);
    static final Shape<List<String>> WORD_LIST = listOf(WORD);
    static final Shape<Collection<Node>> NODES = collectionOf(Node.SHAPE);
    static final Shape<Collection<Account>> ACCOUNTS = collectionOf(Account.SHAPE);
    static final Shape<List<Account>> ACCOUNT_LIST = listOf(Account.SHAPE);
    static final Shape<Map<String, String>> WORDS_BY_WORD = mapOf(WORD, WORD);
    static final Shape<Map<String, Node>> NODES_BY_WORD = mapOf(WORD, Node.SHAPE);
    static final Shape<Map<String, Account>> ACCOUNTS_BY_WORD = mapOf(WORD, Account.SHAPE);
    static final Shape<Map<Node, Account>> ACCOUNTS_BY_NODE = mapOf(Node.SHAPE, Account.SHAPE);

    static final Shape<Collection<Collection<String>>> NESTED_WORDS = collectionOf(WORDS);
    static final Shape<Map<String, Collection<Account>>> GROUPS = mapOf(WORD, ACCOUNTS);
    static final Shape<Map<String, Map<String, String>>> NESTED_MAPS = mapOf(WORD, WORDS_BY_WORD);
    static final Shape<Map<String, Map<String, Collection<Account>>>> NESTED_GROUPS = mapOf(WORD, GROUPS);

    static final Shape<Note> NOTE = HolderShapes.noteOf(WORD_LIST, WORDS_BY_WORD);
    static final Shape<Collection<Note>> NOTES = collectionOf(NOTE);
    static final Shape<Map<String, Parcel<Collection<Account>>>> PARCELS = mapOf(WORD, parcelOf(ACCOUNTS));
    static final Shape<Optional<Collection<Account>>> OPTIONAL = optionalOf(ACCOUNTS);
    static final Shape<AtomicReference<Collection<Account>>> REFERENCE = referenceOf(ACCOUNTS);
    static final Shape<Node[]> NODE_ARRAY = arrayOf(Node.SHAPE, Node[]::new);

    @SuppressWarnings("unchecked")
    static final Shape<Collection<Account>[]> GROUP_ARRAY =
            arrayOf(ACCOUNTS, size -> (Collection<Account>[]) new Collection<?>[size]);

    static final Shape<Collection<long[]>> NUMBERS = collectionOf(HolderShapes.numbers());
    static final Shape<Map<String, AtomicLong>> COUNTERS = mapOf(WORD, HolderShapes.counter());
    static final Shape<Map<DayOfWeek, Collection<Account>>> BY_DAY =
            mapOf(DAY, ACCOUNTS, () -> new EnumMap<>(DayOfWeek.class));

    static final Shape<Date> DATE = ConvertedShapes.date();
    static final Shape<BitSet> BITS = ConvertedShapes.bits();
    static final Shape<JsonNode> JSON = ConvertedShapes.json();
    static final Shape<Collection<Date>> DATES = collectionOf(DATE);
    static final Shape<Date[]> DATE_ARRAY = arrayOf(DATE, Date[]::new);
    static final Shape<Map<String, JsonNode>> DOCUMENTS = mapOf(WORD, JSON);
    static final Shape<Map<String, Basket>> BASKETS = mapOf(WORD, Basket.SHAPE);
    static final Shape<Collection<Parcel<Optional<JsonNode>>>> WRAPPED_DOCUMENTS =
            collectionOf(parcelOf(optionalOf(JSON)));
    static final Shape<Map<String, Parcel<List<BitSet>>>> WRAPPED_BITS = mapOf(WORD, parcelOf(listOf(BITS)));
    static final Shape<AtomicReference<BitSet>> BITS_REFERENCE = referenceOf(BITS);
    static final Shape<HashMultimap<String, String>> WORD_MULTIMAP = multimapOf(WORD, HashMultimap::create);
    static final Shape<HashMultimap<String, Account>> ACCOUNT_MULTIMAP =
            multimapOf(Account.SHAPE, HashMultimap::create);
    static final Shape<ArrayListMultimap<String, Account>> LIST_MULTIMAP =
            multimapOf(Account.SHAPE, ArrayListMultimap::create);
    static final Shape<ArrayListMultimap<String, Date>> DATE_MULTIMAP = multimapOf(DATE, ArrayListMultimap::create);
    static final Shape<Map<String, ArrayListMultimap<String, Account>>> MULTIMAPS = mapOf(WORD, LIST_MULTIMAP);
    static final Shape<HashMultimap<String, Badge>> BADGE_MULTIMAP = MutableKeys.multimap();

    static final Shape<Map<String, Account>> CASE_INSENSITIVE =
            mapOf(WORD, Account.SHAPE, () -> new LinkedCaseInsensitiveMap<>(Locale.ROOT));
    static final Shape<Map<String, Date>> CASE_INSENSITIVE_DATES =
            mapOf(WORD, DATE, () -> new LinkedCaseInsensitiveMap<>(Locale.ROOT));
    static final Shape<Collection<Box<Map<String, Account>>>> NESTED_CASE_INSENSITIVE =
            collectionOf(boxOf(CASE_INSENSITIVE));
    static final Shape<Map<String, List<Account>>> MULTI_VALUE = mapOf(WORD, ACCOUNT_LIST, LinkedMultiValueMap::new);
    static final Shape<Map<String, Account>> EVICTING = mapOf(WORD, Account.SHAPE, EvictingMap::new);
    static final Shape<Map<String, Account>> ACCESS_ORDER =
            mapOf(WORD, Account.SHAPE, () -> new LinkedHashMap<>(16, 0.75f, true));
    static final Shape<Box<Map<String, Account>>> NESTED_ACCESS_ORDER = boxOf(ACCESS_ORDER);

    static final Shape<Collection<Badge>> BADGES = MutableKeys.collectionOf(
            MutableKeys.BADGE,
            List.of(HashSet::new, LinkedHashSet::new, TreeSet::new, ConcurrentSkipListSet::new, PriorityQueue::new));
    static final Shape<Map<String, Collection<Badge>>> NESTED_BADGES = mapOf(WORD, BADGES);
    static final Shape<Map<Badge, Account>> BY_BADGE = MutableKeys.mapOf(
            MutableKeys.BADGE,
            Account.SHAPE,
            List.of(HashMap::new, LinkedHashMap::new, TreeMap::new, ConcurrentHashMap::new));
    static final Shape<Map<List<Badge>, Date>> BY_LIST =
            MutableKeys.mapOf(MutableKeys.BADGE_LIST, DATE, List.of(HashMap::new, LinkedHashMap::new));
    static final Shape<Collection<Set<Badge>>> SETS =
            MutableKeys.collectionOf(MutableKeys.BADGE_SET, List.of(HashSet::new, LinkedHashSet::new));

    private Shapes() {}
}
