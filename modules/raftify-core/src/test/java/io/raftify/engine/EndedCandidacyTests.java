package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.core.Elections;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import io.raftify.member.TestCluster;
import io.raftify.member.consensus.Consensus;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A candidate releases the engine's lock while it waits for its log. If that takes an election timeout, it becomes a follower again. */
@NullMarked
@Tag("extended")
class EndedCandidacyTests {

    private final AtomicBoolean endsNextCandidacy = new AtomicBoolean();
    private final AtomicBoolean ledBeforeTheStart = new AtomicBoolean();

    @Test
    void onlyVoterStartsAlthoughItsFirstCandidacyTimesOut(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(1, directory).withEngines(this::engine)) {
            endsNextCandidacy.set(true);
            TestCluster.Member founder = cluster.startAll().leader();
            assertThat(endsNextCandidacy).isFalse();
            founder.write("after the first start");
            cluster.stop(founder.name);

            endsNextCandidacy.set(true);
            TestCluster.Member restarted = cluster.start(founder.name);
            assertThat(endsNextCandidacy).isFalse();
            restarted.write("after the restart");

            assertThat(restarted.read()).containsExactly("after the first start", "after the restart");
        }
    }

    @Test
    void onlyVoterStartsAlthoughItsTimerStandsBeforeTheStartDoes(@TempDir Path directory) {
        try (TestCluster cluster =
                TestCluster.of(1, directory).withEngines(parts -> EngineLocks.engineWith(parts, this::stallingStart))) {
            TestCluster.Member founder = cluster.startAll().leader();
            founder.write("after the start");

            assertThat(ledBeforeTheStart)
                    .as("whether the start has made a leader stand, which throws until its first entry is committed")
                    .isFalse();
            assertThat(founder.read()).containsExactly("after the start");
        }
    }

    /** Holds up the start before it takes the lock for its own election, until the timer has won, or has stood twice. */
    private Lock stallingStart(NodeImpl node) {
        AtomicInteger candidacies = new AtomicInteger();
        Lock lock = EngineInternals.writeLock(node);
        return (Lock) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Lock.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("lock") && isCalledByTheStart()) {
                        await().atMost(Duration.ofSeconds(30))
                                .until(() -> node.getNodeState() == State.STATE_LEADER || candidacies.get() >= 2);
                        ledBeforeTheStart.set(node.getNodeState() == State.STATE_LEADER);
                    }
                    if (method.getName().equals("unlock") && node.getNodeState() == State.STATE_CANDIDATE) {
                        candidacies.incrementAndGet();
                    }
                    return method.invoke(lock, arguments);
                });
    }

    private static boolean isCalledByTheStart() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> frame.getClassName().equals(NodeImpl.class.getName()))
                        .findFirst()
                        .filter(frame -> frame.getMethodName().equals("init"))
                        .isPresent());
    }

    private Consensus engine(Consensus.Parts parts) {
        return EngineLocks.engineWith(parts, this::endingCandidacy);
    }

    /** Steps down in the same term, as the vote timer does, at the moment when the candidate has released the lock. */
    private Lock endingCandidacy(NodeImpl node) {
        Lock lock = EngineInternals.writeLock(node);
        return (Lock) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Lock.class}, (proxy, method, arguments) -> {
                    boolean ends = method.getName().equals("unlock")
                            && node.getNodeState() == State.STATE_CANDIDATE
                            && endsNextCandidacy.getAndSet(false);
                    Object result = method.invoke(lock, arguments);
                    if (ends) {
                        Elections.startTimer(node);
                    }
                    return result;
                });
    }
}
