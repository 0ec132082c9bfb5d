package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/** A business exception comes back as it was thrown. */
class BusinessExceptionsTests {

    @Test
    void theCallerGetsTheVeryExceptionThatItsBeanThrew() {
        withShop(shop -> {
            SoldOut thrown = catchThrowableOfType(SoldOut.class, () -> shop.sell("pen"));

            assertThat(thrown).isSameAs(Shop.lastThrown).hasMessage("sold out: pen");
            assertThat(thrown.left).isEqualTo(3);
            assertThat(thrown).hasCauseExactlyInstanceOf(IOException.class);
            assertThat(thrown.getSuppressed()).hasSize(1);
        });
    }

    @Test
    void theCallerOfAPromiseGetsItToo() {
        withShop(shop -> {
            CompletableFuture<Throwable> failure = shop.sellLater("pen").handle((value, thrown) -> thrown);

            assertThat(failure.get(30, TimeUnit.SECONDS)).isSameAs(Shop.lastThrown);
        });
    }

    @Test
    void anExceptionOfAnyConstructorAndAnyFieldsComesBack() {
        withShop(shop -> {
            ResponseStatusException thrown =
                    catchThrowableOfType(ResponseStatusException.class, () -> shop.conflict("pen"));

            assertThat(thrown.getStatusCode()).isEqualTo(HttpStatus.CONFLICT);
            assertThat(thrown.getReason()).isEqualTo("pen");
        });
    }

    @Test
    void itsTraceLeadsFromWhereItWasThrownToWhereTheCommandWasCalled() {
        withShop(shop -> {
            Throwable thrown = catchThrowable(() -> shop.sell("pen"));
            Throwable asError = catchThrowable(() -> shop.failAnAssertion("pen"));

            assertThat(methods(thrown)).containsSubsequence("refuse", "sell", "withShop");
            assertThat(asError).isExactlyInstanceOf(RemoteCommandException.class);
            assertThat(methods(asError)).containsSubsequence("failAnAssertion", "withShop");
        });
    }

    @Test
    void anExceptionThatIsThrownAgainAndAgainDoesNotGrow() {
        withShop(shop -> {
            Throwable first = catchThrowable(() -> shop.close(true));
            int frames = first.getStackTrace().length;

            Throwable second = catchThrowable(() -> shop.close(false));

            assertThat(second).isSameAs(first);
            assertThat(second.getStackTrace()).hasSize(frames);
            assertThat(second.getSuppressed()).isEmpty();
        });
    }

    @Test
    void toldAgainItIsAnotherOneThatIsEqual() {
        withShop(shop -> {
            SoldOut first = catchThrowableOfType(SoldOut.class, () -> shop.order("k1", "pen"));
            SoldOut again = catchThrowableOfType(SoldOut.class, () -> shop.order("k1", "pen"));

            assertThat(again).isNotSameAs(first).hasMessage("sold out: pen");
            assertThat(again.left).isEqualTo(3);
            assertThat(again.others).containsExactly("ink");
            assertThat(again).hasCauseExactlyInstanceOf(IOException.class).hasRootCauseMessage("no delivery");
        });
    }

    @Test
    void toldAgainAnOverlongMessageIsCut() {
        withShop(shop -> {
            String sku = "x".repeat(100_000);

            assertThat(catchThrowable(() -> shop.order("k1", sku))).hasMessage("sold out: " + sku);
            assertThat(catchThrowable(() -> shop.order("k1", sku)).getMessage())
                    .hasSize(8_193)
                    .endsWith("x…");
        });
    }

    @Test
    void toldAgainItIsInWordsWhereItsFieldsCannotBeWritten() {
        withShop(shop -> {
            assertThat(catchThrowable(() -> shop.orderOrConflict("k1", "pen")))
                    .isExactlyInstanceOf(ResponseStatusException.class);

            assertThat(catchThrowable(() -> shop.orderOrConflict("k1", "pen")))
                    .isExactlyInstanceOf(RemoteCommandException.class)
                    .hasMessageContaining("ResponseStatusException: 409 CONFLICT \"pen\"");
        });
    }

    @Test
    void whatItHoldsOfTheStateIsACopy() {
        withShop(shop -> {
            Reserved thrown = catchThrowableOfType(Reserved.class, () -> shop.reserve("pen"));

            assertThat(thrown.reservation.amount).isEqualTo(1);
            thrown.reservation.amount = 7;
            assertThat(catchThrowableOfType(Reserved.class, () -> shop.reserve("pen")).reservation.amount)
                    .isEqualTo(1);
        });
    }

    private static List<String> methods(Throwable thrown) {
        return Arrays.stream(thrown.getStackTrace())
                .map(StackTraceElement::getMethodName)
                .toList();
    }

    private static void withShop(Checked<Shop> test) {
        context(Shop.class).run(context -> test.accept(context.getBean(Shop.class)));
    }

    interface Checked<T> {
        void accept(T value) throws Exception;
    }

    static class SoldOut extends RuntimeException {

        private final int left;
        private final List<String> others;

        SoldOut(String sku, int left, List<String> others) {
            super("sold out: " + sku, new IOException("no delivery"));
            this.left = left;
            this.others = others;
        }
    }

    static class Reserved extends RuntimeException {

        private final Reservation reservation;

        Reserved(Reservation reservation) {
            this.reservation = reservation;
        }
    }

    static class Reservation {
        int amount = 1;
    }

    static class Shop {

        private static final RuntimeException CLOSED = new IllegalStateException("closed");

        static volatile @Nullable Exception lastThrown;

        @ReplicatedState
        private final Map<String, Reservation> reserved = new TreeMap<>(Map.of("pen", new Reservation()));

        @ReplicatedCommand("shop.sell")
        public void sell(String sku) {
            throw refuse(sku);
        }

        @ReplicatedCommand("shop.sell-later")
        public CompletableFuture<Integer> sellLater(String sku) {
            return CompletableFuture.failedFuture(refuse(sku));
        }

        @ReplicatedCommand("shop.order")
        public void order(@IdempotencyKey String key, String sku) {
            throw refuse(sku);
        }

        private static SoldOut refuse(String sku) {
            SoldOut refusal = new SoldOut(sku, 3, new ArrayList<>(List.of("ink")));
            refusal.addSuppressed(new IOException("nor elsewhere"));
            lastThrown = refusal;
            return refusal;
        }

        @ReplicatedCommand("shop.conflict")
        public void conflict(String sku) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, sku);
        }

        @ReplicatedCommand("shop.order-or-conflict")
        public void orderOrConflict(@IdempotencyKey String key, String sku) {
            conflict(sku);
        }

        @ReplicatedCommand("shop.fail-an-assertion")
        public void failAnAssertion(String sku) {
            throw new AssertionError(sku);
        }

        @ReplicatedCommand("shop.close")
        public void close(boolean first) {
            if (first) {
                CLOSED.fillInStackTrace();
            }
            throw CLOSED;
        }

        @ReplicatedCommand("shop.reserve")
        public void reserve(String sku) {
            throw new Reserved(reserved.get(sku));
        }
    }
}
