package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.TestStatus.peer;
import static io.raftify.replication.TestStatus.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.NodeStatus;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.admission.ApplicationBuild;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.upgrade.AppliedCommands;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import io.raftify.replication.upgrade.PeerNames;
import io.raftify.testnode.SingleMemberNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Which commands a member lets into the log, by what it knows of two others. */
public class HoldBackTests {

    private final ApplicationContextRunner runner = context(Counter.class);

    @Test
    void aCommandIsAcceptedOnceTheLastMemberHasIt() {
        runner.run(context -> {
            Counter counter = context.getBean(Counter.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.seenAs(withPeers(true, true, true));
            node.announcedBy("n2", CommandAdmission.BUILD, build(1, "counter.add"));
            node.announcedBy("n3", CommandAdmission.BUILD, build(2, "counter.add"));

            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(counter::add)
                    .withMessageContaining("command 'counter.add' version 2")
                    .withMessageContaining("the build of the application on n2 does not have it");
            assertThat(commands(node)).isEmpty();

            node.announcedBy("n2", CommandAdmission.BUILD, build(2, "counter.add"));
            assertThat(counter.add()).isEqualTo(1);

            node.announcedBy("n2", CommandAdmission.BUILD, build(1, "counter.add"));
            assertThat(counter.add())
                    .as("it is in the log now: n2 is parked, and holding it back would not help")
                    .isEqualTo(2);
        });
    }

    @Test
    void aMemberThatWasNotHeardOfHoldsBackWhatWasNeverAppliedAndIsNamed() {
        context(Counter.class, Second.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.announcedBy("n2", CommandAdmission.BUILD, build(2, "counter.add", "second.add"));
            node.announcedBy("n3", CommandAdmission.BUILD, build(2, "counter.add"));
            node.seenAs(withPeers(true, true, true));
            assertThat(context.getBean(Counter.class).add()).isEqualTo(1);

            node.announcedBy("n3", CommandAdmission.BUILD, null);
            node.seenAs(withPeers(true, true, false));
            assertThat(context.getBean(Counter.class).add())
                    .as("applied before, so n3 has it or is parked")
                    .isEqualTo(2);
            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(() -> context.getBean(Second.class).add())
                    .withMessageContaining("n3 has not been heard of since this member started. Start n3.")
                    .satisfies(refused -> assertThat(refused.lacking()).isEmpty())
                    .satisfies(refused -> assertThat(refused.unheard()).containsExactly("n3"));

            node.seenAs(withPeers(false, true, false));
            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(() -> context.getBean(Second.class).add())
                    .withMessageContaining("does not know yet what was applied before");

            node.announcedBy("n3", CommandAdmission.BUILD, build(2, "counter.add", "second.add"));
            assertThat(context.getBean(Second.class).add()).isEqualTo(1);
        });
    }

