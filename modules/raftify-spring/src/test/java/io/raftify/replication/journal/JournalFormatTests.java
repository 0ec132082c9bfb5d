package io.raftify.replication.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedFields;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.ReplicationConfiguration;
import io.raftify.replication.ReplicationSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.stereotype.Component;

/**
 * The code of a journal is in no build's fingerprint, so members of two releases must compute the same state from its commands. The file
 * holds a recorded log, with the outcome and the state after each entry. Never change it.
 */
@NullMarked
class JournalFormatTests {

    private static final int FORMAT_LEVEL = 4;

    record Note(int id, String text) {}

    @Component("notes")
    static class Notes extends Journal<Note> {

        @ReplicatedCommand(value = "notes.write", atomic = true)
        public void write(int count, int length, @Nullable CommandContext context) {
            for (int id = 0; id < count; id++) {
                add(new Note(id, "n".repeat(length)), context);
            }
        }
    }

    @Test
    void recordedLogGivesTheRecordedOutcomesAndStates() throws IOException {
        List<String> lines = recordedLines();
        assertThat(lines).isNotEmpty();
        try (AnnotationConfigApplicationContext member = member()) {
            for (int i = 0; i < lines.size(); i += 2) {
                assertThat(apply(lines.get(i), member)).as("line %d", i + 2).isEqualTo(lines.get(i + 1));
            }
        }
    }

    private static AnnotationConfigApplicationContext member() {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.register(ReplicationConfiguration.class, Notes.class, OptionalReceivers.class);
        Duration timeout = Duration.ofMinutes(1);
        context.registerBean(ReplicationSettings.class, () -> new ReplicationSettings("n1", timeout, timeout));
        context.registerBean(
                ReplicatedStateMachine.class, () -> new ReplicatedStateMachine(context.getBean(ReplicatedBeans.class)));
        context.refresh();
        context.getBean(ReplicatedStateMachine.class).useFormatLevel(FORMAT_LEVEL);
        return context;
    }

    /** Takes the index, the time, the id and the bytes of an entry. Returns its outcome and the state after it. */
    private static String apply(String line, AnnotationConfigApplicationContext member) {
        String[] parts = line.split(" ", -1);
        CommittedCommand entry = new CommittedCommand(
                Long.parseLong(parts[0]),
                1,
                Long.parseLong(parts[1]),
                parts[2],
                "n1",
                Base64.getDecoder().decode(parts[3]));
        byte[] outcome = member.getBean(ReplicatedStateMachine.class).apply(entry);
        return resultOf(outcome, member) + " " + stateOf(member);
    }

    private static String resultOf(byte[] outcome, AnnotationConfigApplicationContext member) {
        try {
            return String.valueOf(ReplicatedFields.result(member.getBean(ReplicatedBeans.class), outcome));
        } catch (Exception thrown) {
            return thrown.toString();
        }
    }

    /** The digests cover the stored maps and the pending effects. The other values only help to read a difference. */
    private static String stateOf(AnnotationConfigApplicationContext member) {
        return ReplicatedFields.read(member.getBean(ReplicatedBeans.class), fields -> {
            Map<String, String> state = new TreeMap<>();
            for (ReplicatedFields.ReplicatedField field : fields) {
                Object value = field.value() instanceof Map<?, ?> map ? map.size() : field.value();
                state.put(field.name() == null ? field.bean() : field.name(), value + "/" + field.digest());
            }
            return state.toString();
        });
    }

    private static List<String> recordedLines() throws IOException {
        return new ClassPathResource("golden/journal-log.txt")
                .getContentAsString(UTF_8)
                .lines()
                .toList();
    }
}
