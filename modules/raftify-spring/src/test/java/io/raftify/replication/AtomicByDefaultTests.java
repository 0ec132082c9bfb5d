package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.LibraryBean;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.internal.KeptChangesPart;
import io.raftify.replication.atomic.RollbackRules;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.testnode.SingleMemberNode;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.AliasFor;

/** Which entries are atomic at which format level. */
@NullMarked
class AtomicByDefaultTests {

    private static final int NEVER = Integer.MAX_VALUE;

    static class Counter {
        @ReplicatedState
        private int count;

        public void fail() {
            count++;
            throw new IllegalStateException("declined");
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }
    }

    static class Silent extends Counter {
        @Override
        @ReplicatedCommand("fail")
        public void fail() {
            super.fail();
        }
    }

    static class Stating extends Counter {
        @Override
        @ReplicatedCommand(value = "fail", atomic = true)
        public void fail() {
            super.fail();
        }
    }

    static class Keeping extends Counter {
        @Override
        @ReplicatedCommand(value = "fail", atomic = false)
        public void fail() {
            super.fail();
        }
    }

    static class Inheriting extends Stating {
        @Override
        public void fail() {
            super.fail();
        }
    }

    static class Overriding extends Stating {
        @Override
        @ReplicatedCommand("fail")
        public void fail() {
            super.fail();
        }
    }

    interface StatingInterface {
        @ReplicatedCommand(value = "fail", atomic = true)
        void fail();
    }

    static class Implementing extends Counter implements StatingInterface {}