    @Test
    void aMemberWhoseAnnouncementCannotBeReadLacksEverything() {
        runner.run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.seenAs(withPeers(true, true, false));
            node.announcedBy("n2", CommandAdmission.BUILD, new byte[] {1, 2, 3});

            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(() -> context.getBean(Counter.class).add())
                    .satisfies(refused -> assertThat(refused.lacking()).containsExactly("n2"))
                    .satisfies(refused -> assertThat(refused.unheard()).containsExactly("n3"));
        });
    }

    @Test
    void whatWasAppliedStandsInSnapshots() throws Exception {
        runner.run(context -> {
            AppliedCommands applied = context.getBean(ReplicatedBeans.class).parts().appliedCommands;
            context.getBean(Counter.class).add();
            byte[] written = write(applied);
            AppliedCommands other = new AppliedCommands(any -> true);
            Applied add = applied(context, Counter.class, "counter.add", 2);
            assertThat(other.contains(add)).isFalse();

            other.read(new DataInputStream(new ByteArrayInputStream(written))).run();

            assertThat(other.contains(add)).isTrue();
            assertThat(other.contains(applied(context, Counter.class, "counter.add", 1)))
                    .isFalse();
            assertThat(write(other)).isEqualTo(written);
        });
    }

    @Test
    void aBuildWithoutACommandDoesNotRestoreWhatTheCommandDidUnlessItWasRetired() {
        runner.run(context -> {
            context.getBean(Counter.class).add();
            byte[] written = write(context.getBean(ReplicatedBeans.class).parts().appliedCommands);

            context(Former.class)
                    .run(former -> assertThatExceptionOfType(UnsupportedEntryException.class)
                            .isThrownBy(() -> read(former.getBean(ReplicatedBeans.class), written))
                            .withMessageContaining("command 'counter.add' version 2 did to the bean '")
                            .withMessageContaining("first at entry 1")
                            .withMessageContaining("deploy here a version that does"));
            context(Second.class)
                    .run(without -> assertThatExceptionOfType(UnsupportedEntryException.class)
                            .isThrownBy(() -> read(without.getBean(ReplicatedBeans.class), written))
                            .withMessageContaining("new RetiredCommand(\"counter.add\")"));
            context(Second.class, Retired.class)
                    .run(later -> assertThat(read(later.getBean(ReplicatedBeans.class), written))
                            .isNotNull());
        });
    }

    @Test
    void theFormerBuildRestoresASnapshotOfTheNewOneUntilANewCommandWasApplied() {
        context(Counter.class, Second.class).run(upgraded -> {
            SingleMemberNode node = upgraded.getBean(SingleMemberNode.class);
            upgraded.getBean(Counter.class).add();
            byte[] before = node.writeSnapshot();
            upgraded.getBean(Second.class).add();
            byte[] after = node.writeSnapshot();

            runner.run(former -> {
                former.getBean(SingleMemberNode.class).restore(before);
                assertThat(former.getBean(Counter.class).lastKnown()).isEqualTo(1);

                assertThatExceptionOfType(UnsupportedEntryException.class)
                        .isThrownBy(() -> former.getBean(SingleMemberNode.class).restore(after))
                        .withMessageContaining("command 'second.add' version 1");
                assertThat(former.getBean(Counter.class).lastKnown())
                        .as("what it has is whole, only behind")
                        .isEqualTo(1);
            });
            runner.run(former -> {
                assertThatExceptionOfType(UnsupportedEntryException.class)
                        .isThrownBy(() -> former.getBean(SingleMemberNode.class).restore(after));
                assertThatExceptionOfType(ReadUnavailableException.class)
                        .as("it has nothing at all")
                        .isThrownBy(() -> former.getBean(Counter.class).lastKnown())
                        .withMessageContaining("second.add");
            });
        });
    }

    @Test
    void aCommandThatWasCalledWithinAnotherIsNotAppliedUntilItHasAnEntryOfItsOwn() {
        context(Second.class, Outer.class).run(context -> {
            context.getBean(Outer.class).addToSecond();

            AppliedCommands applied = context.getBean(ReplicatedBeans.class).parts().appliedCommands;
            assertThat(applied.contains(applied(context, Outer.class, "outer.add", 1)))
                    .isTrue();
            assertThat(applied.contains(applied(context, Second.class, "second.add", 1)))
                    .isFalse();

            context.getBean(Second.class).add();
            assertThat(applied.contains(applied(context, Second.class, "second.add", 1)))
                    .isTrue();
        });
    }

    @Test
    void aRetiredCommandThatIsStillThereIsRefusedAtTheStart() {
        context(Counter.class, Retired.class)
                .run(context -> assertThat(context)
                        .hasFailed()
                        .getFailure()
                        .isInstanceOf(ReplicatedBeanException.class)
                        .hasMessageContaining("'retired'")
                        .hasMessageContaining("'counter.add', which is still there"));
    }

    private static byte[] write(AppliedCommands applied) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            applied.write(new DataOutputStream(out));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return out.toByteArray();
    }

    private static Runnable read(ReplicatedBeans beans, byte[] written) throws IOException {
        return beans.parts().appliedCommands.read(new DataInputStream(new ByteArrayInputStream(written)));
    }

    private static Applied applied(ApplicationContext context, Class<?> bean, String command, int version) {
        return new Applied(command, version, CborCommandCodec.ID, context.getBeanNamesForType(bean)[0]);
    }

    /** What a build announces that has these commands, each from version 1 on. */
    private static byte[] build(int version, String... names) {
        SortedMap<String, String> commands = new TreeMap<>();
        for (String name : names) {
            for (int each = 1; each <= (name.startsWith("second") ? 1 : version); each++) {
                commands.put(ApplicationBuild.name(name, each, CborCommandCodec.ID), "");
            }
        }
        return PeerNames.toBytes(commands);
    }

    private static UnaryOperator<NodeStatus> withPeers(boolean caughtUp, boolean n2Heard, boolean n3Heard) {
        return with(caughtUp, List.of(peer("n2", n2Heard), peer("n3", n3Heard)));
    }

    static class Counter {

        @ReplicatedState
        private int count;

        @ReplicatedCommand(value = "counter.add", version = 2)
        public int add() {
            return ++count;
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public int lastKnown() {
            return count;
        }
    }

    static class Former {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.add")
        public int add() {
            return ++count;
        }
    }

    static class Second {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("second.add")
        public int add() {
            return ++count;
        }
    }

    static class Outer {

        @ReplicatedState
        private int count;

        private final Second second;

        Outer(Second second) {
            this.second = second;
        }

        @ReplicatedCommand("outer.add")
        public int addToSecond() {
            return ++count + second.add();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Retired {

        @Bean
        RetiredCommand retired() {
            return new RetiredCommand("counter.add");
        }
    }
}
