package io.raftify.replication.encoding.change;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.CommittedCommand;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.TestParts;
import io.raftify.replication.TestStatus;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.encoding.change.SealedEvolutionTests.Added;
import io.raftify.replication.encoding.change.SealedEvolutionTests.First;
import io.raftify.replication.encoding.change.SealedEvolutionTests.Renamed;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.graph.StateGraphs;
import io.raftify.replication.outcome.BusinessExceptions;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.wire.CommandOutcome;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.test.util.AopTestUtils;

/** Sealed types in running beans: shared objects, rollback, copies, exceptions, digests and two versions. */
@NullMarked
class SealedBeansTests {

    sealed interface Part {}

    static final class Counter implements Part {
        int count;

        @Nullable Part next;
    }

    static final class Gauge implements Part {
        int count;

        @Nullable Part next;
    }

    record Label(String text) implements Part {}

    record Note(String text) implements Part {}

    static class Declined extends RuntimeException {

        private static final long serialVersionUID = 1L;

        @SuppressWarnings("serial")
        final First payment;

        Declined(First payment) {
            this.payment = payment;
        }
    }

    static class Machine {

        @ReplicatedState
        final List<Part> parts = new ArrayList<>();

        @ReplicatedState
        Counter main = new Counter();

        @ReplicatedCommand("machine.assemble")
        public void assemble() {
            main.next = main;
            parts.add(main);
            parts.add(new Label("a"));
        }

        @ReplicatedCommand(value = "machine.jam", atomic = true)
        public void jam(Part added) {
            main.count++;
            parts.set(1, added);
            throw new IllegalStateException("jammed");
        }

        @ReplicatedCommand("machine.announce")
        public void announce(@Nullable CommandContext context) {
            Objects.requireNonNull(context).publish(parts.get(0));
        }

        @ReplicatedCommand("machine.decline")
        public void decline(First payment) {
            throw new Declined(payment);
        }

        @ReplicatedQuery
        public Part first() {
            return parts.get(0);
        }
    }

    static class Unrelated {

        @ReplicatedState
        final List<String> names = new ArrayList<>();

        @ReplicatedCommand("unrelated.add")
        public void add(String name) {
            names.add(name);
        }
    }

    static class Listener {

        final List<Part> events = new CopyOnWriteArrayList<>();

        @EventListener
        void on(Part event) {
            events.add(event);
        }
    }

    @Test
    void sharedObjectsAndCyclesSurviveRollbackAndRestore() {
        context(Machine.class, Unrelated.class).run(context -> {
            // Only entries below level 5 have a rollback scope.
            node(context).setFormatLevel(4);
            Machine machine = context.getBean(Machine.class);
            machine.assemble();
            byte[] snapshot = node(context).writeSnapshot();

            assertThatThrownBy(() -> machine.jam(new Note("b"))).hasMessage("jammed");
            assertAssembled(context);
            assertThat(commands(node(context)).get(1).getRollbackScope().getBeansList())
                    .as("the subtypes are known, so no other bean is copied")
                    .singleElement()
                    .asString()
                    .endsWith("Machine");

            machine.assemble();
            node(context).restore(snapshot);
            assertAssembled(context);
        });
    }

    private static void assertAssembled(ApplicationContext context) {
        Machine state = AopTestUtils.getUltimateTargetObject(context.getBean(Machine.class));
        assertThat(state.parts).containsExactly(state.main, new Label("a"));
        assertThat(state.main.next).isSameAs(state.main);
        assertThat(state.main.count).isZero();
    }

    @Test
    void queriesAndEventsGetCopies() {
        context(Machine.class, Listener.class).run(context -> {
            Machine machine = context.getBean(Machine.class);
            List<Part> events = context.getBean(Listener.class).events;
            machine.assemble();
            machine.announce(null);
            await().until(() -> !events.isEmpty());

            ((Counter) machine.first()).count++;
            ((Counter) events.get(0)).count++;

            assertAssembled(context);
        });
    }