    static class NamedLikeTheAttribute extends Counter {
        @Override
        @ReplicatedCommand("atomic")
        public void fail() {
            super.fail();
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ReplicatedCommand(value = "fail", atomic = true)
    @interface StatingCommand {}

    @Retention(RetentionPolicy.RUNTIME)
    @StatingCommand
    @interface IndirectCommand {}

    @Retention(RetentionPolicy.RUNTIME)
    @ReplicatedCommand("")
    @interface SilentCommand {
        @AliasFor(annotation = ReplicatedCommand.class)
        String value();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ReplicatedCommand("fail")
    @interface AliasingCommand {
        @AliasFor(annotation = ReplicatedCommand.class, attribute = "atomic")
        boolean undone() default true;
    }

    static class ComposedStating extends Counter {
        @Override
        @IndirectCommand
        public void fail() {
            super.fail();
        }
    }

    static class ComposedSilent extends Counter {
        @Override
        @SilentCommand("fail")
        public void fail() {
            super.fail();
        }
    }

    static class AliasDefault extends Counter {
        @Override
        @AliasingCommand
        public void fail() {
            super.fail();
        }
    }

    static class AliasFalse extends Counter {
        @Override
        @AliasingCommand(undone = false)
        public void fail() {
            super.fail();
        }
    }

    @LibraryBean
    static class Library extends Silent {}

    static class Timers extends Silent {
        @ReplicatedTimer("silent")
        public void silent(String key) {}

        @ReplicatedTimer(value = "stating", atomic = true)
        public void stating(String key) {}

        @ReplicatedTimer(value = "keeping", atomic = false)
        public void keeping(String key) {}
    }

    static Stream<Arguments> declarations() {
        return Stream.of(
                Arguments.of(Silent.class, 5),
                Arguments.of(Stating.class, 4),
                Arguments.of(Keeping.class, NEVER),
                Arguments.of(Inheriting.class, 4),
                Arguments.of(Overriding.class, 5),
                Arguments.of(Implementing.class, 4),
                Arguments.of(NamedLikeTheAttribute.class, 5),
                Arguments.of(ComposedStating.class, 4),
                Arguments.of(ComposedSilent.class, 5),
                Arguments.of(AliasDefault.class, 4),
                Arguments.of(AliasFalse.class, NEVER),
                Arguments.of(Library.class, 5));
    }

    @ParameterizedTest
    @MethodSource("declarations")
    void entryIsFlaggedBelowLevel5OnlyIfTheClassFileSaysSo(Class<? extends Counter> bean, int atomicFrom) {
        context(bean).run(context -> {
            for (int level : List.of(4, 5)) {
                Counter counter = context.getBean(bean);
                int before = counter.count();

                CommandEnvelope entry = failAt(level, context);

                boolean atomic = level >= atomicFrom;
                assertThat(entry.getAtomic()).as("level %d", level).isEqualTo(atomic);
                assertThat(entry.hasRollbackScope()).isEqualTo(atomic && level == 4);
                assertThat(counter.count()).isEqualTo(atomic ? before : before + 1);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"silent, false, true", "stating, true, true", "keeping, false, false"})
    void timerFollowsTheSameRules(String name, boolean belowLevel5, boolean atLevel5) {
        context(Timers.class).run(context -> {
            BeanCatalog catalog = context.getBean(ReplicatedBeans.class).parts().catalog;
            ReplicatedMethod timer =
                    Objects.requireNonNull(catalog.command(name)).method();

            assertThat(catalog.isAlwaysAtomic(timer)).isEqualTo(belowLevel5);
            assertThat(timer.atomic()).isEqualTo(atLevel5);
        });
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "5, 0"})
    void entryFromBelowLevel5FollowsTheLevelAtWhichItIsApplied(int level, int count) {
        context(Silent.class).run(proposer -> {
            byte[] entry = failAt(4, proposer).toByteArray();

            context(Silent.class).run(other -> {
                SingleMemberNode node = other.getBean(SingleMemberNode.class);
                node.setFormatLevel(level);
                node.arrives(entry).join();

                assertThat(other.getBean(Counter.class).count()).isEqualTo(count);
            });
        });
    }

    @ParameterizedTest
    @MethodSource("declarations")
    void leaderImposesItsOwnDeclaration(Class<? extends Counter> bean, int atomicFrom) {
        context(bean).run(leader -> {
            RollbackRules rules = leader.getBean(ReplicatedBeans.class).parts().rollbackRules;
            CommandEnvelope own = failAt(4, leader);
            assertThat(rules.impose(own, 4)).isNull();

            CommandEnvelope keeping =
                    own.toBuilder().clearAtomic().clearAtomicFromLevel5().build();
            for (CommandEnvelope proposed : List.of(
                    keeping,
                    keeping.toBuilder().setAtomic(true).build(),
                    keeping.toBuilder().setAtomicFromLevel5(true).build())) {
                CommandEnvelope early = Objects.requireNonNullElse(rules.impose(proposed, 4), proposed);
                CommandEnvelope late = Objects.requireNonNullElse(rules.impose(proposed, 5), proposed);

                assertThat(early.getAtomic()).isEqualTo(atomicFrom == 4);
                assertThat(RollbackRules.isAtomic(early, 5)).isEqualTo(atomicFrom != NEVER);
                assertThat(late.getAtomic()).isEqualTo(atomicFrom != NEVER);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("declarations")
    void onlyACommandThatStatesNothingIsListedForTheUpgrade(Class<? extends Counter> bean, int atomicFrom) {
        context(bean).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);

            assertThat(KeptChangesPart.read(node.announced(node.status().nodeId(), KeptChangesPart.NAME)))
                    .hasSize(atomicFrom == 5 ? 1 : 0);
        });
    }

    @Test
    void longListOfKeptChangesEndsWithACount() {
        List<String> commands = IntStream.range(0, 1_500)
                .mapToObj(number -> "%100d".formatted(number))
                .toList();

        List<String> read = KeptChangesPart.read(KeptChangesPart.write(commands));

        assertThat(read.subList(0, 1_000)).isEqualTo(commands.subList(0, 1_000));
        assertThat(read).hasSize(1_001).last().asString().startsWith("500 more");
    }

    private static CommandEnvelope failAt(int level, ApplicationContext context) {
        SingleMemberNode node = context.getBean(SingleMemberNode.class);
        node.setFormatLevel(level);
        assertThatThrownBy(context.getBean(Counter.class)::fail).hasMessage("declined");
        List<CommandEnvelope> entries = commands(node);
        return entries.get(entries.size() - 1);
    }
}
