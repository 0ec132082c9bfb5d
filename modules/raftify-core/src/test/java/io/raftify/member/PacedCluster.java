package io.raftify.member;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.TestCluster.Member;
import io.raftify.node.ClusterChange;
import io.raftify.node.DiskFullException;
import io.raftify.node.RaftNodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Members, three by default, that run a {@link PacedStateMachine} each. At first, n1 leads. */
@NullMarked
public final class PacedCluster implements AutoCloseable {

    /** The default of {@code raftify.proposal.timeout}. */
    public static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, PacedStateMachine> states = new ConcurrentHashMap<>();
    private final SplittableRandom noise = new SplittableRandom(1);
    private final TestCluster members;
    private long answered;

    public PacedCluster(Path directory, Consumer<RaftNodeSettings.Builder> settings) {
        this(3, directory, settings);
    }

    public PacedCluster(int size, Path directory, Consumer<RaftNodeSettings.Builder> settings) {
        members = TestCluster.of(size, directory, settings)
                .withStateMachines(member -> states.computeIfAbsent(member.name, name -> new PacedStateMachine()))
                .startAll();
        await().atMost(DEADLINE)
                .until(() -> members.running().stream()
                        .allMatch(member -> member.status().caughtUp()));
        members.leader().node.change(ClusterChange.lead("n1"), DEADLINE).join();
    }

    public TestCluster members() {
        return members;
    }

    public Member member(String name) {
        return members.member(name);
    }

    public PacedStateMachine state(String name) {
        return Objects.requireNonNull(states.get(name));
    }

    public void start(String name, PacedStateMachine state) {
        states.put(name, state);
        members.start(name);
    }

    /** The member does not hand over first. Its command in progress ends at once, because the engine waits for that. */
    public void stop(String name) {
        state(name).runsAtFullSpeed();
        members.stop(name);
    }

    /** Calls commands in groups, and fails unless each of them succeeds within the timeout. */
    public void call(String name, int groups, int commandsPerGroup, int bytes, Duration timeout) {
        for (int group = 0; group < groups; group++) {
            List<CompletableFuture<byte[]>> calls = new ArrayList<>();
            for (int i = 0; i < commandsPerGroup; i++) {
                calls.add(member(name).node.propose(command(bytes), timeout));
            }
            calls.forEach(CompletableFuture::join);
            answered += commandsPerGroup;
        }
    }

    /** Calls one command, which has to succeed before the test checks the states. */
    public CompletableFuture<byte[]> begin(String name, int bytes) {
        answered++;
        return member(name).node.propose(command(bytes), DEADLINE.multipliedBy(4));
    }

    /**
     * Calls one command after the other, and repeats each call that finds a full disk. That happens while a snapshot is being written, if
     * the commands arrive fast enough.
     */
    public void callDespiteFullDisks(String name, int commands, int bytes) {
        for (int i = 0; i < commands; i++) {
            await().atMost(DEADLINE)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .ignoreExceptionsMatching(failure -> failure.getCause() instanceof DiskFullException)
                    .untilAsserted(() -> call(name, 1, 1, bytes, DEADLINE));
        }
    }

    public void call(String name, int groups, int commandsPerGroup) {
        call(name, groups, commandsPerGroup, 1, CALL_TIMEOUT);
    }

    /** RocksDB would compress zeros. */
    private byte[] command(int bytes) {
        byte[] command = new byte[bytes];
        noise.nextBytes(command);
        return command;
    }

    /** Fails unless a command and a linearizable read on that member succeed within that time each. */
    public void assertServes(String name, Duration timeout) {
        call(name, 1, 1, 1, timeout);
        member(name).node.readIndex(timeout).join();
        assertThat(state(name).commands()).isEqualTo(answered);
    }

    public void assertBehind(String name) {
        assertThat(state(name).commands()).as("commands of %s", name).isLessThan(answered);
    }

    /** Lets all commands run at full speed, and waits until each member has run the answered ones. No further entry arrives. */
    public void assertAllCatchUp() {
        states.values().forEach(PacedStateMachine::runsAtFullSpeed);
        for (Member member : members.running()) {
            await().atMost(DEADLINE.multipliedBy(2))
                    .untilAsserted(() -> assertThat(state(member.name).commands())
                            .as("commands of %s", member.name)
                            .isEqualTo(answered));
        }
    }

    @Override
    public void close() {
        states.values().forEach(PacedStateMachine::runsAtFullSpeed);
        members.close();
    }
}
