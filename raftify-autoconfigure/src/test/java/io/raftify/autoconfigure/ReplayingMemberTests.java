package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Real members, of which some replay their logs for longer than the test lasts. The others do not wait for them. */
@NullMarked
@Tag("slow")
class ReplayingMemberTests {

    private static final int HISTORY = 500;
    private static final ConditionFactory PATIENTLY =
            await().atMost(Duration.ofSeconds(60)).ignoreExceptionsInstanceOf(RaftException.class);

    /** The members on which each command takes half a second. */
    private static final Set<String> SLOW = ConcurrentHashMap.newKeySet();

    private Members members;

    @BeforeEach
    void writeHistory(@TempDir Path directory) {
        members = new Members(3, directory, Application.class, Members.NO_SHUTDOWN_SNAPSHOT).start();
        Counter counter = counter(members.leader());
        for (int i = 0; i < HISTORY; i++) {
            counter.increment();
        }
        members.ids().forEach(id -> assertThat(counter(id).count()).isEqualTo(HISTORY));
    }

    @AfterEach
    void close() {
        SLOW.clear();
        members.close();
    }

    @Test
    void followerAnswersAfterARandomValueWithoutTheVoteOfAReplayingMember() {
        String leader = members.leader();
        List<String> followers = members.others(leader);
        String replaying = followers.get(0);
        members.crash(replaying);
        SLOW.add(replaying);
        members.start(replaying);

        counter(leader).draw();

        String drawn = counter(leader).drawn();
        PATIENTLY.untilAsserted(
                () -> assertThat(counter(followers.get(1)).drawn()).isEqualTo(drawn));
        assertThat(members.status(replaying).caughtUp()).isFalse();
    }

    @Test
    void memberWithARecentSnapshotTakesOverFromALeaderThatReplays() {
        members.bean("n3", RaftNode.class).snapshot().join();
        members.ids().forEach(members::crash);
        SLOW.addAll(List.of("n1", "n2"));
        members.startOnly("n1", "n2");
        String replayingLeader = members.leader();

        members.start("n3");

        PATIENTLY.until(() -> members.status("n3").leading());
        assertThat(counter("n3").increment()).isEqualTo(HISTORY + 1);
        assertThat(members.status(replayingLeader).caughtUp()).isFalse();
    }

    private Counter counter(String id) {
        return members.bean(id, Counter.class);
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Counter counter() {
            return new Counter();
        }
    }

    static class Counter {

        @ReplicatedState
        private int count;

        @ReplicatedState
        private String drawn = "";

        @ReplicatedCommand("counter.increment")
        public int increment() {
            String thread = Thread.currentThread().getName();
            if (SLOW.stream().anyMatch(id -> thread.startsWith("raftify-" + id + "-"))) {
                LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            }
            return ++count;
        }

        @ReplicatedCommand("counter.draw")
        public void draw() {
            drawn = UUID.randomUUID().toString();
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }

        @ReplicatedQuery
        public String drawn() {
            return drawn;
        }
    }
}
