package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.StateSnapshot;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What an inner command has really written decides whether its refusal can be caught, and all members decide alike. */
@NullMarked
class InnerWritesTests {

    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Its {@code equals} ignores the text. */
    record Label(int id, String text) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Label label && label.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    static final class Order {
        String status = "open";
        Label label = new Label(1, "first");
        final Set<Integer> seats = new HashSet<>();
    }

    enum Step {
        NOTHING,
        ABSENT_KEY_REMOVED,
        PRESENT_KEY_KEPT,
        NO_ELEMENT_MATCHES,
        EMPTY_QUEUE_POLLED,
        EQUAL_TEXT_ASSIGNED,
        EQUAL_RECORD_ASSIGNED,
        HASH_TABLE_GROWN_AND_EMPTIED,
        EQUAL_ROW_STORED,

        FIELD_OF_BEAN,
        FIELD_OF_ENTITY,
        IGNORED_PART_OF_RECORD,
        NESTED_COLLECTION,
        VALUE_REPLACED,
        ELEMENT_REPLACED,
        ELEMENTS_REMOVED,
        QUEUE,
        ROW,
        TIMER,
        EVENT,
        STREAMED_STATE,
        DEEPER_COMMAND,
        ARGUMENT
    }

    static class Tally implements StreamedState {
        private int count;

        @ReplicatedCommand("tally.add")
        public void add() {
            count++;
        }

        @Override
        public StateSnapshot snapshot() {
            int captured = count;
            return out -> out.write(captured);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = in.read();
        }
    }

    static class Desk {
        @ReplicatedState
        int served;

        @ReplicatedCommand("desk.serve")
        public void serve() {
            served++;
        }
    }

    static class Shop {
        @ReplicatedState
        private final Map<String, Order> orders = new TreeMap<>(Map.of("a", new Order()));

        @ReplicatedState
        private final Map<String, Integer> stock = new HashMap<>(Map.of("pen", 1));

        @ReplicatedState
        private final List<String> names = new ArrayList<>(List.of("ann"));

        @ReplicatedState
        private final Deque<String> waiting = new ArrayDeque<>();

        @ReplicatedState
        private final StoredMap<String, String> rows = StoredMap.create();

        @ReplicatedState
        int calls;

        private final Tally tally;
        private final Desk desk;

        Shop(Tally tally, Desk desk) {
            this.tally = tally;
            this.desk = desk;
        }

        @ReplicatedCommand("shop.open")
        public void open() {
            rows.put("row", "first");
        }

        @ReplicatedCommand("shop.attempt")
        public void attempt(Step step, Order given, @Nullable CommandContext context) {
            Order order = requireNonNull(orders.get("a"));
            switch (step) {
                case NOTHING -> {}
                case ABSENT_KEY_REMOVED -> stock.remove("ink");
                case PRESENT_KEY_KEPT -> stock.putIfAbsent("pen", 2);
                case NO_ELEMENT_MATCHES -> names.removeIf(String::isEmpty);
                case EMPTY_QUEUE_POLLED -> waiting.poll();
                case EQUAL_TEXT_ASSIGNED -> order.status = "open";
                case EQUAL_RECORD_ASSIGNED -> order.label = new Label(1, "first");
                case HASH_TABLE_GROWN_AND_EMPTIED -> {
                    IntStream.range(100, 200).forEach(order.seats::add);
                    order.seats.removeIf(seat -> seat >= 100);
                }
                case EQUAL_ROW_STORED -> rows.put("row", "first");
                case ARGUMENT -> given.status = "checked";
                case FIELD_OF_BEAN -> calls++;
                case FIELD_OF_ENTITY -> order.status = "paid";
                case IGNORED_PART_OF_RECORD -> order.label = new Label(1, "second");
                case NESTED_COLLECTION -> order.seats.add(2);
                case VALUE_REPLACED -> stock.merge("pen", 1, Integer::sum);
                case ELEMENT_REPLACED -> names.set(0, "bob");
                case ELEMENTS_REMOVED -> names.removeIf("ann"::equals);
                case QUEUE -> waiting.add("bob");
                case ROW -> rows.put("row", "second");
                case TIMER -> requireNonNull(context).schedule("shop.close", "a", Duration.ofDays(1));
                case EVENT -> requireNonNull(context).publish("opened");
                case STREAMED_STATE -> tally.add();
                case DEEPER_COMMAND -> desk.serve();
            }
            throw new Refused();
        }

        @ReplicatedTimer("shop.close")
        public void close(String id) {
            orders.remove(id);
        }

        @ReplicatedCommand("shop.seat")
        public void seat(int seat) {
            requireNonNull(orders.get("a")).seats.add(seat);
        }
    }

    static class Batch {
        @ReplicatedState
        private final List<List<Order>> drafts = new ArrayList<>();

        private final Shop shop;

        Batch(Shop shop) {
            this.shop = shop;
        }

        /** Its own writes, and those of an earlier inner command, do not count. */
        @ReplicatedCommand("batch.run")
        public void run(Step step) {
            Order given = new Order();
            drafts.add(List.of(given));
            shop.seat(17);
            shop.seat(1 + 2 * drafts.size());
            try {
                shop.attempt(step, given, null);
            } catch (Refused skipped) {
                drafts.add(List.of());
            }
        }

        @ReplicatedQuery
        public int drafts() {
            return drafts.size();
        }
    }

    @Test
    void refusalIsCaughtOnlyIfNothingHasChanged() {
        context(Tally.class, Desk.class, Shop.class, Batch.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            Batch batch = context.getBean(Batch.class);
            context.getBean(Shop.class).open();

            assertVerdicts(batch);
            node.restore(node.writeSnapshot());
            assertVerdicts(batch);
        });
    }

    private static void assertVerdicts(Batch batch) {
        EnumSet<Step> harmless = EnumSet.range(Step.NOTHING, Step.EQUAL_ROW_STORED);
        int before = batch.drafts();
        harmless.forEach(batch::run);
        for (Step write : EnumSet.complementOf(harmless)) {
            assertThatExceptionOfType(Refused.class).as(write.name()).isThrownBy(() -> batch.run(write));
        }
        assertThat(batch.drafts()).isEqualTo(before + 2 * harmless.size());
    }
}
