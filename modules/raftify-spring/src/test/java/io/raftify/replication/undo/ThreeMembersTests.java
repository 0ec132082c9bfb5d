package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.undo.GeneratedCommand.Fate;
import io.raftify.testing.TestRounds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Generated commands run on three state machines. One proposes them, one restores snapshots, and one answers queries. All must agree
 * with each other and with plain Java.
 */
@Tag("extended")
@ExtendWith(WithConverters.class)
@NullMarked
class ThreeMembersTests {

    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String trace) {
            super(trace);
        }
    }

    static class ReplicatedWorld extends World {

        private final ObjectProvider<ReplicatedWorld> self;

        ReplicatedWorld(ObjectProvider<ReplicatedWorld> self) {
            this.self = self;
        }

        @ReplicatedCommand(value = "run", atomic = true)
        public String run(GeneratedCommand command) {
            String trace = traceOf(command);
            if (command.fate() == Fate.ROLLED_BACK) {
                throw new Refused(String.valueOf(trace.hashCode()));
            }
            return trace;
        }

        /** The command fails unless the inner one has changed nothing. */
        @ReplicatedCommand("catchRefusal")
        public String catchRefusal(GeneratedCommand command) {
            try {
                return self.getObject().run(command);
            } catch (Refused refused) {
                return refused.getMessage();
            }
        }

        @ReplicatedCommand(value = "runUntracked", atomic = false)
        public String runUntracked(GeneratedCommand command) {
            return traceOf(command);
        }

        @ReplicatedQuery
        public long ask() {
            return query();
        }

        private String traceOf(GeneratedCommand command) {
            Turn turn = command.newTurn();
            command.run(this, turn);
            return String.join("\n", turn.trace());
        }
    }

    @Test
    void membersAgreeAfterRollbacksRestoresAndQueries() {
        check(TestRounds.of(3, 10));
    }

    @Test
    @Tag("slow")
    void membersAgreeInManyWorlds() {
        check(300);
    }

    private static void check(int worlds) {
        Class<ReplicatedWorld> type = ReplicatedWorld.class;
        Member.run(
                type,
                leader -> Member.run(
                        type,
                        restoring -> Member.run(type, queried -> {
                            // A start takes seconds, so each world begins with a restore of the initial state instead.
                            byte[] initial = leader.node().writeSnapshot();
                            Seeds.check(worlds, seed -> {
                                for (Member<ReplicatedWorld> member : List.of(leader, restoring, queried)) {
                                    member.node().restore(initial);
                                }
                                compare(seed, leader, restoring, queried);
                            });
                        })));
    }

    private static void compare(
            long seed,
            Member<ReplicatedWorld> leader,
            Member<ReplicatedWorld> restoring,
            Member<ReplicatedWorld> queried)
            throws IOException {
        PlainWorld plain = new PlainWorld();
        Random random = new Random(seed);
        for (GeneratedCommand command : GeneratedCommand.history(seed, Turn.Mode.WITH_SNAPSHOTS)) {
            List<String> trace = plain.apply(command);
            try {
                int first = leader.node().committed().size();
                propose(leader.bean(), command, trace);
                List<CommittedCommand> log = leader.node().committed();
                for (CommittedCommand entry : log.subList(first, log.size())) {
                    assertThat(restoring.node().arrives(entry).join())
                            .as("the outcome")
                            .isEqualTo(queried.node().arrives(entry).join());
                }
                if (random.nextInt(3) == 0) {
                    restoring
                            .node()
                            .restore((random.nextBoolean() ? leader : queried)
                                    .node()
                                    .writeSnapshot());
                }
                long unused = queried.bean().ask();

                for (Member<ReplicatedWorld> member : List.of(leader, restoring, queried)) {
                    Picture.of(member.target()).assertEquals(plain.picture());
                    assertThat(member.digests()).isEqualTo(leader.digests());
                }
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        "command " + command.number() + ", " + command.fate() + ": " + failure.getMessage() + "\n"
                                + String.join("\n", trace),
                        failure);
            }
        }
    }

    private static void propose(ReplicatedWorld world, GeneratedCommand command, List<String> expected) {
        if (command.fate() == Fate.ROLLED_BACK) {
            assertThatExceptionOfType(Refused.class)
                    .isThrownBy(() -> {
                        throw new Refused(command.number() % 2 == 0 ? world.run(command) : world.catchRefusal(command));
                    })
                    .withMessage(String.valueOf(String.join("\n", expected).hashCode()));
        } else {
            String trace = command.fate() == Fate.COMMITTED ? world.run(command) : world.runUntracked(command);
            Lines.assertSame("The trace", trace.lines().toList(), expected);
        }
    }
}
