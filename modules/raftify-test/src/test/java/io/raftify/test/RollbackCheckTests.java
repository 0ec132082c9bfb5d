package io.raftify.test;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.BulkChange;
import io.raftify.replication.BulkImport;
import io.raftify.replication.BulkProgress;
import io.raftify.replication.StreamedState;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ProxyType;
import org.springframework.context.annotation.Proxyable;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.util.AopTestUtils;

@NullMarked
@Tag("extended")
class RollbackCheckTests {

    private static final String[] FINDING = {
        "The command 'dial.turn' threw java.lang.IllegalStateException, but its rollback did not restore [", "Dial]."
    };

    @ParameterizedTest
    @ValueSource(classes = {OneMember.class, Cluster.class})
    void onlyTheTestWithTheIncompleteRollbackFails(Class<?> example) {
        Events tests = EngineTestKit.engine("junit-jupiter")
                .configurationParameter("junit.jupiter.conditions.deactivate", "org.junit.*DisabledCondition")
                .selectors(selectClass(example))
                .execute()
                .testEvents();

        List<Throwable> failures = tests.failed().stream()
                .map(test -> test.getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow())
                .toList();
        assertThat(failures).hasSize(1);
        assertThat(failures.get(0)).isInstanceOf(AssertionError.class).hasMessageContainingAll(FINDING);
        tests.assertStatistics(count -> count.succeeded(1));
    }

    @Test
    void beanAssertionFails() {
        assertThatThrownBy(() -> assertThatBean(Dial.class).isDeterministicUnder(RollbackCheckTests::losePosition))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(FINDING);
    }

    @Test
    void changeFromAnotherThreadIsFound() {
        assertThatThrownBy(() -> assertThatBean(Workshop.class).isDeterministicUnder(workshop -> {
                    workshop.open();
                    assertThatIllegalStateException().isThrownBy(workshop::noteOnAnotherThread);
                }))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("'workshop.note-on-another-thread'", "[rollbackCheckTests.Workshop.notes]");
    }

    @Test
    void firstCommandMayReplaceTheState() {
        try (BeanContext proposer = BeanContext.recorded(List.of(Token.class), List.of());
                BeanContext other = BeanContext.replica(List.of(Token.class), List.of())) {
            assertThatIllegalStateException().isThrownBy(proposer.bean(Token.class)::refuse);
            Recording.Entry first = proposer.recording().entries().get(0);
            List<FieldSight> initial = FieldSight.of(other.replicatedBeans());
            IncompleteRollbacks findings = new IncompleteRollbacks();
            RollbackCheck check = new RollbackCheck(other.stateMachine(), other.replicatedBeans(), findings);
            check.useFormatLevel(first.formatLevel());

            assertThat(check.apply(first.command())).isEqualTo(first.result());

            assertThat(FieldSight.of(other.replicatedBeans())).isNotEqualTo(initial);
            findings.endTest();
        }
    }

    @Test
    void errorInADigestDoesNotFailTheEntry() {
        try (BeanContext proposer = BeanContext.recorded(List.of(Dial.class), List.of());
                BeanContext other = BeanContext.replica(List.of(Dial.class), List.of())) {
            keepPosition(proposer.bean(Dial.class));
            AopTestUtils.<Dial>getUltimateTargetObject(other.bean(Dial.class)).broken = true;
            IncompleteRollbacks findings = new IncompleteRollbacks();
            RollbackCheck check = new RollbackCheck(other.stateMachine(), other.replicatedBeans(), findings);

            assertThat(proposer.recording().entries()).hasSize(2).allSatisfy(entry -> {
                check.useFormatLevel(entry.formatLevel());
                assertThat(check.apply(entry.command())).isEqualTo(entry.result());
            });
            findings.endTest();
        }
    }

    /** The test expects the command's exception, so only the kit can fail it. */
    private static void losePosition(Dial dial) {
        dial.turn(15, false);
        assertThatIllegalStateException().isThrownBy(() -> dial.turn(20, true));
    }

    private static void keepPosition(Dial dial) {
        dial.turn(30, false);
        assertThatIllegalStateException().isThrownBy(() -> dial.turn(40, true));
        assertThat(dial.position()).isEqualTo(30);
    }

    @Disabled("The enclosing test runs this example")
    @ReplicatedBeanTest(beans = Dial.class)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    @DirtiesContext
    static class OneMember {

        @Test
        @Order(1)
        void loses(@Autowired Dial dial) {
            losePosition(dial);
        }

        @Test
        @Order(2)
        void keeps(@Autowired Dial dial) {
            keepPosition(dial);
        }
    }

    @Disabled("The enclosing test runs this example")
    @RaftClusterTest(classes = DialApplication.class)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    static class Cluster {

        @Test
        @Order(1)
        void loses(RaftCluster cluster) {
            losePosition(cluster.follower().bean(Dial.class));
        }

        @Test
        @Order(2)
        void keepsAfterAReplay(RaftCluster cluster) {
            RaftClusterNode follower = cluster.follower();
            cluster.kill(follower);
            cluster.restart(follower);
            follower.awaitReady();
            keepPosition(follower.bean(Dial.class));
        }
    }

    @Nested
    @ReplicatedBeanTest(beans = {Workshop.class, Dial.class})
    class CorrectPrograms {

        @Autowired
        Workshop workshop;

        @BeforeEach
        void open() {
            workshop.open();
        }

        @Test
        void exactRollback() {
            assertThatIllegalStateException().isThrownBy(workshop::note);
            assertThat(workshop.notes()).isEmpty();
        }

        @Test
        void commandThatIsNotAtomic() {
            assertThatIllegalStateException().isThrownBy(workshop::noteAndKeep);
            assertThat(workshop.notes()).containsExactly("kept");
        }

