package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LibraryBean;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.CommittedCommand;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.admission.ApplicationBuild;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.upgrade.PeerNames;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import tools.jackson.databind.json.JsonMapper;

@NullMarked
class LibraryBeanTests {

    private final ApplicationContextRunner runner = context(Script.class).withBean("latch", Latch.class);

    @LibraryBean
    static class Latch {
        @ReplicatedState
        private boolean locked;

        @ReplicatedCommand("latch.lock")
        public void lock() {
            locked = true;
        }

        @ReplicatedCommand("latch.unlock")
        public void unlock() {
            locked = false;
        }

        @ReplicatedQuery
        public boolean isLocked() {
            return locked;
        }
    }

    static class Versioned extends Script {
        @ReplicatedTimer(value = "ring", version = 2)
        void ring(String key, CommandContext context) {
            add(key, context);
        }
    }

    @Test
    void firstUseNeedsAndAdmitsAllCommands() {
        runner.run(context -> {
            Latch latch = context.getBean(Latch.class);
            SingleMemberNode node = withPeer(context);
            assertThatThrownBy(latch::lock).isInstanceOf(UnsupportedCommandException.class);
            peerHas(node, "latch.lock");
            assertThatThrownBy(latch::lock).isInstanceOf(UnsupportedCommandException.class);
            peerHas(node, "latch.lock", "latch.unlock");
            latch.lock();

            // As after a restart while the peer is down.
            node.announcedBy("n2", CommandAdmission.BUILD, null);
            latch.unlock();
            assertThat(latch.isLocked()).isFalse();
        });
    }

    @Test
    void newTimerVersionWaitsForAnOlderMemberButNotForAnUnknownOne() {
        context(Versioned.class).run(context -> {
            SingleMemberNode node = withPeer(context);
            peerHas(node, "script.plain", "ring");
            Script.run(context, command -> command.schedule("ring", "a", Duration.ZERO));
            Script.eventually(() -> assertThat(
                            context.getBean(PendingTimers.class).task("ring").overdueMillis())
                    .isGreaterThan(100));
            assertThat(node.entries()).hasSize(1);

            node.announcedBy("n2", CommandAdmission.BUILD, null);
            Script.eventually(
                    () -> assertThat(context.getBean(Script.class).fired()).containsExactly("a"));
        });
    }

    @Test
    void applicationCommandsCannotCallIt() {
        runner.run(context -> {
            Latch latch = context.getBean(Latch.class);
            assertThatThrownBy(() -> Script.run(context, command -> latch.lock()))
                    .hasMessageContaining("@LibraryBean");
            assertThatThrownBy(() -> Script.run(context, command -> latch.isLocked()))
                    .hasMessageContaining("@LibraryBean");
            assertThat(latch.isLocked()).isFalse();
        });
    }

    @Test
    void oneDeclarationRetiresItsStateAndItsRecordedEntries(@TempDir Path record) {
        List<CommittedCommand> log = new ArrayList<>();
        List<byte[]> snapshot = new ArrayList<>();
        Supplier<HistorySettings> history = () -> new HistorySettings(record, 0, Set.of(), Duration.ZERO);
        runner.withBean(HistorySettings.class, history).run(context -> {
            context.getBean(HistoryGuard.class).start();
            context.getBean(Latch.class).lock();
            context.getBean(Script.class).add("kept", null);
            log.addAll(context.getBean(SingleMemberNode.class).committed());
            snapshot.add(context.getBean(SingleMemberNode.class).writeSnapshot());
        });
        context(Script.class)
                .run(context -> assertThatThrownBy(
                                () -> context.getBean(SingleMemberNode.class).restore(snapshot.get(0)))
                        .hasMessageContaining("new RetiredBean(\"latch\")"));

        context(Script.class)
                .withBean(HistorySettings.class, history)
                .withBean(RetiredBean.class, () -> new RetiredBean("latch", "latch."))
                .run(context -> {
                    context.getBean(HistoryGuard.class).start();
                    SingleMemberNode node = context.getBean(SingleMemberNode.class);
                    log.forEach(entry -> node.arrives(entry).join());
                    assertThat(context.getBean(Script.class).fired()).containsExactly("kept");
                    node.restore(snapshot.get(0));
                    assertThat(context.getBean(Script.class).fired()).containsExactly("kept");
                });
    }

