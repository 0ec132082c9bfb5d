package io.raftify.replication.journal;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.stereotype.Component;
import org.springframework.util.function.ThrowingConsumer;

/** Entries that are large, or that a later constructor rejects, and the text of a position. */
@NullMarked
class JournalValuesTests {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String TASK = "notes.send";

    /** The texts that the constructor of a later build rejects. */
    private static final Set<String> REJECTED = ConcurrentHashMap.newKeySet();

    private static final AtomicInteger REJECTIONS = new AtomicInteger();

    record Note(String text) {
        Note {
            if (REJECTED.contains(text)) {
                REJECTIONS.incrementAndGet();
                throw new IllegalArgumentException("The text is no longer allowed.");
            }
        }
    }

    @Component("notes")
    static class Notes extends Journal<Note> {

        @ReplicatedCommand(value = "notes.writeLarge", atomic = true)
        public void writeLarge(int count, @Nullable CommandContext context) {
            for (int i = 0; i < count; i++) {
                add(new Note("x".repeat(500_000)), context);
            }
        }
    }

    class Receiver implements JournalReceiver<Note> {

        private final Notes notes;

        Receiver(Notes notes) {
            this.notes = notes;
        }

        @Override
        public Journal<Note> journal() {
            return notes;
        }

        @Override
        public Position position() throws InterruptedException {
            // The comparison before the first entry does not wait.
            if (!Thread.currentThread().getName().startsWith("raftify-journal-check")) {
                open.acquire();
                open.release();
            }
            return batches.isEmpty()
                    ? Position.START
                    : batches.get(batches.size() - 1).to();
        }

        @Override
        public void store(Batch<Note> batch) throws Exception {
            beforeStore.acceptWithException(batch);
            batches.add(batch);
        }

        @Override
        public Duration keep() {
            return Duration.ZERO;
        }
    }

    private final List<Batch<Note>> batches = new CopyOnWriteArrayList<>();

    /** The receiver answers once this has a permit. */
    private final Semaphore open = new Semaphore(0);

    private volatile ThrowingConsumer<Batch<Note>> beforeStore = batch -> {};

    @BeforeEach
    void acceptAllTexts() {
        REJECTED.clear();
        REJECTIONS.set(0);
    }

    private void run(ContextConsumer<ApplicationContext> test) {
        context(Notes.class)
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(Receiver.class, () -> new Receiver(context.getBean(Notes.class))))
                .withPropertyValues("raftify.effects.drain-timeout=0")
                .run(context -> {
                    context.getBean(SingleMemberNode.class).setFormatLevel(4);
                    test.accept(context);
                });
    }

    @Test
    @Tag("extended")
    void sentEntryIsComparedAndRemovedWithoutReadingItsValue() {
        beforeStore = batch -> REJECTED.add("old");
        open.release();
        run(context -> {
            Notes notes = context.getBean(Notes.class);

            notes.add(new Note("old"), null);

            await().atMost(PATIENCE).until(() -> notes.size() == 0);
            assertThat(REJECTIONS).hasValue(0);
        });
    }

    @Test
    @Tag("extended")
    void unsentEntryThatCannotBeReadStopsTheJournalAndNamesTheRemedy() {
        run(context -> {
            Notes notes = context.getBean(Notes.class);
            PendingTimers timers = context.getBean(PendingTimers.class);
            List.of("first", "old", "last").forEach(text -> notes.add(new Note(text), null));

            REJECTED.add("old");
            open.release();

            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(timers.pending(TASK, 1).get(0).lastError())
                                    .contains("Entry 2 of the journal 'notes' cannot be read", "no longer allowed"));
            assertThat(notes.unsent()).isEqualTo(2);

            REJECTED.clear();
            timers.retryFailed(TASK);
            await().atMost(PATIENCE).until(() -> notes.unsent() == 0);
            assertThat(batches.stream().flatMap(batch -> batch.entries().stream()))
                    .extracting(entry -> entry.value().text())
                    .containsExactly("first", "old", "last");
        });
    }

    @Test
    @Tag("extended")
    void largeEntriesAreSentAndRemovedInSteps() {
        run(context -> {
            Notes notes = context.getBean(Notes.class);
            for (int i = 0; i < 80; i++) {
                notes.add(new Note("x".repeat(500_000)), null);
            }

            open.release();

            await().atMost(PATIENCE).until(() -> notes.size() == 0);
            assertThat(batches).allMatch(batch -> batch.entries().size() < 10);
        });
    }

    @Test
    @Tag("extended")
    void removalKeepsUpWithBatchesThatAreLargerThanAStep() {
        Semaphore mayStore = new Semaphore(2);
        beforeStore = batch -> mayStore.acquire();
        run(context -> {
            Notes notes = context.getBean(Notes.class);
            List.of(30, 30, 1).forEach(count -> notes.writeLarge(count, null));

            open.release();

            await().atMost(PATIENCE).until(() -> notes.size() == 1);
            mayStore.release();
        });
    }

    @Test
    @Tag("slow")
    void receiverThatStoresLessThanABlockInEachAttemptKeepsAnEffectForEachBlock() {
        Semaphore mayStore = new Semaphore(0);
        beforeStore = batch -> {
            mayStore.acquire();
            // Longer than an attempt, so that each attempt has one batch.
            Thread.sleep(5_100);
        };
        run(context -> {
            Notes notes = context.getBean(Notes.class);
            for (int i = 0; i < 3_500; i++) {
                notes.add(new Note(i < 40 ? "x".repeat(500_000) : "x"), null);
            }

            open.release();
            mayStore.release(3);
            await().atMost(PATIENCE).until(() -> batches.size() == 3 && mayStore.hasQueuedThreads());

            assertThat(notes.unsent()).isGreaterThan(3_400);
            assertThat(context.getBean(PendingTimers.class).pending(TASK, 10))
                    .extracting(details -> details.row().key())
                    .contains("0", "1", "2", "3");
        });
    }

    @Test
    void textOfAPositionIsReadBackAndFitsItsColumn() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < 1_000; i++) {
            Position position =
                    new Position(random.nextLong(1_000_000_000_000_000_000L) >> (i % 64), random.nextLong());

            assertThat(position.toString()).hasSizeLessThanOrEqualTo(40);
            assertThat(Position.parse(position.toString())).isEqualTo(position);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "1:", ":1", "-1:0", "1:g", "1:0 ", "1:11111111111111111", "9999999999999999999:0"})
    void otherTextIsNoPosition(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Position.parse(text))
                .withMessageContaining("is no position of a journal");
    }
}
