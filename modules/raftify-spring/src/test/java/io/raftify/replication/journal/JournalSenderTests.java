package io.raftify.replication.journal;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.stereotype.Component;

/** For which reads and commands an attempt waits. */
@NullMarked
@Tag("extended")
class JournalSenderTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Component("notes")
    static class Notes extends Journal<String> {

        @ReplicatedCommand(value = "notes.write", atomic = true)
        public void write(int count, @Nullable CommandContext context) {
            for (int i = 0; i < count; i++) {
                add("note", context);
            }
        }
    }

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
    void batchesNeedNoLinearizableRead() {
        withTwoWaitingBatches(context -> {
            Receiver receiver = context.getBean(Receiver.class);
            failLinearizableReads(context);

            receiver.open.release();

            await().atMost(PATIENCE).until(() -> receiver.stored.number() == 1_001);
        });
    }

    @Test
    void nextBatchDoesNotWaitForTheCommandThatRecordsThePreviousOne() {
        withTwoWaitingBatches(context -> {
            Receiver receiver = context.getBean(Receiver.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            CompletableFuture<byte[]> unanswered = new CompletableFuture<>();
            node.answerWith(unanswered);

            receiver.open.release();

            try {
                await().atMost(PATIENCE).until(() -> receiver.stored.number() == 1_001);
            } finally {
                node.answerWith(null);
                unanswered.completeExceptionally(new IllegalStateException("The test has ended."));
            }
        });
    }

    @Test
    void mismatchIsReportedOnlyAfterALinearizableReadHasConfirmedIt() {
        withTwoWaitingBatches(context -> {
            Receiver receiver = context.getBean(Receiver.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            PendingTimers timers = context.getBean(PendingTimers.class);
            // As on a former leader, whose successor has sent further entries.
            receiver.stored = new Position(2_000, 0xabc);
            failLinearizableReads(context);

            receiver.open.release();

            await().atMost(PATIENCE).until(() -> timers.task("notes.send").failures() > 0);
            assertThat(node.warnings()).doesNotContainKey("journalMismatch");

            node.failReads(null);
            await().atMost(PATIENCE).until(() -> node.warnings().containsKey("journalMismatch"));
        });
    }

    private static void failLinearizableReads(ApplicationContext context) {
        context.getBean(SingleMemberNode.class)
                .failReads(CompletableFuture.failedFuture(new ReadUnavailableException("No majority answers.")));
    }

    private static void withTwoWaitingBatches(ContextConsumer<ApplicationContext> test) {
        context(Notes.class, Receiver.class)
                .withPropertyValues("raftify.effects.drain-timeout=0")
                .run(context -> {
                    context.getBean(SingleMemberNode.class).setFormatLevel(4);
                    context.getBean(Notes.class).write(1_000, null);
                    context.getBean(Notes.class).write(1, null);
                    await().atMost(PATIENCE).until(context.getBean(Receiver.class).open::hasQueuedThreads);
                    test.accept(context);
                });
    }
}
