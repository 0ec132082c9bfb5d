package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("extended")
class TimersCommandTests {

    static class Reminders {
        @ReplicatedState
        int sent;

        @ReplicatedCommand("reminders.add")
        public void add(String key, Duration delay, CommandContext context) {
            context.schedule("remind & go", key, delay);
        }

        @ReplicatedTimer("remind & go")
        void remind(String key) {
            sent++;
        }
    }

    @Test
    void listsTheEarliestTimers(@TempDir Path directory) {
        try (WebMember member = WebMember.start(
                directory,
                List.of(Reminders.class),
                "--management.endpoints.web.exposure.include=rafttimers",
                "--management.endpoint.rafttimers.show-values=always")) {
            Reminders reminders = member.context().getBean(Reminders.class);
            reminders.add("later", Duration.ofHours(2), null);
            reminders.add("two\nlines", Duration.ofHours(1), null);

            assertThat(member.succeeds("timers", "--task=remind & go", "-n", 1).out())
                    .containsPattern("remind & go +timer +2 +0 ms")
                    .contains("\"two\\nlines\"", "Listed 1 of 2")
                    .doesNotContain("later");
            assertThat(member.run("timers", "--task=other").err()).contains("Known tasks: [remind & go]");
            assertThat(member.run("timers", "-n", 1_001).exitCode()).isEqualTo(2);
        }
    }
}
