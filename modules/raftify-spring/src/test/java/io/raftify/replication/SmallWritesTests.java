package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.committed;
import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.testnode.SingleMemberNode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;

/** From format level 4, a command may make as many small writes as in preview 3, if the heaps of the members hold them. */
@NullMarked
@Tag("extended")
class SmallWritesTests {

    private static final int MIB = 1 << 20;

    record Letter(String text) {}

    static class Letters {

        @ReplicatedState
        final StoredMap<Integer, Letter> letters = StoredMap.create();

        @ReplicatedCommand("letters.put")
        public void put(int from, int count, int length) {
            write(from, count, length);
        }

        @ReplicatedCommand("letters.overwrite")
        public void overwrite(int times) {
            for (int i = 0; i < times; i++) {
                write(0, 1, 1);
            }
        }

        @ReplicatedCommand("letters.clear")
        public void clear(int from, int to) {
            letters.subMap(from, to).clear();
        }

        @ReplicatedTimer("letters.due")
        void due(String count) {
            write(0, Integer.parseInt(count), 1);
        }

        private void write(int from, int count, int length) {
            Letter letter = new Letter("a".repeat(length));
            for (int key = from; key < from + count; key++) {
                letters.put(key, letter);
            }
        }

        @ReplicatedQuery
        public int size() {
            return letters.size();
        }
    }

    @Test
    void commandPutsAndClearsManyTinyRecords() {
        run(4, context -> {
            Letters letters = context.getBean(Letters.class);

            letters.put(0, 105_000, 1);
            letters.put(105_000, 45_001, 1);
            letters.clear(0, 150_000);

            assertThat(letters.size()).isOne();
        });
    }

    @Test
    void timerPutsManyTinyRecords() {
        run(4, context -> {
            Script.run(context, command -> command.schedule("letters.due", "105000", Duration.ZERO));

            eventually(() ->
                    assertThat(context.getBean(PendingTimers.class).size()).isZero());
            assertThat(context.getBean(Letters.class).size()).isEqualTo(105_000);
        });
    }

    @Test
    @Tag("slow")
    void millionWritesAreTheLimit() {
        for (int times : List.of(1_000_000, 1_000_001)) {
            CommandEnvelope.Builder command = proposed(letters -> letters.overwrite(times)).toBuilder();
            // As with heaps of 2 GB, whatever the heap of this test is.
            command.getStoredWritesBuilder().setSmallWriteBytes(960L * MIB);

            assertThat(sizeAfter(command.build(), 4)).isEqualTo(times == 1_000_000 ? 1 : 0);
        }
    }

    @Test
    void smallestHeapOfAnyMemberBoundsTheWrites() {
        run(4, context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            Letters letters = context.getBean(Letters.class);
            node.announcedBy("n2", "heap", heap(129));

            assertThatIllegalStateException()
                    .isThrownBy(() -> letters.put(0, 105_000, 1))
                    .withMessageContainingAll("heap", "It changed nothing");
            assertThat(letters.size()).isZero();

            node.announcedBy("n2", "heap", heap(256));
            letters.put(0, 105_000, 1);
            assertThat(letters.size()).isEqualTo(105_000);
        });
    }

    private static byte[] heap(long mebibytes) {
        return ByteBuffer.allocate(Long.BYTES).putLong(mebibytes * MIB).array();
    }

    @ParameterizedTest
    @CsvSource({"40, 1048576, 32 MiB", "1, 9000000, 8 MiB"})
    void largeValuesAreBounded(int count, int length, String limit) {
        run(
                4,
                context -> assertThatIllegalStateException()
                        .isThrownBy(() -> context.getBean(Letters.class).put(0, count, length))
                        .withMessageContaining(limit));
    }

    /** Members of preview 4 have applied such entries, and have ignored the fields that they did not know. */
    @Test
    void level3RejectsExactlyAsPreview4() {
        run(
                3,
                context -> assertThatIllegalStateException()
                        .isThrownBy(() -> context.getBean(Letters.class).put(0, 105_000, 1))
                        .withMessage("The command was rejected: its writes to stored maps exceed 32 MiB, counting the"
                                + " values that they replace or remove. It changed nothing. Run the work in steps with"
                                + " BulkChange or BulkImport."));
    }

    @ParameterizedTest
    @CsvSource({"true, 40", "false, 0"})
    void oldEntryWithoutALimitIsStillApplied(boolean unlimited, int size) {
        CommandEnvelope.Builder command = proposed(letters -> letters.put(0, 40, MIB)).toBuilder();
        command.getStoredWritesBuilder().setUnlimited(unlimited);

        assertThat(sizeAfter(command.build(), 4)).isEqualTo(size);
    }

    /** The entry of a call. At level 3 the call itself may be rejected, which leaves the entry in the log. */
    private static CommandEnvelope proposed(Consumer<Letters> call) {
        List<CommandEnvelope> log = new ArrayList<>();
        run(3, context -> {
            Throwable unused = catchThrowable(() -> call.accept(context.getBean(Letters.class)));
            log.addAll(commands(context.getBean(SingleMemberNode.class)));
        });
        return log.get(0);
    }

    private static int sizeAfter(CommandEnvelope command, int level) {
        AtomicInteger size = new AtomicInteger();
        run(level, context -> {
            context.getBean(SingleMemberNode.class)
                    .arrives(committed(1, command.toByteArray()))
                    .join();
            size.set(context.getBean(Letters.class).size());
        });
        return size.get();
    }

    private static void run(int level, ContextConsumer<ApplicationContext> test) {
        context(Letters.class, Script.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(level);
            test.accept(context);
        });
    }
}