        @Test
        void changeBetweenTwoCommands() {
            AopTestUtils.<Workshop>getUltimateTargetObject(workshop).notes.add("prepared");
            assertThatIllegalStateException().isThrownBy(workshop::note);
            assertThat(workshop.notes()).containsExactly("prepared");
        }

        @Test
        void timerThatThrows(@Autowired TestTime time) {
            workshop.scheduleNote(null);
            time.advance(Duration.ofHours(2));
            time.awaitTimers();
            assertThat(workshop.notes()).isEmpty();
            assertThat(workshop.cancelNote(null)).as("the dead letter").isTrue();
        }

        @Test
        void bulkChangeThatFails() {
            assertThatIllegalStateException().isThrownBy(workshop::raise);
            assertThat(workshop.raiseProgress().state()).isEqualTo(BulkProgress.State.FAILED);
        }

        @Test
        void importInsideAnotherObjectThatFails() {
            workshop.load(new BulkImport.Batch<>("load", 0, List.of(), false));
            assertThatIllegalStateException()
                    .isThrownBy(() -> workshop.load(new BulkImport.Batch<>("load", 0, List.of("bad"), true)));
            assertThat(workshop.loadProgress().state()).isEqualTo(BulkProgress.State.FAILED);
        }

        @Test
        void stateWithoutADigest(@Autowired Dial dial) {
            dial.turn(Dial.WITHOUT_DIGEST, false);
            assertThatIllegalStateException().isThrownBy(() -> dial.turn(20, true));
            assertThat(dial.position()).isEqualTo(100);
            dial.turn(0, false);
        }
    }

    @EnableAutoConfiguration
    @Import(Dial.class)
    static class DialApplication {}

    /** Its snapshot loses the last digit of the position. */
    @Proxyable(ProxyType.TARGET_CLASS)
    static class Dial implements StreamedState {

        static final int WITHOUT_DIGEST = 101;

        private int position;
        volatile boolean broken;

        @ReplicatedCommand("dial.turn")
        public void turn(int target, boolean jam) {
            position = target;
            if (jam) {
                throw new IllegalStateException("jammed");
            }
        }

        @ReplicatedQuery
        public int position() {
            return position;
        }

        @Override
        public StateSnapshot snapshot() {
            int tens = position / 10;
            return out -> out.write(tens);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            position = in.read() * 10;
        }

        @Override
        public byte[] digest() {
            if (broken) {
                throw new AssertionError("no digest");
            }
            if (position == WITHOUT_DIGEST) {
                throw new UnsupportedOperationException("no digest");
            }
            return new byte[] {(byte) position};
        }
    }

    static class Token {

        @ReplicatedState
        UUID value = UUID.randomUUID();

        @ReplicatedCommand("token.refuse")
        public void refuse() {
            throw new IllegalStateException("refused");
        }
    }

    static final class Shelf {
        BulkImport load = new BulkImport();
    }

    @Deterministic(value = "the test needs a change on another thread", ignore = Deterministic.Kind.THREADS)
    static class Workshop {

        @ReplicatedState
        final List<String> notes = new ArrayList<>();

        @ReplicatedState
        private final NavigableMap<String, Integer> prices = new TreeMap<>(Map.of("nail", 1));

        @ReplicatedState
        private BulkChange<String> raise = new BulkChange<>();

        @ReplicatedState
        private final Map<String, Shelf> shelves = new HashMap<>();

        @ReplicatedCommand("workshop.open")
        public void open() {
            notes.clear();
            raise = new BulkChange<>();
            raise.start("raise");
            shelves.put("top", new Shelf());
        }

        @ReplicatedCommand("workshop.note")
        public void note() {
            notes.add("undone");
            throw new IllegalStateException("refused");
        }

        @ReplicatedCommand(value = "workshop.note-and-keep", atomic = false)
        public void noteAndKeep() {
            notes.add("kept");
            throw new IllegalStateException("refused");
        }

        @ReplicatedCommand("workshop.note-on-another-thread")
        public void noteOnAnotherThread() throws InterruptedException {
            Thread helper = new Thread(() -> notes.add("unseen"));
            helper.start();
            helper.join();
            throw new IllegalStateException("refused");
        }

        @ReplicatedCommand("workshop.schedule-note")
        public void scheduleNote(@Nullable CommandContext context) {
            requireNonNull(context).schedule("workshop.late-note", "key", Duration.ofHours(1));
        }

        @ReplicatedCommand("workshop.cancel-note")
        public boolean cancelNote(@Nullable CommandContext context) {
            return requireNonNull(context).cancel("workshop.late-note", "key");
        }

        @ReplicatedTimer("workshop.late-note")
        void lateNote(String key) {
            notes.add(key);
            throw new IllegalStateException("refused");
        }

        @ReplicatedCommand("workshop.raise")
        public boolean raise() {
            return raise.replaceAll(prices, (name, price) -> {
                throw new IllegalStateException("refused");
            });
        }

        @ReplicatedCommand("workshop.load")
        public BulkProgress load(BulkImport.Batch<String> batch) {
            return topLoad().accept(batch, item -> {
                notes.add(item);
                throw new IllegalStateException("refused");
            });
        }

        @ReplicatedQuery
        public List<String> notes() {
            return List.copyOf(notes);
        }

        @ReplicatedQuery
        public BulkProgress raiseProgress() {
            return raise.progress();
        }

        @ReplicatedQuery
        public BulkProgress loadProgress() {
            return topLoad().progress();
        }

        private BulkImport topLoad() {
            return requireNonNull(shelves.get("top")).load;
        }
    }
}
