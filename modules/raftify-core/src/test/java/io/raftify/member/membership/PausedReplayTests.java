package io.raftify.member.membership;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftify.member.PacedStateMachine;
import io.raftify.member.TestCluster;
import io.raftify.member.TestCluster.Member;
import io.raftify.node.CommittedCommand;
import io.raftify.node.Role;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.seam.Referee;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A member that has paused for a seal is still behind by the entries that the engine has delivered meanwhile. */
@NullMarked
@Tag("slow")
@Timeout(180)
class PausedReplayTests {

    private static final int COMMANDS = 1_000;
    private static final Duration WORK = Duration.ofMillis(100);

    private final Map<String, PausingState> states = new ConcurrentHashMap<>();
    private final ExecutorService replays = Executors.newCachedThreadPool();
    private final Announcements announcements = new Announcements();
    private TestCluster cluster;

    /** n1 and n2 replay 100 s of commands, all of which they have passed over. n3 is down, and has a current snapshot. */
    @BeforeEach
    void beginReplay(@TempDir Path directory) {
        cluster = TestCluster.of(3, directory)
                .withStateMachines(member -> states.computeIfAbsent(member.name, name -> new PausingState()))
                .startAll();
        Member writer = cluster.leader();
        Stream.generate(() -> writer.node.propose(new byte[1], DEADLINE))
                .limit(COMMANDS)
                .toList()
                .forEach(CompletableFuture::join);
        await().atMost(DEADLINE)
                .until(() -> states.values().stream().allMatch(state -> state.paced.commands() == COMMANDS));
        cluster.member("n3").node.snapshot().join();
        List.of("n3", "n2", "n1").forEach(cluster::stop);
        states.clear();

        for (String name : List.of("n1", "n2")) {
            states.put(name, new PausingState().paused());
            cluster.start(name);
        }
        for (Member member : cluster.running()) {
            await().atMost(DEADLINE).until(() -> hasPassedOverItsLog(member));
        }
        states.values().forEach(state -> replays.execute(state::resume));
    }

    @AfterEach
    void close() {
        announcements.close();
        states.values().forEach(state -> state.paced.takes(Duration.ZERO));
        cluster.close();
        replays.shutdown();
    }

    @Test
    void leaderHandsOverToAMemberWithTheCurrentState() {
        Member leader = cluster.leader();

        Member current = cluster.start("n3");

        await().atMost(Duration.ofSeconds(10)).until(() -> current.status().role() == Role.LEADER);
        // A leader that steps aside as a stalled one does not announce this.
        assertThat(announcements.lines).anyMatch(line -> line.contains("so it hands over to n3"));
        current.node.propose(new byte[1], Duration.ofSeconds(5)).join();
        assertThat(state(current).paced.commands()).isEqualTo(COMMANDS + 1);
        assertThat(state(leader).paced.commands()).isLessThan(COMMANDS);
    }

    @Test
    void appliedIndexGrowsWithTheState() {
        for (Member member : cluster.running()) {
            PausingState state = state(member);
            long before = member.status().appliedIndex();

            await().atMost(Duration.ofSeconds(10)).until(() -> member.status().appliedIndex() > before + 10);

            assertThat(member.status().appliedIndex()).isLessThanOrEqualTo(state.lastCommand);
            assertThat(state.paced.commands()).isLessThan(COMMANDS);
        }
    }

    private boolean hasPassedOverItsLog(Member member) {
        Referee.Member running = state(member).member;
        return running != null
                && member.status().leaderId() != null
                && running.seenIndex() >= COMMANDS
                && member.status().commitIndex() == member.status().lastIndex();
    }

    private PausingState state(Member member) {
        return Objects.requireNonNull(states.get(member.name));
    }

    /** Can look ahead in the log without applying it, as a member does that needs a seal. */
    private static final class PausingState implements StateMachine {

        final PacedStateMachine paced = new PacedStateMachine();
        volatile long lastCommand;
        volatile Referee.@Nullable Member member;
        private volatile Referee.Next next = Referee.Next.APPLY;

        PausingState paused() {
            paced.takes(WORK);
            next = Referee.Next.LOOK_AHEAD;
            return this;
        }

        /** Returns when the member has applied all that it has passed over. */
        void resume() {
            Objects.requireNonNull(member).betweenEntries(() -> next = Referee.Next.APPLY);
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            lastCommand = command.index();
            return paced.apply(command);
        }

        @Override
        public StateSnapshot snapshot() {
            return paced.snapshot();
        }

        @Override
        public void restore(StoredSnapshot snapshot) throws IOException {
            paced.restore(snapshot);
        }

        @Override
        public Standby standby() {
            return new Referee() {
                @Override
                public void start(Referee.Member started) {
                    member = started;
                }

                @Override
                public Next next() {
                    return next;
                }
            };
        }
    }

    /** Collects what {@link BusyLeader} logs. */
    private static final class Announcements extends AppenderBase<ILoggingEvent> {

        final List<String> lines = new CopyOnWriteArrayList<>();
        private final Logger logger = (Logger) LoggerFactory.getLogger(BusyLeader.class);

        Announcements() {
            start();
            logger.addAppender(this);
        }

        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }

        void close() {
            logger.detachAppender(this);
        }
    }
}