    @Test
    void exceptionFieldsAreStoredFromLevelThreeOn() {
        context(Machine.class).run(context -> {
            assertThatThrownBy(() -> context.getBean(Machine.class).decline(new First.Cash(7)))
                    .isInstanceOf(Declined.class);
            ReplicatedMethod method = Objects.requireNonNull(TestParts.catalog(context.getBean(ReplicatedBeans.class))
                            .command("machine.decline"))
                    .method();
            byte[] entry = node(context).entries().get(0);

            node(context).setFormatLevel(3);
            CommandOutcome stored =
                    CommandOutcome.parseFrom(node(context).arrives(entry).get());
            assertThat(BusinessExceptions.rebuild(method, stored.getException()))
                    .isInstanceOfSatisfying(
                            Declined.class, each -> assertThat(each.payment).isEqualTo(new First.Cash(7)));

            node(context).setFormatLevel(2);
            CommandOutcome before =
                    CommandOutcome.parseFrom(node(context).arrives(entry).get());
            assertThat(before.getException().getFieldsMap()).isEmpty();
        });
    }

    @Test
    void digestTellsSubtypesWithEqualFieldsApart() {
        Counter toLabel = new Counter();
        toLabel.next = new Label("a");
        Counter toNote = new Counter();
        toNote.next = new Note("a");

        assertThat(Stream.of(new Counter(), new Gauge(), new Label("a"), new Note("a"), toLabel, toNote)
                        .map(part -> digest(Part.class, part)))
                .doesNotHaveDuplicates();
        assertThat(digest(Part.class, new Counter())).isEqualTo(digest(Part.class, new Counter()));
        assertThat(digest(First.class, new First.Card(7)))
                .isEqualTo(digest(Added.class, new Added.Card(7)))
                .isEqualTo(digest(Renamed.class, new Renamed.Plastic(7)))
                .isNotEqualTo(digest(First.class, new First.Cash(7)));
    }

    private static String digest(Class<?> declared, Object value) {
        StateGraphs graphs = new StateGraphs(new CborFormat());
        StateGraphs.Captured captured = graphs.captureForDigest();
        captured.add(graphs.shapeOf(ValueType.of(declared), null), value);
        return HexFormat.of().formatHex(captured.digest());
    }

    abstract static class Till<T> {

        @ReplicatedState
        final List<T> payments = new ArrayList<>();

        @ReplicatedCommand("till.pay")
        public int pay(T payment) {
            payments.add(payment);
            return payments.size();
        }
    }

    static class FirstTill extends Till<First> {}

    static class AddedTill extends Till<Added> {}

    static class RenamedTill extends Till<Renamed> {}

    @Test
    void addedSubtypeMakesAnotherBuildThatOthersCannotApply() {
        AtomicReference<byte[]> first = new AtomicReference<>();
        context(FirstTill.class).run(context -> first.set(node(context).announced("n1", CommandAdmission.BUILD)));
        AtomicReference<CommittedCommand> entry = new AtomicReference<>();

        context(AddedTill.class).run(context -> {
            AddedTill till = context.getBean(AddedTill.class);
            assertThat(node(context).announced("n1", CommandAdmission.BUILD)).isNotEqualTo(first.get());
            assertThat(till.pay(new Added.Bonus(7))).isEqualTo(1);
            entry.set(node(context).committed().get(0));
        });
        context(RenamedTill.class).run(context -> {
            beside(context, first.get());
            assertThat(context.getBean(RenamedTill.class).pay(new Renamed.Plastic(7)))
                    .isEqualTo(1);
        });
        context(FirstTill.class)
                .run(context -> assertThatThrownBy(() ->
                                context.getBean(ReplicatedStateMachine.class).apply(entry.get()))
                        .as("a member that is rolled back parks")
                        .isInstanceOf(UnsupportedEntryException.class)
                        .hasMessageContaining("'Bonus'"));
    }

    private static void beside(ApplicationContext context, byte @Nullable [] build) {
        node(context).announcedBy("n2", CommandAdmission.BUILD, build);
        node(context).seenAs(TestStatus.with(true, List.of(TestStatus.peer("n2", true))));
    }

    private static SingleMemberNode node(ApplicationContext context) {
        return context.getBean(SingleMemberNode.class);
    }
}
