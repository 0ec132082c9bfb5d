package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.replication.BulkImport.Batch;
import io.raftify.replication.BulkProgress.State;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.Assert;

/** The steps of {@link BulkChange} and {@link BulkImport}, driven by commands instead of timers. */
@NullMarked
class BulkJobTests {

    record Item(int key, int length) {}

    static class Other {

        @ReplicatedState
        final List<String> log = new ArrayList<>();

        @ReplicatedCommand("other.add")
        public void add(String line) {
            log.add(line);
        }
    }

    static class Texts {

        @ReplicatedState
        final StoredMap<Integer, String> texts = StoredMap.create();

        @ReplicatedState
        BulkChange<Integer> change = new BulkChange<>();

        @ReplicatedState
        BulkImport load = new BulkImport();

        /** Not idempotent: an item that is applied twice gives a longer text. */
        @ReplicatedCommand("texts.load")
        public BulkProgress load(Batch<Item> batch) {
            return load.accept(batch, item -> texts.merge(item.key(), "x".repeat(item.length()), String::concat));
        }

        @ReplicatedCommand("texts.start")
        public void start(String job) {
            change.start(job);
        }

        @ReplicatedCommand("texts.stop")
        public void stop() {
            change.stop();
            load.stop();
        }

        @ReplicatedCommand("texts.append")
        public boolean append(int failAt) {
            return change.replaceAll(texts, (key, text) -> {
                if (key == failAt) {
                    throw new IllegalArgumentException();
                }
                return text + "!";
            });
        }

        @ReplicatedCommand("texts.append-or-report")
        public String appendOrReport(int failAt) {
            try {
                return "more: "
                        + change.forEach(texts, (key, text) -> {
                            texts.put(key, text + "!");
                            Assert.isTrue(key != failAt, "refused");
                        });
            } catch (IllegalArgumentException refused) {
                return "failed";
            }
        }

        @ReplicatedCommand("texts.load-or-report")
        public BulkProgress loadOrReport(Batch<Item> batch) {
            try {
                return load.accept(batch, item -> {
                    texts.merge(item.key(), "x", String::concat);
                    Assert.isTrue(item.length() > 0, "refused");
                });
            } catch (IllegalArgumentException refused) {
                return load.progress();
            }
        }

        @ReplicatedCommand(value = "texts.remove", atomic = true)
        public boolean removeOddBelow(int end) {
            return change.removeIf(texts.headMap(end, false).descendingMap(), (key, text) -> key % 2 == 1);
        }

        @ReplicatedQuery
        public BulkProgress progress() {
            return change.progress();
        }

        @ReplicatedQuery
        public List<Integer> lengths() {
            return texts.values().stream().map(String::length).toList();
        }
    }

