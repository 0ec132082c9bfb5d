package io.raftify.replication.graph;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.FormatFeature;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.member.wire.Entry;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.StoredMap;
import io.raftify.replication.TestParts;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.StateDigests;
import io.raftify.testnode.SingleMemberNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.AopTestUtils;

/** The JDK's unmodifiable collections differ in which calls throw. A member that has restored one must get the same answers. */
@NullMarked
class UnmodifiableCollectionsTests {

    private static final int LEVEL = FormatFeature.highestLevel();

    static final class Player {
        Collection<Player> team = List.of();
    }

    /** Only its order tells whether two are the same. */
    static final class Slot implements Comparable<Slot> {
        int hour;

        static Slot at(int hour) {
            Slot slot = new Slot();
            slot.hour = hour;
            return slot;
        }

        @Override
        public int compareTo(Slot other) {
            return Integer.compare(hour, other.hour);
        }
    }

    static final class Seat implements Comparable<Seat> {
        static final Comparator<Seat> BY_ROW = Comparator.comparing(seat -> seat.row);

        String row = "";
        Collection<Seat> neighbors = List.of();
        Map<Seat, String> distances = Map.of();

        @Override
        public int compareTo(Seat other) {
            return row.compareTo(other.row);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Seat seat && row.equals(seat.row);
        }

        @Override
        public int hashCode() {
            return row.hashCode();
        }

        static Seat in(String row) {
            Seat seat = new Seat();
            seat.row = row;
            return seat;
        }
    }

