package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.leadership.LeaderOnly;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

@Tag("extended")
class PausedTimersTests {

    private static final String PAUSED = "raftify.timers.paused=true";
    private static final String WARNING = "timersPaused";

    @TempDir
    Path directory;

    static class Alarms {

        @ReplicatedState
        private final Set<String> fired = new TreeSet<>();

        @ReplicatedCommand("alarms.set")
        public void set(CommandContext context) {
            context.schedule("alarms.fire", "once", Duration.ZERO);
            context.schedule("alarms.send", "effect", Duration.ZERO);
        }

        @ReplicatedTimer("alarms.fire")
        void fire(String key) {
            fired.add(key);
        }

        @ReplicatedTimer(value = "alarms.repeat", fixedRate = "1s")
        void repeat() {
            fired.add("recurring");
        }

        @ReplicatedQuery
        public Set<String> fired() {
            return new TreeSet<>(fired);
        }
    }

    static class Job {

        final Set<String> done = ConcurrentHashMap.newKeySet();

        @LeaderOnly
        public void run() {
            done.add("job");
        }

        public Set<String> done() {
            return Set.copyOf(done);
        }
    }

    static class Sender extends Job {

        @LeaderEffect("alarms.send")
        public void send(String key) {
            done.add(key);
        }
    }

    @EnableAutoConfiguration
    @Import({Alarms.class, Sender.class})
    static class Application {}

    @EnableAutoConfiguration
    @Import(Job.class)
    static class ApplicationWithoutTimers {}

    @Test
    void timersAndEffectsWaitAndLeaderOnlyCallsAreSkippedUntilARestartWithoutTheProperty() {
        try (Members members = members(Application.class, PAUSED).start()) {
            Alarms alarms = members.bean("n1", Alarms.class);
            Sender sender = members.bean("n1", Sender.class);
            alarms.set(null);
            sender.run();

            await().during(Duration.ofSeconds(2))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> alarms.fired().isEmpty() && sender.done().isEmpty());
            assertThat(members.bean("n1", RaftNode.class).operatorWarnings().get(WARNING))
                    .contains("raftify.timers.paused");

            members.stop("n1");
            members.with("n1", List.of());
            members.start("n1");

            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(members.bean("n1", Alarms.class).fired()).containsExactly("once", "recurring");
                assertThat(members.bean("n1", Sender.class).done()).containsExactly("effect");
            });
            members.bean("n1", Sender.class).run();
            assertThat(members.bean("n1", Sender.class).done()).contains("job");
            assertThat(members.bean("n1", RaftNode.class).warnings()).doesNotContainKey(WARNING);
        }
    }

    @Test
    void applicationWithoutTimersShowsTheWarningToo() {
        try (Members members = members(ApplicationWithoutTimers.class, PAUSED).start()) {
            assertThat(members.bean("n1", RaftNode.class).operatorWarnings()).containsKey(WARNING);
        }
    }

    @Test
    void unreadableValueFailsTheStart() {
        try (Members members = members(Application.class, "raftify.timers.paused=ture")) {
            assertThatThrownBy(() -> members.start("n1")).hasStackTraceContaining("raftify.timers.paused");
        }
    }

    private Members members(Class<?> application, String property) {
        Members members = new Members(1, directory, application, "spring.grpc.server.enabled=false");
        members.with("n1", List.of(property));
        return members;
    }
}
