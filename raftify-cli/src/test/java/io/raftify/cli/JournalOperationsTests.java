package io.raftify.cli;

import static io.raftify.cli.FullDiskCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.node.RaftNode;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** What an operator does with a journal whose receiver is down. */
@NullMarked
@Tag("slow")
class JournalOperationsTests {

    private static final String[] WRITABLE_TIMERS = {
        "--management.endpoints.web.exposure.include=raft,rafttimers",
        "--management.endpoint.rafttimers.access=unrestricted"
    };

    private static volatile boolean receiverIsUp;
    private static volatile Position stored = Position.START;

    @TempDir
    Path root;

    record Note(int id, String text) {}

    @Component("notes")
    static class Notes extends io.raftify.replication.journal.Journal<Note> {

        @ReplicatedCommand(value = "notes.write", atomic = true)
        public void write(int count, String text, @Nullable CommandContext context) {
            for (int id = 0; id < count; id++) {
                add(new Note(id, text), context);
            }
        }
    }

    static class Receiver implements JournalReceiver<Note> {

        private final Notes notes;
        private final Duration keep;

        Receiver(Notes notes, @Value("${notes.keep:7d}") Duration keep) {
            this.notes = notes;
            this.keep = keep;
        }

        @Override
        public Notes journal() {
            return notes;
        }

        @Override
        public Position position() {
            return stored;
        }

        @Override
        public void store(Batch<Note> batch) {
            if (!receiverIsUp || !batch.from().equals(stored)) {
                throw new IllegalStateException("The database is down.");
            }
            stored = batch.to();
        }

        @Override
        public Duration keep() {
            return keep;
        }
    }

    @BeforeEach
    void stopReceiver() {
        receiverIsUp = false;
        stored = Position.START;
    }

    @Test
    void cancelIsRefusedAndDumpShowsTheUnsentEntries() {
        try (WebMember member = WebMember.start(root, List.of(Notes.class, Receiver.class), WRITABLE_TIMERS)) {
            member.context().getBean(Notes.class).write(1, "still unsent", null);

            Run cancel = member.run("timers", "cancel", "--task=notes.send", "--key=0");

            assertThat(cancel.exitCode()).isNotZero();
            assertThat(cancel.err()).contains("would wait unnoticed");
            member.context().getBean(RaftNode.class).snapshot().join();
        }

        assertThat(DataDirectories.succeeds("dump", root).out()).contains("\"number\":1", "still unsent");
    }

    @Test
    void statusAndMetersShowTheBacklogAndAMismatch() {
        try (WebMember member = WebMember.start(root, List.of(Notes.class, Receiver.class), WRITABLE_TIMERS)) {
            assertThat(member.succeeds("status").out()).containsPattern("journal +notes: all entries are sent");

            member.context().getBean(Notes.class).write(3, "unsent", null);

            eventually()
                    .untilAsserted(() -> assertThat(member.succeeds("status").out())
                            .contains(
                                    "notes: 3 unsent entries",
                                    "it has stopped",
                                    "journalBlocked",
                                    "The database is down"));
            assertThat(gauge(member, "unsent")).isEqualTo(3);
            eventually().until(() -> gauge(member, "oldest.age") > 0);
            assertThat(gauge(member, "mismatch")).isZero();

            stored = new Position(7, 0xabc);
            member.succeeds("timers", "retry", "--task=notes.send", "--all-failed");
            eventually().until(() -> gauge(member, "mismatch") == 1);

            stored = Position.START;
            receiverIsUp = true;
            eventually().until(() -> gauge(member, "unsent") == 0);
            assertThat(gauge(member, "oldest.age") + gauge(member, "mismatch")).isZero();
        }
    }

    private static double gauge(WebMember member, String name) {
        return member.context()
                .getBean(MeterRegistry.class)
                .get("raftify.journal." + name)
                .tag("journal", "notes")
                .gauge()
                .value();
    }

    /** Skipped without the right to mount a small file system. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void lowerKeepAndTheReserveFreeADiskThatAnOutageHasFilled() throws Exception {
        FullDiskCluster cluster = new FullDiskCluster();
        try {
            cluster.start(
                    root,
                    1,
                    36,
                    "raftify.storage.min-free-space=8MB",
                    "spring.main.sources=" + Notes.class.getName() + "," + Receiver.class.getName(),
                    WRITABLE_TIMERS[0].substring(2),
                    WRITABLE_TIMERS[1].substring(2));
            cluster.fill(unused -> write(cluster));
            Position last = notes(cluster).lastPosition();

            receiverIsUp = true;
            cluster.restart("n1", "--notes.keep=0s");
            cluster.member("n1").succeeds("reserve", "notes.sent");
            cluster.member("n1").succeeds("timers", "retry", "--task=notes.send", "--all-failed");

            eventually().until(() -> notes(cluster).size() == 0);
            assertThat(stored).isEqualTo(last);
            cluster.awaitSpaceOnAll();
            cluster.member("n1").succeeds("reserve", "--close");
            write(cluster);
            eventually().until(() -> stored.number() == last.number() + 50);
        } finally {
            cluster.close();
        }
    }

    private static void write(FullDiskCluster cluster) {
        notes(cluster).write(50, "x".repeat(1_000), null);
    }

    private static Notes notes(FullDiskCluster cluster) {
        return cluster.member("n1").context().getBean(Notes.class);
    }
}