    @SuppressWarnings("EqualsHashCode")
    static final class Ticket {
        int number;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Ticket ticket && number == ticket.number;
        }
    }

    record Parcel(List<String> list, Set<String> set, Map<String, String> map) {

        List<List<String>> answers() {
            return List.of(answersOf(list), answersOf(set), answersOfMap(map));
        }
    }

    /** A stored map demands a constructor that copies the collections. */
    record Crate(List<String> list, Set<String> set, Map<String, String> map) {
        Crate {
            list = List.copyOf(list);
            set = Set.copyOf(set);
            map = Map.copyOf(map);
        }
    }

    private static final Parcel PARCEL = new Parcel(List.of("a"), Collections.emptySet(), Map.of("a", "1", "b", "2"));

    /** Its id differs between members, so all but the proposer adopt the initial values of the first command. */
    static class Depot {

        @ReplicatedState
        UUID id = UUID.randomUUID();

        @ReplicatedState
        Parcel initial = PARCEL;

        @ReplicatedState
        final Map<String, Crate> stored = StoredMap.create();

        @ReplicatedCommand("depot.initial")
        public List<List<String>> askInitial() {
            return initial.answers();
        }

        @ReplicatedCommand("depot.argument")
        public List<List<String>> askArgument(Parcel parcel) {
            return parcel.answers();
        }

        @ReplicatedCommand("depot.store")
        public List<List<String>> store() {
            stored.put("a", new Crate(PARCEL.list(), PARCEL.set(), PARCEL.map()));
            return askStored();
        }

        @ReplicatedCommand("depot.stored")
        public List<List<String>> askStored() {
            Crate crate = Objects.requireNonNull(stored.get("a"));
            return new Parcel(crate.list(), crate.set(), crate.map()).answers();
        }
    }

    static class Shelf {

        @ReplicatedState
        final List<Collection<String>> collections = new ArrayList<>();

        @ReplicatedState
        final List<Map<String, String>> maps = new ArrayList<>();

        @ReplicatedState
        final List<Collection<Player>> teams = new ArrayList<>();

        @ReplicatedState
        final List<Collection<Seat>> rows = new ArrayList<>();

        @ReplicatedState
        Set<Ticket> tickets = Set.of();

        @ReplicatedState
        Map<Seat, Collection<Seat>> plan = Map.of();

        @ReplicatedState
        SequencedMap<String, String> tiers = new LinkedHashMap<>();

        @ReplicatedState
        SequencedSet<String> names = new LinkedHashSet<>();

        @ReplicatedState
        SequencedCollection<String> steps = new ArrayList<>();

        @ReplicatedState
        Set<Slot> slots = Set.of();

        @ReplicatedCommand("shelf.fill")
        public void fill() {
            collections.add(List.of("a"));
            collections.add(Collections.emptySet());
            maps.add(Collections.unmodifiableMap(new TreeMap<>()));
        }

        @ReplicatedCommand("shelf.ask")
        public List<List<String>> ask() {
            return Stream.concat(
                            collections.stream().map(UnmodifiableCollectionsTests::answersOf),
                            maps.stream().map(UnmodifiableCollectionsTests::answersOfMap))
                    .toList();
        }

        @ReplicatedQuery
        public Map<String, String> firstMap() {
            return maps.getFirst();
        }

        @ReplicatedQuery
        public Collection<String> firstCollection() {
            return collections.getFirst();
        }

        @ReplicatedCommand("shelf.clear")
        public void clearAndFail() {
            collections.clear();
            plan = Collections.emptyMap();
            throw new IllegalStateException("undone");
        }
    }

    private record Running(Shelf proxy, Shelf shelf, SingleMemberNode node, ApplicationState state) {

        static Running in(ApplicationContext context) {
            return new Running(
                    context.getBean(Shelf.class),
                    AopTestUtils.getUltimateTargetObject(context.getBean(Shelf.class)),
                    context.getBean(SingleMemberNode.class),
                    TestParts.state(context.getBean(ReplicatedBeans.class)));
        }

        List<String> digests() {
            Map<String, byte[]> digests = new StateDigests(state).capture().digests();
            return digests.values().stream().map(HexFormat.of()::formatHex).toList();
        }

        void restart() throws IOException {
            node.restore(node.writeSnapshot());
        }
    }

    private static void run(int level, ThrowingConsumer<Running> test) {
        context(Shelf.class).run(context -> {
            Running member = Running.in(context);
            member.node().setFormatLevel(level);
            test.acceptThrows(member);
        });
    }

    private static String outcomeOf(Runnable call) {
        try {
            call.run();
            return "success";
        } catch (RuntimeException failure) {
            return failure.getClass().getSimpleName();
        }
    }

    private static List<String> answersOf(Collection<String> collection) {
        return Stream.<Consumer<Collection<String>>>of(
                        each -> assertThat(each.contains(null)).isIn(true, false),
                        each -> each.remove("absent"),
                        each -> each.removeIf("absent"::equals),
                        each -> each.addAll(List.of()),
                        each -> ((List<String>) each).sort(null),
                        Collection::clear)
                .map(call -> outcomeOf(() -> call.accept(collection)))
                .toList();
    }

    private static List<String> answersOfMap(Map<String, String> map) {
        return Stream.<Consumer<Map<String, String>>>of(
                        each -> assertThat(each.getOrDefault(null, "")).isEmpty(),
                        each -> each.remove("absent"),
                        each -> assertThat(each.containsValue(null)).isIn(true, false),
                        each -> each.keySet().remove("absent"),
                        Map::clear)
                .map(call -> outcomeOf(() -> call.accept(map)))
                .toList();
    }

    @Test
    void aRestoredCollectionAnswersLikeTheOriginal() {
        List<Collection<String>> originals = List.of(
                List.of(),
                List.of("a"),
                List.of("c", "b", "a"),
                Set.of(),
                Set.of("a"),
                Set.of("c", "b", "a"),
                Collections.emptyList(),
                Collections.emptySet(),
                Collections.singletonList("a"),
                Collections.singletonList(null),
                Collections.singleton("a"),
                Collections.nCopies(0, "a"),
                Collections.nCopies(3, "a"),
                List.of("c", "b", "a").subList(0, 2),
                List.of("c", "b", "a").reversed(),
                Collections.unmodifiableList(List.of("a")),
                Stream.<String>empty().toList(),
                Stream.of("a", "b").toList(),
                Stream.of("a", null).toList(),
                Collections.unmodifiableList(new ArrayList<>()),
                Collections.unmodifiableSet(new TreeSet<>()),
                Collections.unmodifiableSet(new TreeSet<>(Set.of("a", "b"))),
                Collections.unmodifiableSequencedSet(new TreeSet<>(Set.of("a"))),
                Collections.unmodifiableSet(Set.of("a", "b", "c")),
                Collections.unmodifiableSet(new HashSet<>(Set.of("a"))));
        run(LEVEL, member -> {
            member.shelf().collections.addAll(originals);

            member.restart();
            member.restart();

            assertThat(member.shelf().collections).isEqualTo(originals);
            assertThat(member.shelf().collections.stream().map(UnmodifiableCollectionsTests::answersOf))
                    .containsExactlyElementsOf(originals.stream()
                            .map(UnmodifiableCollectionsTests::answersOf)
                            .toList());
        });
    }

    /** The class of an exception is a part of an outcome and of a dead letter. */
    @Test
    void aBadIndexThrowsTheSameExceptionAfterARestore() {
        List<List<String>> lists = new ArrayList<>();
        for (int size = 0; size <= 3; size++) {
            List<String> copies = Collections.nCopies(size, "a");
            lists.addAll(List.of(List.copyOf(copies), copies.stream().toList(), new ArrayList<>(copies)));
            lists.addAll(
                    List.of(List.copyOf(copies).reversed(), List.copyOf(copies).subList(0, size)));
            lists.add(Arrays.asList(copies.toArray(String[]::new)));
        }
        List.copyOf(lists).forEach(list -> lists.add(Collections.unmodifiableList(list)));
        run(LEVEL, member -> {
            member.shelf().collections.addAll(lists);

            member.restart();
            member.restart();

            assertThat(member.shelf().collections.stream().map(list -> outcomeOfABadIndex((List<String>) list)))
                    .containsExactlyElementsOf(lists.stream()
                            .map(UnmodifiableCollectionsTests::outcomeOfABadIndex)
                            .toList());
        });
    }

    private static String outcomeOfABadIndex(List<String> list) {
        return outcomeOf(() -> assertThat(list.get(list.size())).isNotNull());
    }

    @Test
    void aRestoredMapAnswersLikeTheOriginal() {
        List<Map<String, String>> originals = List.of(
                Map.of(),
                Map.of("a", "1"),
                Map.of("a", "1", "b", "2"),
                Collections.emptyMap(),
                Collections.singletonMap("a", null),
                Collections.unmodifiableMap(new TreeMap<>()),
                Collections.unmodifiableMap(new TreeMap<>(Map.of("a", "1"))),
                Collections.unmodifiableSequencedMap(new TreeMap<>(Map.of("a", "1"))),
                Collections.unmodifiableMap(new ConcurrentHashMap<>(Map.of("a", "1"))),
                Collections.unmodifiableMap(Map.of("a", "1", "b", "2")),
                Collections.unmodifiableMap(new HashMap<>(Map.of("a", "1"))));
        run(LEVEL, member -> {
            member.shelf().maps.addAll(originals);

            member.restart();
            member.restart();

            assertThat(member.shelf().maps).isEqualTo(originals);
            assertThat(member.shelf().maps.stream().map(UnmodifiableCollectionsTests::answersOfMap))
                    .containsExactlyElementsOf(originals.stream()
                            .map(UnmodifiableCollectionsTests::answersOfMap)
                            .toList());
        });
    }

    @Test
    void aViewKeepsTheLookupsOfTheCollectionBehindIt() {
        TreeMap<String, String> names = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        names.put("a", "1");
        run(LEVEL, member -> {
            Shelf shelf = member.shelf();
            shelf.maps.add(Collections.unmodifiableMap(names));
            shelf.maps.add(Collections.unmodifiableSequencedMap(names));
            shelf.collections.add(Collections.unmodifiableSet(names.keySet()));
            shelf.collections.add(Collections.unmodifiableCollection(names.keySet()));
            shelf.collections.add(Collections.unmodifiableCollection(List.of("A")));

            member.restart();
            member.restart();

            assertThat(shelf.maps).extracting(map -> map.get("A")).containsExactly("1", "1");
            assertThat(shelf.collections).allMatch(each -> each.contains("A"));
            assertThat(shelf.collections)
                    .extracting(UnmodifiableCollectionsTests::lookupOfNull)
                    .containsOnly("NullPointerException");
        });
    }

    @Test
    void aQueryCanReturnARestoredViewThatRejectsNull() {
        run(LEVEL, member -> {
            member.shelf().maps.add(Collections.unmodifiableMap(Map.of("a", "1")));
            member.shelf().collections.add(Collections.unmodifiableSet(Set.of("a")));

            member.restart();

            assertThat(member.proxy().firstMap()).isEqualTo(Map.of("a", "1"));
            assertThat(member.proxy().firstCollection()).containsExactly("a");
        });
    }

    @Test
    void aViewOfAnIdentityMapFailsTheSnapshotFromLevel5On() {
        run(4, member -> {
            member.shelf().maps.add(Collections.unmodifiableMap(new IdentityHashMap<>()));

            assertThat(member.node().writeSnapshot()).isNotEmpty();
        });
        run(LEVEL, member -> {
            member.shelf().maps.add(Collections.unmodifiableMap(new IdentityHashMap<>()));

            assertThatThrownBy(member.node()::writeSnapshot).hasMessageContaining("IdentityHashMap");
        });
    }

    @ParameterizedTest
    @CsvSource({"4, false", "4, true", "5, false", "5, true"})
    void aViewInASequencedFieldStaysUnmodifiable(int level, boolean sorted) {
        SequencedMap<String, String> tiers = sorted ? new TreeMap<>() : new LinkedHashMap<>();
        tiers.put("z", "1");
        tiers.put("k", "2");
        run(level, member -> {
            Shelf shelf = member.shelf();
            shelf.tiers = Collections.unmodifiableSequencedMap(tiers);
            shelf.names = Collections.unmodifiableSequencedSet(tiers.sequencedKeySet());
            shelf.steps = Collections.unmodifiableSequencedCollection(List.of("b", "a", "b"));
            List<String> digests = member.digests();

            member.restart();

            assertThat(member.digests()).isEqualTo(digests);
            assertThat(shelf.tiers).containsExactlyEntriesOf(tiers);
            assertThat(shelf.names).containsExactlyElementsOf(tiers.keySet());
            assertThat(shelf.steps).containsExactly("b", "a", "b");
            assertThatThrownBy(shelf.tiers::pollFirstEntry).isInstanceOf(UnsupportedOperationException.class);
            assertThatThrownBy(shelf.names::removeFirst).isInstanceOf(UnsupportedOperationException.class);
            assertThatThrownBy(shelf.steps::removeFirst).isInstanceOf(UnsupportedOperationException.class);
        });
    }

    @Test
    void aPlainViewOfADescendingTreeGetsAWarning() {
        run(LEVEL, member -> {
            member.shelf()
                    .maps
                    .add(Collections.unmodifiableMap(new TreeMap<>(Map.of("a", "1", "b", "2")).descendingMap()));

            member.restart();

            assertThat(member.shelf().maps.getFirst().keySet()).containsExactly("b", "a");
            assertThat(member.node().warnings().get("inexactValues")).contains("loses its comparator");
        });
    }

    @Test
    void aViewOfATreeFindsMutableKeysByTheirOrder() {
        run(LEVEL, member -> {
            member.shelf().slots = Collections.unmodifiableSet(new TreeSet<>(List.of(Slot.at(9), Slot.at(10))));

            member.restart();

            assertThat(member.shelf().slots.contains(Slot.at(9))).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aViewOfATreeKeepsItsOrderAfterItsKeysHaveChanged(boolean withComparator) {
        List<Seat> seats = List.of(Seat.in("a"), Seat.in("b"), Seat.in("c"));
        Set<Seat> tree = new TreeSet<>(withComparator ? Seat.BY_ROW : null);
        tree.addAll(seats);
        run(LEVEL, member -> {
            member.shelf().rows.add(Collections.unmodifiableSet(tree));
            seats.getFirst().row = "d";

            member.restart();

            assertThat(member.shelf().rows.getFirst())
                    .extracting(seat -> seat.row)
                    .containsExactly("d", "b", "c");
            assertThat(member.node().warnings().get("inexactValues")).contains("changed since they were sorted");
        });
    }

    @Test
    void aCollectionInACycleOrWithMutableKeysIsStillRestored() {
        Player player = new Player();
        player.team = List.of(player);
        Player second = new Player();
        run(LEVEL, member -> {
            member.shelf().teams.add(player.team);
            member.shelf().teams.add(Set.of(player, second, new Player()));

            member.restart();

            Collection<Player> team = member.shelf().teams.getFirst();
            Player restored = team.iterator().next();
            assertThat(restored.team).isSameAs(team);
            assertThat(member.shelf().teams.getLast()).hasSize(3);
            assertThat(member.shelf().teams.getLast().contains(restored)).isTrue();
        });
    }

    private static String lookupOfNull(Collection<?> collection) {
        return outcomeOf(() -> assertThat(collection.contains(null)).isFalse());
    }

    @Test
    void mutableKeysKeepTheKindOfTheirCollection() {
        Player first = new Player();
        Player second = new Player();
        first.team = new ArrayList<>(List.of(second));
        second.team = new ArrayList<>(List.of(first, second));
        Seat inCycle = Seat.in("c");
        inCycle.neighbors = new ArrayList<>(List.of(inCycle));
        run(LEVEL, member -> {
            Shelf shelf = member.shelf();
            shelf.teams.add(Set.of(first, second, new Player()));
            shelf.rows.add(Set.of(Seat.in("a"), Seat.in("b"), Seat.in("c")));
            shelf.plan = Map.of(Seat.in("a"), inCycle.neighbors, Seat.in("b"), List.of());

            member.restart();

            assertThat(List.of(shelf.teams.getFirst(), shelf.rows.getFirst(), shelf.plan.keySet()))
                    .extracting(UnmodifiableCollectionsTests::lookupOfNull)
                    .containsOnly("NullPointerException");
            assertThat(shelf.rows.getFirst().contains(Seat.in("b"))).isTrue();
            assertThat(shelf.plan.get(Seat.in("a"))).containsExactly(inCycle);
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");
        });
    }

    @Test
    void aSetWhoseHashesAreNotKnownYetAnswersLikeTheOriginal() {
        Seat seat = Seat.in("a");
        seat.neighbors = Set.of(seat, Seat.in("b"), Seat.in("c"));
        run(LEVEL, member -> {
            member.shelf().rows.add(List.of(seat));

            member.restart();

            Seat restored = member.shelf().rows.getFirst().iterator().next();
            assertThat(restored.neighbors.containsAll(seat.neighbors)).isTrue();
            assertThat(lookupOfNull(restored.neighbors)).isEqualTo("NullPointerException");
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");
        });
    }

    @Test
    void aMapWhoseHashesAreNotKnownYetKeepsItsLookupsAndGetsAWarning() {
        Seat seat = Seat.in("a");
        seat.distances = Map.of(seat, "none", Seat.in("b"), "one");
        run(LEVEL, member -> {
            member.shelf().rows.add(List.of(seat));

            member.restart();

            Seat restored = member.shelf().rows.getFirst().iterator().next();
            assertThat(restored.distances).isEqualTo(seat.distances);
            assertThat(lookupOfNull(restored.distances.keySet())).isEqualTo("NullPointerException");
            assertThat(member.node().warnings().get("inexactValues")).contains("Seat", "unmodifiable view");
        });
    }

    @Test
    void keysThatHaveBecomeEqualAreStillRestored() {
        Ticket[] tickets = new Ticket[200];
        for (int i = 0; i < tickets.length; i++) {
            tickets[i] = new Ticket();
            tickets[i].number = i;
        }
        run(LEVEL, member -> {
            member.shelf().tickets = Set.of(tickets);
            member.shelf().tickets.forEach(ticket -> ticket.number = 0);

            member.restart();

            assertThat(member.shelf().tickets).hasSize(tickets.length);
        });
    }

    @Test
    void aRollbackKeepsTheCollections() {
        run(LEVEL, member -> {
            Shelf shelf = member.shelf();
            assertThatIllegalStateException().isThrownBy(member.proxy()::clearAndFail);
            shelf.collections.addAll(List.of(PARCEL.list(), PARCEL.set()));
            Map<Seat, Collection<Seat>> plan = Map.of(Seat.in("a"), List.of());
            shelf.plan = plan;

            assertThatIllegalStateException().isThrownBy(member.proxy()::clearAndFail);

            assertThat(shelf.collections.getFirst()).isSameAs(PARCEL.list());
            assertThat(shelf.collections.getLast()).isSameAs(PARCEL.set());
            assertThat(shelf.plan).isSameAs(plan);
        });
    }

    private static ExactlyOnce applierOf(Running member) {
        return new ExactlyOnce(member.node().stateMachine());
    }

    /** The entry has no command, like that of {@code raftify upgrade}. */
    private static void raise(ExactlyOnce applier, int level) {
        byte[] entry = Entry.newBuilder().setSequence(level).build().toByteArray();
        applier.apply(level, 1, ByteBuffer.wrap(FormatLevel.stamp(entry, level, true)));
    }

    private static byte[] snapshotOf(ExactlyOnce applier) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        applier.snapshot().writeTo(bytes);
        return bytes.toByteArray();
    }

    private static void restore(ExactlyOnce applier, byte[] snapshot) throws IOException {
        applier.restore(() -> new ByteArrayInputStream(snapshot));
    }

    @Test
    void aSnapshotDirectlyAfterARaiseOrARestoreKeepsTheKinds() {
        run(LEVEL, first -> {
            ExactlyOnce raised = applierOf(first);
            raise(raised, LEVEL);
            first.shelf().collections.add(PARCEL.set());
            byte[] snapshot = snapshotOf(raised);
            run(LEVEL, second -> {
                ExactlyOnce restored = applierOf(second);
                restore(restored, snapshot);
                assertThat(((ReplicatedStateMachine) restored.stateMachine()).formatLevel())
                        .isEqualTo(LEVEL);

                restore(restored, snapshotOf(restored));

                assertThat(second.shelf().collections.getFirst()).isSameAs(PARCEL.set());
            });
        });
    }

    @Test
    void theLevelFollowsAnOlderSnapshotAndTheRaiseAfterIt() {
        run(LEVEL, member -> {
            ExactlyOnce applier = applierOf(member);
            member.shelf().collections.add(PARCEL.set());
            raise(applier, 4);
            byte[] older = snapshotOf(applier);
            raise(applier, LEVEL);

            restore(applier, older);
            member.shelf().collections.set(0, PARCEL.set());
            assertThat(snapshotOf(applier)).isEqualTo(older);

            raise(applier, LEVEL);
            restore(applier, snapshotOf(applier));
            assertThat(member.shelf().collections.getFirst()).isSameAs(PARCEL.set());
        });
    }

    @Test
    void aSnapshotOfLevel5KeepsItsKindsOnAMemberThatWasAtLevel4() {
        run(LEVEL, leader -> {
            ExactlyOnce raised = applierOf(leader);
            raise(raised, LEVEL);
            leader.proxy().fill();
            byte[] snapshot = snapshotOf(raised);
            run(4, behind -> {
                behind.proxy().fill();

                restore(applierOf(behind), snapshot);
                behind.node().setFormatLevel(LEVEL);

                assertThat(behind.proxy().ask()).isEqualTo(leader.proxy().ask());
            });
        });
    }

    private static void adopting(int knownLevel, int level, ThrowingConsumer<Depot> test) {
        context(Depot.class).run(proposer -> {
            SingleMemberNode node = proposer.getBean(SingleMemberNode.class);
            node.setFormatLevel(knownLevel);
            assertThat(proposer.getBean(Depot.class).askInitial()).isEqualTo(PARCEL.answers());
            context(Depot.class).run(other -> {
                other.getBean(SingleMemberNode.class).setFormatLevel(level);
                other.getBean(SingleMemberNode.class)
                        .arrives(node.committed().getFirst())
                        .join();
                test.acceptThrows(other.getBean(Depot.class));
            });
        });
    }

    @Test
    void adoptedInitialValuesAnswerLikeThoseOfTheProposer() {
        adopting(LEVEL, LEVEL, depot -> assertThat(depot.askInitial()).isEqualTo(PARCEL.answers()));
        adopting(1, LEVEL, depot -> assertThat(depot.askInitial()).isEqualTo(PARCEL.answers()));
    }

    @Test
    void belowLevel5InitialValuesAreAdoptedAsInTheLastRelease() {
        Parcel views = new Parcel(
                Collections.unmodifiableList(new ArrayList<>(PARCEL.list())),
                Collections.unmodifiableSet(new HashSet<>()),
                Collections.unmodifiableMap(new HashMap<>(PARCEL.map())));
        adopting(4, 4, depot -> assertThat(depot.askInitial()).isEqualTo(views.answers()));
        adopting(1, 4, depot -> assertThat(depot.askInitial()).isEqualTo(views.answers()));
    }

    @Test
    void aCommandSeesOnlyWhatTheLogHoldsOfAnArgument() {
        Parcel modifiable = new Parcel(new ArrayList<>(PARCEL.list()), new HashSet<>(), new HashMap<>(PARCEL.map()));
        context(Depot.class).run(context -> {
            Depot depot = context.getBean(Depot.class);

            assertThat(depot.askArgument(PARCEL)).isEqualTo(depot.askArgument(modifiable));
        });
    }

    @Test
    void aValueOfAStoredMapAnswersAlikeAfterItsPutAndAfterARestore() {
        context(Depot.class).run(context -> {
            Depot depot = context.getBean(Depot.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            List<List<String>> afterThePut = depot.store();
            assertThat(depot.askStored()).isEqualTo(afterThePut);

            node.restore(node.writeSnapshot());

            assertThat(depot.askStored()).isEqualTo(afterThePut);
        });
    }

    @Test
    void belowLevel5ASnapshotHasOnlyTheKindsOfTheLastRelease() {
        run(4, member -> {
            member.shelf().collections.add(Collections.unmodifiableList(new ArrayList<>(List.of("a"))));
            byte[] ofAView = member.node().writeSnapshot();

            member.shelf().collections.set(0, List.of("a"));

            assertThat(member.node().writeSnapshot()).isEqualTo(ofAView);
        });
    }

    @Test
    void anOriginalAndAViewFromBeforeTheRaiseHaveTheSameDigest() {
        run(4, member -> {
            member.shelf().collections.addAll(List.of(List.of("b", "a"), Set.of("b", "a"), Collections.emptySet()));
            member.shelf().maps.add(Map.of("a", "1", "b", "2"));
            byte[] beforeTheRaise = member.node().writeSnapshot();
            member.state().useFormatLevel(LEVEL);
            List<String> original = member.digests();

            member.node().restore(beforeTheRaise);

            assertThat(member.digests()).isEqualTo(original);
        });
    }
}
