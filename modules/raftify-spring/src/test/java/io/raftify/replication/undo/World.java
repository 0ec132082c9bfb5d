package io.raftify.replication.undo;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.undo.HolderShapes.Box;
import io.raftify.replication.undo.HolderShapes.Note;
import io.raftify.replication.undo.HolderShapes.Parcel;
import io.raftify.replication.undo.MutableKeys.Badge;
import io.raftify.replication.undo.MutableKeys.Team;
import jakarta.annotation.PostConstruct;
import java.time.DayOfWeek;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.util.LinkedMultiValueMap;
import tools.jackson.databind.JsonNode;

/** The bean on which generated commands run. */
@SuppressWarnings("JdkObsolete")
@NullMarked
class World {

    // Each collection that has a facade.
    @ReplicatedState
    final List<Node> arrayList = new ArrayList<>();

    @ReplicatedState
    final LinkedList<Account> linkedList = new LinkedList<>();

    @ReplicatedState
    final Vector<Account> vector = new Vector<>();

    @ReplicatedState
    final Stack<String> stack = new Stack<>();

    @ReplicatedState
    final List<Account> copyOnWriteList = new CopyOnWriteArrayList<>();

    @ReplicatedState
    final Deque<Node> arrayDeque = new ArrayDeque<>();

    @ReplicatedState
    final Queue<Account> concurrentQueue = new ConcurrentLinkedQueue<>();

    @ReplicatedState
    final Deque<String> concurrentDeque = new ConcurrentLinkedDeque<>();

    @ReplicatedState
    final Queue<Account> priorityQueue = new PriorityQueue<>();

    @ReplicatedState
    final Set<String> hashSet = new HashSet<>();

    @ReplicatedState
    final Set<String> linkedSet = new LinkedHashSet<>();

    @ReplicatedState
    final Set<Account> linkedAccounts = new LinkedHashSet<>();

    @ReplicatedState
    final NavigableSet<Account> treeSet = new TreeSet<>();

    @ReplicatedState
    final Set<Node> concurrentSet = ConcurrentHashMap.newKeySet();

    @ReplicatedState
    final NavigableSet<String> skipListSet = new ConcurrentSkipListSet<>();

    @ReplicatedState
    final Map<String, Node> hashMap = new HashMap<>();

    @ReplicatedState
    final Map<String, Account> linkedMap = new LinkedHashMap<>();

    @ReplicatedState
    final Map<String, String> linkedWords = new LinkedHashMap<>();

    @ReplicatedState
    final NavigableMap<String, Account> treeMap = new TreeMap<>();

    @ReplicatedState
    final ConcurrentHashMap<String, Account> concurrentMap = new ConcurrentHashMap<>();

    @ReplicatedState
    final Map<Node, Account> skipListMap = new ConcurrentSkipListMap<>();

    @ReplicatedState
    final List<Account> synchronizedList = Collections.synchronizedList(new ArrayList<>());

    @ReplicatedState
    final Map<String, Account> synchronizedMap = Collections.synchronizedMap(new LinkedHashMap<>());

    // Nested collections and holders.
    @ReplicatedState
    Node root = new Node(-1);

    @ReplicatedState
    Collection<Account> assignable = new ArrayList<>();

    @ReplicatedState
    final List<Collection<String>> nestedWords = new ArrayList<>();

    @ReplicatedState
    final Map<String, Collection<Account>> groups = new TreeMap<>();

    @ReplicatedState
    final Map<String, Map<String, String>> nestedMaps = new HashMap<>();

    @ReplicatedState
    final Map<String, Map<String, Collection<Account>>> nestedGroups = new LinkedHashMap<>();

    @ReplicatedState
    final List<Note> notes = new ArrayList<>();

    @ReplicatedState
    final Map<String, Parcel<Collection<Account>>> parcels = new LinkedHashMap<>();

    @ReplicatedState
    Optional<Collection<Account>> optional = Optional.empty();

    @ReplicatedState
    final AtomicReference<Collection<Account>> reference = new AtomicReference<>();

    @ReplicatedState
    Node @Nullable [] nodeArray;

    @ReplicatedState
    Collection<Account> @Nullable [] groupArray;

    @ReplicatedState
    final List<long[]> numbers = new ArrayList<>();

    @ReplicatedState
    final Map<String, AtomicLong> counters = new ConcurrentHashMap<>();

    @ReplicatedState
    final Map<DayOfWeek, Collection<Account>> byDay = new EnumMap<>(DayOfWeek.class);

    // Converted values.
    @ReplicatedState
    BitSet bits = new BitSet();

    @ReplicatedState
    final Deque<Date> dates = new ArrayDeque<>();

    @ReplicatedState
    Date @Nullable [] dateArray;

    @ReplicatedState
    final Map<String, JsonNode> documents = new LinkedHashMap<>();

