package io.raftify.replication.stored;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.StoredMap;
import io.raftify.testnode.SingleMemberNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two versions whose values have different serialized sizes stop a command at the same write. */
@Tag("extended")
@NullMarked
class WriteBoundAcrossVersionsTests {

    private static final String TEXT = "t".repeat(5_000);

    record OldLine(int count) {}

    record OldOrder(String text, int cents, int code, List<OldLine> lines) {
        OldOrder {
            lines = List.copyOf(lines);
        }
    }

    record NewLine(long count, @Nullable String unitOfMeasurement) {}

    record Address(String country) {}

    record NewOrder(
            Optional<String> text,
            @Formerly("cents") BigDecimal priceInTheSmallestUnit,
            String code,
            Set<NewLine> lines,
            @Nullable String comment,
            String currency,
            Address address,
            List<String> tags) {
        NewOrder {
            lines = Set.copyOf(lines);
            tags = List.copyOf(tags);
        }
    }

    abstract static class Shop {

        /** A mutable object, so that a rejected command keeps its writes and shows where it stopped. */
        @ReplicatedState
        final TreeMap<String, Integer> written = new TreeMap<>();

        protected abstract void put(int key);

        @ReplicatedCommand("shop.fill")
        public void fill(int count) {
            for (int key = 0; key < count; key++) {
                put(key);
                written.put("orders", key + 1);
            }
        }

        @ReplicatedQuery
        public int written() {
            return written.getOrDefault("orders", 0);
        }
    }

    static class OldShop extends Shop {

        @ReplicatedState
        final StoredMap<Integer, OldOrder> orders = StoredMap.create();

        @Override
        protected void put(int key) {
            orders.put(key, new OldOrder(TEXT, key, key, List.of(new OldLine(1), new OldLine(2))));
        }
    }

    static class NewShop extends Shop {

        @ReplicatedState
        final StoredMap<Long, NewOrder> orders = StoredMap.create();

        @Override
        protected void put(int key) {
            orders.put(
                    (long) key,
                    new NewOrder(
                            Optional.of(TEXT),
                            BigDecimal.valueOf(key),
                            String.valueOf(key),
                            Set.of(new NewLine(1, null), new NewLine(2, "piece")),
                            null,
                            "EUR",
                            new Address("FR"),
                            List.of()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bothVersionsStopAtTheSameWrite(boolean newVersionProposes) {
        List<CommittedCommand> log = new ArrayList<>();
        List<Integer> proposerWrote = new ArrayList<>();
        List<Integer> followerWrote = new ArrayList<>();
        Class<? extends Shop> proposer = newVersionProposes ? NewShop.class : OldShop.class;
        Class<? extends Shop> follower = newVersionProposes ? OldShop.class : NewShop.class;

        context().withBean("shop", proposer).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.setFormatLevel(3);
            Shop shop = context.getBean(Shop.class);
            // The second command also counts the values that it replaces.
            for (int command = 0; command < 2; command++) {
                assertThatIllegalStateException()
                        .isThrownBy(() -> shop.fill(10_000))
                        .withMessageContaining("32 MiB");
                proposerWrote.add(shop.written());
            }
            log.addAll(node.committed());
        });
        context().withBean("shop", follower).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.setFormatLevel(3);
            for (CommittedCommand entry : log) {
                node.arrives(entry).join();
                followerWrote.add(context.getBean(Shop.class).written());
            }
        });

        assertThat(followerWrote).isEqualTo(proposerWrote);
        assertThat(proposerWrote.get(0)).isBetween(5_500, 6_500);
        assertThat(proposerWrote.get(1)).isBetween(2_800, 3_300);
    }
}