    private static void run(BiConsumer<Texts, SingleMemberNode> test) {
        context(Texts.class, Other.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.setFormatLevel(3);
            test.accept(context.getBean(Texts.class), node);
        });
    }

    private static Iterator<Item> items(int count, int length) {
        return IntStream.range(0, count).mapToObj(key -> new Item(key, length)).iterator();
    }

    private static int appendToAll(Texts texts) {
        int steps = 1;
        while (texts.append(-1)) {
            steps++;
        }
        return steps;
    }

    /** A key that stays in the heap state would survive the erasure of its entry. */
    @Test
    void finishedJobDoesNotKeepARemovedKey() {
        StoredMap<String, Integer> orders = StoredMap.create();
        orders.put("ada@example.com", 1);
        BulkChange<String> removal = new BulkChange<>();
        removal.start("remove");

        assertThat(removal.removeIf(orders, (buyer, count) -> true)).isFalse();

        assertThat(removal.position()).isNull();
        removal.start("remove");
        assertThat(removal.progress()).isEqualTo(new BulkProgress("remove", State.DONE, 1));
    }

    @Test
    void failedStepIsUndoneAndItsJobSaysSo() {
        context(Texts.class).run(context -> {
            Texts texts = context.getBean(Texts.class);
            BulkImport.send("load", items(2_500, 1), texts::load);
            texts.start("first");
            texts.append(-1);

            assertThatIllegalArgumentException().isThrownBy(() -> texts.append(1_500));

            assertThat(texts.progress()).isEqualTo(new BulkProgress("first", State.FAILED, 1_000));
            assertThat(texts.lengths().subList(1_000, 2_500)).containsOnly(1);
            texts.start("first");
            appendToAll(texts);
            assertThat(texts.lengths()).hasSize(2_500).containsOnly(2);
        });
    }

    @Test
    void failedStepIsUndoneEvenIfItsCommandCatchesTheException() {
        context(Texts.class).run(context -> {
            Texts texts = context.getBean(Texts.class);
            BulkImport.send("load", items(4, 1), texts::load);
            texts.start("first");

            assertThatIllegalArgumentException().isThrownBy(() -> texts.appendOrReport(2));

            assertThat(texts.progress()).isEqualTo(new BulkProgress("first", State.FAILED, 0));
            texts.start("first");
            assertThat(texts.appendOrReport(-1)).isEqualTo("more: false");
            assertThat(texts.lengths()).containsExactly(2, 2, 2, 2);
        });
    }

    @Test
    void failedBatchIsUndoneEvenIfItsCommandCatchesTheException() {
        context(Texts.class).run(context -> {
            Texts texts = context.getBean(Texts.class);
            texts.loadOrReport(new Batch<>("load", 0, List.of(), false));
            Batch<Item> faulty = new Batch<>("load", 0, List.of(new Item(0, 1), new Item(1, 0)), true);

            assertThatIllegalArgumentException().isThrownBy(() -> texts.loadOrReport(faulty));

            BulkImport.send("load", items(2, 1), texts::loadOrReport);
            assertThat(texts.lengths()).containsExactly(1, 1);
        });
    }

    @Test
    void commandBelowLevelFiveCanStillCatchTheExceptionOfAStep() {
        run((texts, node) -> {
            BulkImport.send("load", items(4, 1), texts::load);
            texts.start("first");

            assertThat(texts.appendOrReport(2)).isEqualTo("failed");

            assertThat(texts.lengths()).containsExactly(2, 2, 2, 1);
        });
    }

    @Test
    void failedBatchIsUndoneAndTheImportResumes() {
        context(Texts.class).run(context -> {
            Texts texts = context.getBean(Texts.class);
            texts.load(new Batch<>("load", 0, List.of(), false));
            List<Item> faulty = List.of(new Item(0, 1), new Item(1, -1));

            assertThatIllegalArgumentException().isThrownBy(() -> texts.load(new Batch<>("load", 0, faulty, true)));

            assertThat(texts.lengths()).isEmpty();
            assertThatIllegalStateException()
                    .isThrownBy(() -> texts.load(new Batch<>("load", 0, faulty, true)))
                    .withMessageContaining("is FAILED");
            assertThat(BulkImport.send("load", items(2, 1), texts::load))
                    .isEqualTo(new BulkProgress("load", State.DONE, 2));
            assertThat(texts.lengths()).containsExactly(1, 1);
        });
    }

    @Test
    void changeResumesAtTheFailedEntryAndNeverRepeats() {
        run((texts, node) -> {
            BulkImport.send("load", items(2_500, 1), texts::load);
            assertThat(texts.append(-1)).isFalse();
            texts.start("first");

            assertThat(texts.append(1_500)).isTrue();
            assertThat(texts.progress()).isEqualTo(new BulkProgress("first", State.RUNNING, 1_000));
            assertThatIllegalStateException()
                    .isThrownBy(() -> texts.start("second"))
                    .withMessageContaining("'first' is still running");
            assertThatIllegalArgumentException().isThrownBy(() -> texts.append(1_500));
            assertThat(texts.append(-1)).isFalse();
            assertThat(texts.progress()).isEqualTo(new BulkProgress("first", State.FAILED, 1_500));

            texts.start("first");
            texts.stop();
            assertThat(texts.append(-1)).isFalse();
            texts.start("first");
            appendToAll(texts);
            texts.start("first");
            appendToAll(texts);
            assertThat(texts.progress()).isEqualTo(new BulkProgress("first", State.DONE, 2_500));
            assertThat(texts.lengths()).hasSize(2_500).containsOnly(2);

            texts.start("second");
            appendToAll(texts);
            assertThat(texts.lengths()).containsOnly(3);
        });
    }

    @Tag("extended")
    @Test
    void stepsWithLargeValuesStayWithinTheBound() {
        run((texts, node) -> {
            BulkImport.send("load", items(36, 1 << 20), texts::load);
            texts.start("append");

            assertThat(appendToAll(texts)).isBetween(12, 20);
            assertThat(texts.lengths()).hasSize(36).containsOnly((1 << 20) + 1);
        });
    }

    @Test
    void atomicStepOnAViewCopiesOnlyItsOwnBean() {
        run((texts, node) -> {
            BulkImport.send("load", items(1_600, 1), texts::load);
            texts.start("remove");

            assertThat(texts.removeOddBelow(1_500)).isTrue();
            assertThat(texts.removeOddBelow(1_500)).isFalse();

            assertThat(texts.lengths()).hasSize(850);
            assertThat(commands(node))
                    .last()
                    .satisfies(step ->
                            assertThat(step.getRollbackScope().getBeansList()).hasSize(1));
        });
    }

    @Test
    void importSurvivesLostAnswersACrashAndASmallEntryLimit() {
        run((texts, node) -> {
            AtomicInteger calls = new AtomicInteger();
            assertThatThrownBy(() -> BulkImport.<Item>send("load", items(500, 1), batch -> {
                        BulkProgress progress = texts.load(batch);
                        if (calls.incrementAndGet() == 6) {
                            throw new UnsupportedOperationException("crash");
                        } else if (calls.get() % 2 == 0) {
                            throw new OutcomeUnknownException("The answer was lost.");
                        }
                        return progress;
                    }))
                    .hasMessage("crash");
            assertThat(texts.lengths()).hasSizeBetween(1, 499);

            BulkProgress done = BulkImport.<Item>send("load", items(500, 1), batch -> {
                if (batch.items().size() > 10) {
                    throw new ProposalTooLargeException("too large");
                }
                return texts.load(batch);
            });

            assertThat(done).isEqualTo(new BulkProgress("load", State.DONE, 500));
            assertThat(BulkImport.send("load", items(500, 1), texts::load)).isEqualTo(done);
            assertThat(texts.lengths()).hasSize(500).containsOnly(1);
        });
    }

    @Test
    void importRejectsOtherItemsAndAnotherOrder() {
        run((texts, node) -> {
            List<Item> items =
                    IntStream.range(0, 200).mapToObj(id -> new Item(id, 1)).toList();
            List<Item> reversed =
                    IntStream.range(0, 200).mapToObj(id -> items.get(199 - id)).toList();
            Stream<Item> broken =
                    items.stream().map(item -> items.get(item.equals(items.get(100)) ? -1 : items.indexOf(item)));
            assertThatThrownBy(() -> BulkImport.send("load", broken.iterator(), texts::load))
                    .isInstanceOf(IndexOutOfBoundsException.class);
            ThrowingCallable sendReversed = () -> BulkImport.send("load", reversed.iterator(), texts::load);

            assertThatIllegalStateException()
                    .isThrownBy(sendReversed)
                    .withMessageContaining("does not begin with")
                    .withMessageContaining(
                            "safe if the import overwrites its entries, and no other command has changed")
                    .withMessageContaining("imported twice");
            assertThat(BulkImport.send("load", items.iterator(), texts::load).state())
                    .isEqualTo(State.DONE);
            assertThat(texts.lengths()).hasSize(200);
            assertThatIllegalStateException().isThrownBy(sendReversed).withMessageContaining("does not begin with");
        });
    }

    @Test
    void importRejectsItemsThatDoNotContinueTheJob() {
        run((texts, node) -> {
            assertThat(BulkImport.send("empty", items(0, 1), texts::load).state())
                    .isEqualTo(State.DONE);
            BulkImport.send("load", items(20, 1), texts::load);

            assertThatIllegalStateException()
                    .isThrownBy(() -> BulkImport.send("load", items(19, 1), texts::load))
                    .withMessageContaining("has only 19")
                    .withMessageContaining("imported twice");
            assertThatIllegalStateException()
                    .isThrownBy(() -> BulkImport.send("load", items(21, 1), texts::load))
                    .withMessageContaining("use a new name")
                    .withMessageContaining("imported twice");
            texts.load(new Batch<>("next", 0, List.of(), false));
            List<Item> one = List.of(new Item(0, 1));
            assertThatIllegalStateException()
                    .isThrownBy(() -> texts.load(new Batch<>("next", 5, one, false)))
                    .withMessageContaining("does not fit")
                    .withMessageEndingWith("or use a new name for other items.");
            assertThatIllegalStateException()
                    .isThrownBy(() -> texts.load(new Batch<>("load", 0, one, false)))
                    .withMessageContaining("the latest job is 'next'");
            texts.stop();
            assertThatIllegalStateException()
                    .isThrownBy(() -> texts.load(new Batch<>("next", 0, one, false)))
                    .withMessageContaining("STOPPED");

            assertThat(texts.lengths()).hasSize(20).containsOnly(1);
        });
    }

    @Test
    void worksInAPlainUnitTest() {
        Texts texts = new Texts();
        BulkImport.send("load", items(1_200, 1), texts::load);
        texts.start("append");

        assertThat(appendToAll(texts)).isEqualTo(2);
        assertThat(texts.lengths()).hasSize(1_200).containsOnly(2);
    }
}
