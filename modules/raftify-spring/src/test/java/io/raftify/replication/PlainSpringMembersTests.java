package io.raftify.replication;

import static io.raftify.replication.Script.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.ClusterChange;
import io.raftify.node.CommittedCommand;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.support.Proxies;
import io.raftify.seam.InternalNode;
import io.raftify.seam.Referee;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Real members in plain Spring, where the application creates the state machine and starts the {@link HistoryGuard}. */
@NullMarked
class PlainSpringMembersTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<AnnotationConfigApplicationContext> contexts = new ArrayList<>();
    private final Map<String, PeerAddress> addresses = new TreeMap<>();
    private final Path directory;

    PlainSpringMembersTests(@TempDir Path directory) {
        this.directory = directory;
        FreePorts.find(3)
                .forEach(port -> addresses.put("n" + (addresses.size() + 1), new PeerAddress("127.0.0.1", port)));
    }

    static class Counter {

        @ReplicatedState
        int count;

        @ReplicatedCommand("counter.add")
        public int add() {
            return ++count;
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public int count() {
            return count;
        }
    }

    static class Sender {
        @LeaderEffect("send")
        void send(String key) {}
    }

    /** An application's own state machine, which inherits every default. */
    private static final class Echo implements StateMachine {

        @Override
        public byte[] apply(CommittedCommand command) {
            return command.bytes();
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {}
    }

    @AfterEach
    void closeMembers() {
        contexts.forEach(AnnotationConfigApplicationContext::close);
    }

    @Test
    void beansWithPeersDoNotStartWithoutTheGuard() {
        RaftNode node = node(create(settings("n1", "n1", "n2"), ReplicatedStateMachine::new, Counter.class));

        assertThatIllegalStateException().isThrownBy(node::start).withMessageContainingAll("n1", "HistoryGuard");
    }

    @Test
    void beansDoNotJoinAClusterWithoutTheGuard() {
        RaftNode node = node(create(settings("n2", "n1", "n2").join(true), ReplicatedStateMachine::new, Counter.class));

        assertThatIllegalStateException().isThrownBy(node::start).withMessageContaining("HistoryGuard");
    }

    @Tag("extended")
    @Test
    void loneMemberServesWithoutTheGuardAndRefusesAPeer() {
        var lone = create(settings("n1", "n1"), ReplicatedStateMachine::new, Counter.class);
        node(lone).start();
        assertThat(lone.getBean(Counter.class).add()).isEqualTo(1);
        startGuarded(create(settings("n2", "n1", "n2").join(true), ReplicatedStateMachine::new, Counter.class));

        assertThatThrownBy(() -> addSecondMember(lone)).hasMessageContaining("HistoryGuard");

        assertThat(node(lone).status().peers()).isEmpty();
        assertThat(lone.getBean(Counter.class).add()).isEqualTo(2);
    }

    @Tag("extended")
    @Test
    void loneMemberWithTheGuardAcceptsAPeer() {
        var lone = startGuarded(create(settings("n1", "n1"), ReplicatedStateMachine::new, Counter.class));
        assertThat(lone.getBean(Counter.class).add()).isEqualTo(1);
        var second =
                startGuarded(create(settings("n2", "n1", "n2").join(true), ReplicatedStateMachine::new, Counter.class));

        addSecondMember(lone);

        assertThat(second.getBean(Counter.class).add()).isEqualTo(2);
    }

    @Tag("extended")
    @Test
    void wrappedMembersServeAndRepairADivergedOne() {
        List<AnnotationConfigApplicationContext> members = Stream.of("n1", "n2", "n3")
                .map(id -> create(
                        settings(id, "n1", "n2", "n3"),
                        beans -> new ForwardingStateMachine(new ReplicatedStateMachine(beans)),
                        Counter.class))
                .toList();
        members.forEach(PlainSpringMembersTests::startGuarded);
        eventually(() -> assertThat(members)
                .allSatisfy(
                        member -> assertThat(node(member).status().caughtUp()).isTrue()));
        eventually(() -> assertThat(List.of("n2", "n3"))
                .allMatch(peer -> node(members.get(0)).announced(peer, CommandAdmission.BUILD) != null));
        assertThat(members.get(0).getBeanNamesForType(StateMachine.class)).isEmpty();
        assertThat(members.get(0).getBean(Counter.class).add()).isEqualTo(1);
        eventually(() -> assertThat(members).allSatisfy(member -> {
            assertThat(member.getBean(Counter.class).count()).isEqualTo(1);
            assertThat(node(member).warnings()).doesNotContainKey("statesDiffer");
        }));
        var leader = members.stream()
                .filter(member -> node(member).status().leading())
                .findFirst()
                .orElseThrow();
        var odd = members.stream()
                .filter(member -> !member.equals(leader))
                .findFirst()
                .orElseThrow();

        ((Counter) Proxies.target(odd.getBean(Counter.class))).count = 100;
        assertThat(leader.getBean(Counter.class).add()).isEqualTo(2);

        eventually(() -> {
            assertThat(node(odd).warnings().get("statesDiffer")).contains("replaced its state by a copy");
            assertThat(odd.getBean(Counter.class).count()).isEqualTo(2);
        });
    }

    @Test
    void reportOfAGuardedMemberIsAcceptedAndThatOfAnUnguardedOneIsRefused() {
        var guarded = startGuarded(create(settings("n1", "n1"), ReplicatedStateMachine::new, Counter.class));
        var unguarded = create(settings("n2", "n2"), ReplicatedStateMachine::new, Counter.class);
        Referee referee = Referee.of(node(guarded).stateMachine());

        assertThat(referee.refusalOf(referee.report())).isNull();
        assertThat(referee.refusalOf(Referee.of(node(unguarded).stateMachine()).report()))
                .contains("HistoryGuard.start()");
    }

    @Test
    void wrapperThatInheritsDefaultsFailsTheContext() {
        Function<ReplicatedBeans, StateMachine> partial = beans -> {
            var unused = new ReplicatedStateMachine(beans);
            return new Echo();
        };

        assertThatIllegalStateException()
                .isThrownBy(() -> create(settings("n1", "n1"), partial, Counter.class))
                .withMessageContainingAll(Echo.class.getName(), "does not override", "agreement", "standby");
    }

    @Test
    void wrapperWithAnotherStandbyFailsTheContext() {
        Function<ReplicatedBeans, StateMachine> wrapper =
                beans -> new ForwardingStateMachine(new ReplicatedStateMachine(beans)) {
                    @Override
                    public Standby standby() {
                        return Standby.NONE;
                    }
                };

        assertThatIllegalStateException()
                .isThrownBy(() -> create(settings("n1", "n1"), wrapper, Counter.class))
                .withMessageContaining("standby() does not return");
    }

    @Test
    void secondStateMachineForTheSameBeansIsRefused() {
        ReplicatedBeans beans = create(settings("n1", "n1"), ReplicatedStateMachine::new, Counter.class)
                .getBean(ReplicatedBeans.class);

        assertThatIllegalStateException()
                .isThrownBy(() -> new ReplicatedStateMachine(beans))
                .withMessageContaining("already have a ReplicatedStateMachine");
    }

    @Tag("extended")
    @Test
    void ownStateMachineServesWithPeersAndWithoutTheGuard() {
        // One member has only an effect, and the other a state machine for beans that it does not have.
        RaftNode first = node(create(settings("n1", "n1", "n2"), beans -> new Echo(), Sender.class));
        RaftNode second = node(create(settings("n2", "n1", "n2"), beans -> {
            var unused = new ReplicatedStateMachine(beans);
            return new Echo();
        }));

        first.start();
        second.start();

        assertThat(second.propose("a".getBytes(UTF_8), TIMEOUT).join())
                .asString(UTF_8)
                .isEqualTo("a");
    }

    private RaftNodeSettings.Builder settings(String id, String... members) {
        RaftNodeSettings.Builder settings =
                RaftNodeSettings.builder().nodeId(id).dataDir(directory.resolve(id));
        Stream.of(members).forEach(member -> settings.peer(member, addresses.get(member)));
        return settings;
    }

    /** Refreshes a context whose member has not started. Its state machine is no bean. */
    private AnnotationConfigApplicationContext create(
            RaftNodeSettings.Builder builder, Function<ReplicatedBeans, StateMachine> stateMachine, Class<?>... beans) {
        RaftNodeSettings settings = builder.build();
        var context = new AnnotationConfigApplicationContext();
        contexts.add(context);
        context.register(ReplicationConfiguration.class);
        Stream.of(beans).forEach(context::register);
        context.registerBean(
                ReplicationSettings.class, () -> new ReplicationSettings(settings.nodeId(), TIMEOUT, TIMEOUT));
        context.registerBean(
                RaftNode.class,
                () -> RaftNode.create(settings, stateMachine.apply(context.getBean(ReplicatedBeans.class))));
        context.refresh();
        return context;
    }

    private static AnnotationConfigApplicationContext startGuarded(AnnotationConfigApplicationContext context) {
        context.getBean(HistoryGuard.class).start();
        node(context).start();
        return context;
    }

    private void addSecondMember(AnnotationConfigApplicationContext leader) {
        node(leader)
                .change(ClusterChange.add("n2", addresses.get("n2")), TIMEOUT)
                .join();
    }

    private static InternalNode node(AnnotationConfigApplicationContext context) {
        return context.getBean(InternalNode.class);
    }
}
