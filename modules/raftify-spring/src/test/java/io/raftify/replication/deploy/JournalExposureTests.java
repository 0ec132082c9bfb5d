package io.raftify.replication.deploy;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.replication.PendingTimers;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.TestParts;
import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.stereotype.Component;

@NullMarked
@Tag("extended")
class JournalExposureTests {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Component("notes")
    static class Notes extends Journal<String> {}

    static class Receiver implements JournalReceiver<String> {

        final Semaphore open = new Semaphore(0);
        volatile Position stored = Position.START;
        private final Notes notes;

        Receiver(Notes notes) {
            this.notes = notes;
        }

        @Override
        public Notes journal() {
            return notes;
        }

        @Override
        public Position position() throws InterruptedException {
            // The comparison before the first entry does not wait.
            if (!Thread.currentThread().getName().startsWith("raftify-journal-check")) {
                open.acquire();
                open.release();
            }
            return stored;
        }

        @Override
        public void store(Batch<String> batch) {
            stored = batch.to();
        }
    }

    @Test
    void runningAttemptSendsNothingOfAStateThatIsNotConfirmed() {
        context(Notes.class, Receiver.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(4);
            Exposure exposure = TestParts.exposure(context.getBean(ReplicatedBeans.class));
            Receiver receiver = context.getBean(Receiver.class);
            PendingTimers timers = context.getBean(PendingTimers.class);
            context.getBean(Notes.class).add("note", null);
            await().atMost(PATIENCE).until(receiver.open::hasQueuedThreads);

            // As on a former leader without standbys, which applies a command of another build.
            exposure.set(new Exposure.Gate(0, false, true));
            exposure.running(1);
            receiver.open.release();

            await().atMost(PATIENCE).until(() -> timers.task("notes.send").failures() > 0);
            assertThat(receiver.stored).isEqualTo(Position.START);

            exposure.set(Exposure.Gate.OPEN);
            await().atMost(PATIENCE).until(() -> receiver.stored.number() == 1);
        });
    }
}
