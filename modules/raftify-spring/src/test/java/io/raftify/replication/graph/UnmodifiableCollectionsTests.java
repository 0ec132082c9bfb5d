package io.raftify.replication.graph;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.FormatFeature;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.TestParts;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.StateDigests;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.AopTestUtils;

/** The JDK's unmodifiable collections differ in which calls throw. A member that has restored one must get the same answers. */
@NullMarked
class UnmodifiableCollectionsTests {

    private static final int LEVEL = FormatFeature.highestLevel();

    static final class Player {
        Collection<Player> team = List.of();
    }

    static class Shelf {

        @ReplicatedState
        final List<Collection<String>> collections = new ArrayList<>();

        @ReplicatedState
        final List<Map<String, String>> maps = new ArrayList<>();

        @ReplicatedState
        final List<Collection<Player>> teams = new ArrayList<>();

        @ReplicatedCommand("shelf.clear")
        public void clear() {
            collections.clear();
        }
    }

    private record Running(Shelf shelf, SingleMemberNode node, ApplicationState state) {

        static Running in(ApplicationContext context) {
            return new Running(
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
            member.state().useFormatLevel(level);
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
                        each -> assertThat(each.contains(null)).isNotNull(),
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
                Stream.<String>empty().toList(),
                Stream.of("a", "b").toList(),
                Stream.of("a", null).toList(),
                Collections.unmodifiableList(new ArrayList<>()));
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

    @Test
    void aRestoredMapAnswersLikeTheOriginal() {
        List<Map<String, String>> originals = List.of(
                Map.of(),
                Map.of("a", "1"),
                Map.of("a", "1", "b", "2"),
                Collections.emptyMap(),
                Collections.singletonMap("a", null));
        run(LEVEL, member -> {
            member.shelf().maps.addAll(originals);

            member.restart();

            assertThat(member.shelf().maps).isEqualTo(originals);
            assertThat(member.shelf().maps.stream().map(UnmodifiableCollectionsTests::answersOfMap))
                    .containsExactlyElementsOf(originals.stream()
                            .map(UnmodifiableCollectionsTests::answersOfMap)
                            .toList());
        });
    }

    @Test
    void aCollectionInACycleOrWithMutableKeysIsStillRestored() {
        Player player = new Player();
        player.team = List.of(player);
        run(LEVEL, member -> {
            member.shelf().teams.add(player.team);
            member.shelf().teams.add(Set.of(player, new Player(), new Player()));

            member.restart();

            Collection<Player> team = member.shelf().teams.getFirst();
            Player restored = team.iterator().next();
            assertThat(restored.team).isSameAs(team);
            assertThat(member.shelf().teams.getLast()).hasSize(3);
            assertThat(member.shelf().teams.getLast().contains(restored)).isTrue();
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
