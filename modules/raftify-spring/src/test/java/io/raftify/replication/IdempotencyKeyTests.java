package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.ProposalRejectedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A call that is repeated from outside, as a new call with the key of the first. */
class IdempotencyKeyTests extends CallSuite {

    private static final UUID ORDER = UUID.fromString("00000000-0000-0000-0000-000000000007");

    @Test
    void aSecondCallWithTheKeyGetsTheOutcomeOfTheFirstAndChangesNothing() {
        context(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);

            assertThat(shop.order("pen", 2, ORDER)).isEqualTo("1: 2 pen");
            assertThat(shop.order("ink", 1, UUID.randomUUID())).isEqualTo("2: 1 ink");
            assertThat(shop.order("pen", 2, ORDER)).isEqualTo("1: 2 pen");

            assertThat(shop.orders()).containsExactly("1: 2 pen", "2: 1 ink");
        });
    }

    @Test
    void aSecondCallWithTheKeyAndOtherArgumentsIsRejected() {
        context(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.order("pen", 2, ORDER);

            assertThatExceptionOfType(IdempotencyKeyReusedException.class)
                    .isThrownBy(() -> shop.order("pen", 3, ORDER))
                    .isInstanceOf(ProposalRejectedException.class)
                    .withMessageContaining("with other arguments");
            assertThat(shop.orders()).containsExactly("1: 2 pen");
        });
    }

    @Test
    void aCallWithoutAKeyIsAlwaysNew() {
        context(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);

            assertThat(shop.order("pen", 2, null)).isEqualTo("1: 2 pen");
            assertThat(shop.order("pen", 2, null)).isEqualTo("2: 2 pen");
        });
    }

    @Test
    void aBlankKeyIsRejected() {
        context(Basket.class).run(context -> {
            Basket basket = context.getBean(Basket.class);

            for (String blank : List.of("", " ")) {
                assertThatExceptionOfType(UnsupportedArgumentException.class)
                        .isThrownBy(() -> basket.pay(blank))
                        .withMessageContaining("is blank");
            }
            assertThat(basket.pay("first")).isEqualTo(1);
        });
    }

    @Test
    void theSameKeyInAnotherCommandIsAnotherKey() {
        context(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.order("pen", 2, ORDER);

            assertThat(shop.cancel(ORDER)).isEqualTo(1);
            assertThat(shop.cancel(ORDER)).isEqualTo(1);
            assertThat(shop.orders()).isEmpty();
        });
    }

    @Test
    void aRefusalOfTheBusinessIsTheOutcomeOfLaterCallsToo() {
        context(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);

            for (int call = 0; call < 2; call++) {
                assertThatExceptionOfType(IllegalArgumentException.class)
                        .isThrownBy(() -> shop.order("pen", 0, ORDER))
                        .withMessage("0 pen");
            }
            assertThat(shop.attempts()).isEqualTo(1);
        });
    }

    @Test
    void theOrderOfSetsAndMapsMakesNoOtherArguments() {
        context(Basket.class).run(context -> {
            Basket basket = context.getBean(Basket.class);
            UUID key = UUID.randomUUID();

            assertThat(basket.order(key, set("a", "b"), List.of(map("a", "b")))).isEqualTo(1);
            assertThat(basket.order(key, set("b", "a"), List.of(map("b", "a")))).isEqualTo(1);
            assertThatExceptionOfType(IdempotencyKeyReusedException.class)
                    .isThrownBy(() -> basket.order(key, set("a", "c"), List.of(map("a", "b"))));
            assertThatExceptionOfType(IdempotencyKeyReusedException.class)
                    .isThrownBy(() -> basket.order(key, set("a", "b"), List.of()));
        });
    }

    @Test
    void theOrderOfSetsAndMapsMakesNoOtherKey() {
        context(Basket.class).run(context -> {
            Basket basket = context.getBean(Basket.class);

            assertThat(basket.orderAs(new Parts(set("a", "b")))).isEqualTo(1);
            assertThat(basket.orderAs(new Parts(set("b", "a")))).isEqualTo(1);
            assertThat(basket.orderAs(new Parts(set("b", "c")))).isEqualTo(2);
        });
    }

    @Test
    void theOrderOfAListMakesOtherArguments() {
        context(Basket.class).run(context -> {
            Basket basket = context.getBean(Basket.class);
            UUID key = UUID.randomUUID();
            basket.order(key, Set.of(), List.of(map("a"), map("b")));

            assertThatExceptionOfType(IdempotencyKeyReusedException.class)
                    .isThrownBy(() -> basket.order(key, Set.of(), List.of(map("b"), map("a"))));
        });
    }

    private static Set<String> set(String... elements) {
        return new LinkedHashSet<>(List.of(elements));
    }

    private static Map<String, Integer> map(String... keys) {
        Map<String, Integer> map = new LinkedHashMap<>();
        for (String key : keys) {
            map.put(key, (int) key.charAt(0));
        }
        return map;
    }

    record Parts(Set<String> parts) {}

    static class Basket {

        @ReplicatedState
        private int orders;

        @ReplicatedCommand("basket.order")
        public int order(@IdempotencyKey UUID key, Set<String> articles, List<Map<String, Integer>> amounts) {
            return ++orders;
        }

        @ReplicatedCommand("basket.pay")
        public int pay(@IdempotencyKey String key) {
            return ++orders;
        }

        @ReplicatedCommand("basket.order-as")
        public int orderAs(@IdempotencyKey Parts parts) {
            return ++orders;
        }
    }

    static class Shop {

        @ReplicatedState
        private final List<String> orders = new ArrayList<>();

        @ReplicatedState
        private int attempts;

        @ReplicatedCommand(value = "shop.order", atomic = false)
        public String order(String article, int amount, @IdempotencyKey @Nullable UUID key) {
            attempts++;
            if (amount == 0) {
                throw new IllegalArgumentException("0 " + article);
            }
            orders.add((orders.size() + 1) + ": " + amount + " " + article);
            return orders.get(orders.size() - 1);
        }

        @ReplicatedCommand("shop.cancel")
        public int cancel(@IdempotencyKey UUID key) {
            int cancelled = orders.size();
            orders.clear();
            return cancelled;
        }

        @ReplicatedQuery
        public List<String> orders() {
            return List.copyOf(orders);
        }

        @ReplicatedQuery
        public int attempts() {
            return attempts;
        }
    }
}
