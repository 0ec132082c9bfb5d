package io.raftify.replication.stored;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedFields;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.ReplicationTestSupport;
import io.raftify.replication.StoredMap;
import io.raftify.replication.StreamedState;
import io.raftify.replication.TestParts;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.StateDigests;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.context.ApplicationContext;

class StoredMapTests {

    /** Runs whatever the test gives it inside a command or query. */
    static class Scripted {

        @ReplicatedState
        final StoredMap<String, Long> map = StoredMap.create();

        @ReplicatedState
        long commands;

        private Consumer<NavigableMap<String, Long>> script = unused -> {};

        public void script(Consumer<NavigableMap<String, Long>> next) {
            script = next;
        }

        @ReplicatedCommand("plain")
        public void plain() {
            script.accept(map);
        }

        @ReplicatedCommand(value = "atomic", atomic = true)
        public void atomic() {
            commands++;
            script.accept(map);
        }

        @ReplicatedQuery
        public <T> T read(Function<NavigableMap<String, Long>, T> query) {
            return query.apply(map);
        }

        @ReplicatedQuery
        public long commands() {
            return commands;
        }
    }

    @Test
    void agreesWithATreeMapThroughRollbacksAndSnapshots() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("StoredMapTests: -Draftify.test.seed=" + seed);
        Random random = new Random(seed);
        context(Scripted.class).run(context -> {
            Scripted bean = context.getBean(Scripted.class);
            NavigableMap<String, Long> model = new TreeMap<>();
            long committed = 0;
            for (int round = 0; round < 300; round++) {
                long steps = random.nextLong();
                List<@Nullable Object> seen = new ArrayList<>();
                if (random.nextInt(3) == 0) {
                    bean.script(map -> {
                        seen.addAll(change(map, steps));
                        throw new IllegalArgumentException();
                    });
                    assertThatIllegalArgumentException().isThrownBy(bean::atomic);
                    assertThat(seen).isEqualTo(change(new TreeMap<>(model), steps));
                } else {
                    bean.script(map -> seen.addAll(change(map, steps)));
                    bean.atomic();
                    committed++;
                    assertThat(seen).isEqualTo(change(model, steps));
                }
                if (round % 30 == 0) {
                    List<String> incremental = digests(context);
                    SingleMemberNode node = context.getBean(SingleMemberNode.class);
                    node.restore(node.writeSnapshot());
                    assertThat(digests(context)).isEqualTo(incremental);
                }
                assertThat(bean.read(Object::toString)).isEqualTo(model.toString());
                assertThat(bean.commands()).isEqualTo(committed);
            }
        });
    }

    private static List<@Nullable Object> change(NavigableMap<String, Long> whole, long seed) {
        Random random = new Random(seed);
        List<@Nullable Object> seen = new ArrayList<>();
        for (int step = 0; step < 20; step++) {
            NavigableMap<String, Long> map = random.nextBoolean() ? whole : whole.descendingMap();
            String key = "k" + random.nextInt(40);
            switch (random.nextInt(30)) {
                case 0 -> map.clear();
                case 1 -> map.headMap(key, random.nextBoolean()).clear();
                case 2 -> map.tailMap(key).replaceAll((name, value) -> value + 1);
                case 3 -> seen.add(map.values().removeIf(value -> value % 3 == 0));
                case 4 -> seen.add(map.pollFirstEntry());
                case 5 -> seen.add(map.floorEntry(key));
                case 6 -> seen.add(map.tailMap(key, false).size());
                case 7, 8 -> seen.add(map.remove(key));
                case 9, 10 -> seen.add(map.get(key));
                default -> seen.add(map.merge(key, random.nextLong(9), Long::sum));
            }
            seen.add(map.size());
        }
        return seen;
    }

    private static List<String> digests(ApplicationContext context) {
        return ReplicatedFields.read(
                context.getBean(ReplicatedBeans.class),
                fields -> fields.stream()
                        .map(ReplicatedFields.ReplicatedField::digest)
                        .toList());
    }

    @Test
    void misuseThrowsAndChangesNothing() {
        context(Scripted.class).run(context -> {
            Scripted bean = context.getBean(Scripted.class);
            List<String> empty = digests(context);
            bean.script(map -> map.put("k".repeat(498), 1L));
            bean.plain();
            List<String> before = digests(context);

            bean.script(map -> map.put("k".repeat(499), 1L));
            assertThatIllegalArgumentException().isThrownBy(bean::plain).withMessageContaining("501 bytes");
            bean.script(map -> {
                for (int i = 0; i <= 1_000_000; i++) {
                    map.clear();
                }
            });
            assertThatIllegalStateException().isThrownBy(bean::atomic).withMessageContaining("1000000 times");
            assertThatIllegalStateException()
                    .isThrownBy(() -> bean.read(map -> map.put("a", 1L)))
                    .withMessageContaining("outside a command");
            assertThatIllegalStateException()
                    .isThrownBy(() -> bean.read(Map::values))
                    .withMessageContaining("Return a copy");
            Iterator<String> escaped = bean.read(map -> map.keySet().iterator());
            assertThatIllegalStateException()
                    .isThrownBy(escaped::next)
                    .withMessageContaining("outside a command or query");

            assertThat(bean.<Boolean>read(map -> map.containsKey("k".repeat(9_000))))
                    .isFalse();
            assertThat(digests(context)).isEqualTo(before).isNotEqualTo(empty);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void catchingAStorageFailureGivesNoAnswer(boolean inCommand) {
        StateTable damaged = Mockito.mock(StateTable.class, call -> {
            throw new UncheckedIOException(new IOException("wrong checksum"));
        });
        StateTables tables = Mockito.mock(StateTables.class);
        Mockito.when(tables.table(Mockito.any())).thenReturn(damaged);
        context(Scripted.class).run(context -> {
            ReplicatedStateMachine machine = context.getBean(ReplicatedStateMachine.class);
            machine.attach(tables);
            Scripted bean = context.getBean(Scripted.class);
            bean.plain();
            bean.script(map -> assertThatThrownBy(() -> map.get("a")).isInstanceOf(RuntimeException.class));
            byte[] entry = context.getBean(SingleMemberNode.class).entries().get(0);

            assertThatThrownBy(
                            inCommand
                                    ? () -> machine.apply(ReplicationTestSupport.committed(2, entry))
                                    : () -> bean.read(map -> catchThrowable(() -> map.get("a"))))
                    .hasMessageContaining("wrong checksum");
            assertThat(machine.refusal()).isNotNull();
        });
    }

    /** Keeps a sum of the map, which it recomputes instead of serializing it. */
    static class Summing implements StreamedState {

        @ReplicatedState
        private final StoredMap<String, Long> amounts = StoredMap.create();

        private long sum;

        @ReplicatedCommand(value = "add", atomic = true)
        public long add(long amount) {
            amounts.put("a", amounts.getOrDefault("a", 0L) + amount);
            sum += amount;
            if (amounts.getOrDefault("a", 0L) < 0) {
                throw new IllegalArgumentException("overdrawn");
            }
            return sum;
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {
            sum = amounts.getOrDefault("a", 0L);
        }
    }

    @Test
    void streamedStateIsRestoredFromTheRolledBackMap() {
        context(Summing.class).run(context -> {
            Summing bean = context.getBean(Summing.class);
            bean.add(5);
            assertThatIllegalArgumentException().isThrownBy(() -> bean.add(-9));
            assertThat(bean.add(1)).isEqualTo(6);
        });
    }

    record Name(String text) {}

    record TrimmedName(String text) {
        TrimmedName {
            text = text.strip();
        }
    }

    static class Names extends Scripted {
        @ReplicatedState
        final StoredMap<Long, Name> before = StoredMap.create();

        @ReplicatedState
        final StoredMap<Long, Name> unchanged = StoredMap.create();

        @ReplicatedState
        final StoredMap<Long, TrimmedName> after = StoredMap.create();
    }

    @Test
    void digestsAreNotComparedAcrossAConstructorThatRewritesRows() {
        context(Names.class).run(context -> {
            Map<String, Long> layouts = new StateDigests(TestParts.state(context.getBean(ReplicatedBeans.class)))
                    .forms().stream()
                            .collect(Collectors.toMap(form -> form.name().replaceAll(".*\\.", ""), FieldForm::layout));
            assertThat(layouts.get("before"))
                    .isEqualTo(layouts.get("unchanged"))
                    .isNotEqualTo(layouts.get("after"));
        });
    }

    @Test
    void plainObjectNeedsNoMember() {
        Scripted plain = new Scripted();
        plain.script(map -> map.putAll(Map.of("b", 2L, "a", 1L)));
        plain.plain();
        assertThat(plain.map.keySet()).containsExactly("a", "b");
    }

    record Order(List<String> lines) {}

    static class MutableValue extends Scripted {
        @ReplicatedState
        final StoredMap<Long, Order> orders = StoredMap.create();
    }

    static class UnsortedKey extends Scripted {
        @ReplicatedState
        final StoredMap<Locale, String> texts = StoredMap.create();
    }

    static class NotFinal extends Scripted {
        @ReplicatedState
        StoredMap<Long, Long> other = StoredMap.create();
    }

    static class Uninitialized extends Scripted {
        @ReplicatedState
        @Nullable StoredMap<Long, Long> other;
    }

    static class Aliased extends Scripted {
        @ReplicatedState
        final Map<String, Long> alias = map;
    }

    static class Nested extends Scripted {
        @ReplicatedState
        final Map<Long, StoredMap<Long, Long>> other = new TreeMap<>();
    }

    static class Returned extends Scripted {
        @ReplicatedCommand("all")
        public StoredMap<String, Long> all() {
            return map;
        }
    }

    static class ForgottenCommand extends Scripted {
        public void add() {
            map.put("a", 1L);
        }
    }

    static class Unmarked {
        final StoredMap<Long, Long> other = StoredMap.create();
    }

    @Test
    void unusableDeclarationFailsTheStartWithItsFix() {
        Map.of(
                        MutableValue.class,
                        "lines = List.copyOf(lines)",
                        UnsortedKey.class,
                        "Locale cannot be in a key",
                        NotFinal.class,
                        "is not final",
                        Uninitialized.class,
                        "holds no map",
                        Aliased.class,
                        "holds the same map",
                        Nested.class,
                        "one StoredMap with a record key",
                        Returned.class,
                        "a copy of its entries",
                        ForgottenCommand.class,
                        "Make it a @ReplicatedCommand",
                        Unmarked.class,
                        "is not marked")
                .forEach((bean, message) -> context(bean)
                        .run(context -> assertThat(context).getFailure().hasMessageContaining(message)));
    }
}