    @ReplicatedState
    final Map<String, Basket> baskets = new LinkedHashMap<>();

    @ReplicatedState
    final List<Parcel<Optional<JsonNode>>> wrappedDocuments = new ArrayList<>();

    @ReplicatedState
    final Map<String, Parcel<List<BitSet>>> wrappedBits = new HashMap<>();

    @ReplicatedState
    final AtomicReference<BitSet> bitsReference = new AtomicReference<>();

    @ReplicatedState
    HashMultimap<String, String> wordMultimap = HashMultimap.create();

    @ReplicatedState
    HashMultimap<String, Account> accountMultimap = HashMultimap.create();

    @ReplicatedState
    ArrayListMultimap<String, Date> dateMultimap = ArrayListMultimap.create();

    @ReplicatedState
    HashMultimap<String, Badge> badgeMultimap = HashMultimap.create();

    @ReplicatedState
    final Map<String, ArrayListMultimap<String, Account>> multimaps = new TreeMap<>();

    // The collections of libraries, and maps that change by themselves.
    @ReplicatedState
    final Map<String, Account> caseInsensitive = new LinkedCaseInsensitiveMap<>(Locale.ROOT);

    @ReplicatedState
    final Map<String, Date> caseInsensitiveDates = new LinkedCaseInsensitiveMap<>(Locale.ROOT);

    @ReplicatedState
    final List<Box<Map<String, Account>>> nestedCaseInsensitive = new ArrayList<>();

    @ReplicatedState
    final Map<String, List<Account>> multiValue = new LinkedMultiValueMap<>();

    @ReplicatedState
    int insertions;

    /** Its callback changes other state, and its limit rises and falls. */
    @ReplicatedState
    final Map<String, Account> evicting = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Account> eldest) {
            insertions++;
            return size() > 1 + insertions % 5;
        }
    };

    @ReplicatedState
    final Map<String, Account> wrappedEvicting = Collections.synchronizedMap(new Shapes.EvictingMap<>());

    @ReplicatedState
    Box<Map<String, Account>> nestedAccessOrder = new Box<>();

    // Subclasses that override add or put.
    @ReplicatedState
    final List<Account> newestFirst = new OverridingCollections.NewestFirst<>();

    @ReplicatedState
    final Set<String> markingSet = new OverridingCollections.MarkingSet();

    @ReplicatedState
    final Map<String, String> markingMap = new OverridingCollections.MarkingMap();

    @ReplicatedState
    final Map<String, String> markingTree = new OverridingCollections.MarkingTree();

    // Keys that change.
    @ReplicatedState
    final Set<Badge> linkedBadges = new LinkedHashSet<>();

    @ReplicatedState
    final Set<Badge> sortedBadges = new TreeSet<>();

    @ReplicatedState
    final List<Team> teams = new ArrayList<>();

    @ReplicatedState
    final Set<Team> rankedTeams = new ConcurrentSkipListSet<>();

    @ReplicatedState
    final Map<String, Collection<Badge>> nestedBadges = new LinkedHashMap<>();

    @ReplicatedState
    Map<Badge, Account> byBadge = new LinkedHashMap<>();

    @ReplicatedState
    Map<List<Badge>, Date> byList = new HashMap<>();

    @ReplicatedState
    Collection<Set<Badge>> sets = new HashSet<>();

    @ReplicatedState
    final Map<String, Integer> scores = new HashMap<>();

    @ReplicatedState
    final NavigableSet<String> ranking =
            new TreeSet<>(Comparator.comparing(this::scoreOf).thenComparing(Comparator.naturalOrder()));

    // Views that are kept between commands.
    Set<String> keptKeys = Set.of();
    Collection<Account> keptValues = List.of();
    Map<String, Account> keptRange = Map.of();
    List<Node> keptReadOnly = List.of();

    @PostConstruct
    void keepViews() {
        keptKeys = linkedWords.keySet();
        keptValues = linkedMap.values();
        keptRange = treeMap.headMap("w5", true).descendingMap();
        keptReadOnly = Collections.unmodifiableList(arrayList);
    }

    private int scoreOf(String player) {
        return scores.getOrDefault(player, 0);
    }

    /** Fills caches, and changes no state. */
    long query() {
        Stream<Account> accounts = Stream.of(
                        linkedList,
                        treeSet,
                        assignable,
                        linkedMap.values(),
                        caseInsensitive.values(),
                        accountMultimap.values())
                .flatMap(Collection::stream);
        long views = caseInsensitive.keySet().size()
                + caseInsensitive.entrySet().size()
                + multiValue.values().size()
                + (long) evicting.values().size();
        return views
                + accounts.mapToLong(account ->
                                account.total() + account.largest().stream().count())
                        .sum();
    }
}