    @Test
    void beanThatIsAddedAgainAfterItsRetirementWaitsForEveryMember() {
        List<byte[]> snapshots = new ArrayList<>();
        runner.run(context -> {
            context.getBean(Latch.class).lock();
            snapshots.add(context.getBean(SingleMemberNode.class).writeSnapshot());
        });
        context(Script.class)
                .withBean(RetiredBean.class, () -> new RetiredBean("latch", "latch."))
                .run(context -> {
                    SingleMemberNode node = context.getBean(SingleMemberNode.class);
                    node.restore(snapshots.get(0));
                    snapshots.add(node.writeSnapshot());
                });
        runner.run(context -> {
            Latch latch = context.getBean(Latch.class);
            SingleMemberNode node = withPeer(context);
            node.restore(snapshots.get(1));
            assertThatThrownBy(latch::lock).isInstanceOf(UnsupportedCommandException.class);
            peerHas(node, "script.plain");
            assertThatThrownBy(latch::lock).isInstanceOf(UnsupportedCommandException.class);
            peerHas(node, "latch.lock", "latch.unlock");
            latch.lock();
        });
    }

    @Test
    void remoteClientsAndTheAtomicPropertyDoNotReachIt() {
        context()
                .withBean("latch", Latch.class)
                .withPropertyValues("raftify.proposal.atomic=true")
                .run(context -> {
                    JsonCaller remote = new JsonCaller(context, new JsonMapper());
                    assertThatThrownBy(() -> remote.command("latch.lock", "", ""))
                            .hasMessageContaining("no command");
                    assertThatThrownBy(() -> remote.query("latch.isLocked", "")).hasMessageContaining("no query");

                    context.getBean(SingleMemberNode.class).setFormatLevel(4);
                    context.getBean(Latch.class).lock();
                    assertThat(ReplicationTestSupport.commands(context.getBean(SingleMemberNode.class)))
                            .map(CommandEnvelope::getAtomic)
                            .containsExactly(false);
                });
    }

    @LibraryBean
    static class Large implements StreamedState {
        final AtomicInteger captures = new AtomicInteger();
        int value;

        @ReplicatedCommand(value = "large.fail", atomic = true)
        public void fail() {
            value++;
            throw new IllegalStateException("failed");
        }

        @Override
        public StateSnapshot snapshot() {
            captures.incrementAndGet();
            int captured = value;
            return out -> out.write(captured);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = in.read();
        }
    }

    @Test
    void onlyItsOwnAtomicCommandsCopyIt() {
        Large large = new Large();
        runner.withBean(Large.class, () -> large).run(context -> {
            large.captures.set(0);
            context.getBean(Script.class).atomic(null);
            assertThat(large.captures).hasValue(0);

            assertThatThrownBy(context.getBean(Large.class)::fail).hasMessage("failed");
            assertThat(large.value).isZero();
        });
    }

    @Test
    void presentBeanCannotBeRetired() {
        for (RetiredBean retired : List.of(new RetiredBean("latch"), new RetiredBean("other", "script."))) {
            runner.withBean(RetiredBean.class, () -> retired)
                    .run(context -> assertThat(context).getFailure().hasMessageContaining("still in the application"));
        }
    }

    private static SingleMemberNode withPeer(ApplicationContext context) {
        SingleMemberNode node = context.getBean(SingleMemberNode.class);
        node.seenAs(TestStatus.with(true, List.of(TestStatus.peer("n2", true))));
        return node;
    }

    private static void peerHas(SingleMemberNode node, String... commands) {
        SortedMap<String, String> names = new TreeMap<>();
        Stream.of(commands).forEach(command -> names.put(ApplicationBuild.name(command, 1, CborCommandCodec.ID), ""));
        node.announcedBy("n2", CommandAdmission.BUILD, PeerNames.toBytes(names));
    }
}
