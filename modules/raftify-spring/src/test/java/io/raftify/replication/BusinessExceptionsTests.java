package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.io.IOException;
import java.net.URI;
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
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.server.ResponseStatusException;

/** A business exception comes back as it was thrown. */
class BusinessExceptionsTests extends CallSuite {

    @Test
    @MemberOnly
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
    @MemberOnly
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
    @MemberOnly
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
    @MemberOnly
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
    @MemberOnly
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
    void fromFormatLevel3AnHttpStatusIsRebuiltForARetry() {
        context(Shop.class).run(context -> {
            node(context).setFormatLevel(3);
            Shop shop = context.getBean(Shop.class);

            for (int call = 0; call < 2; call++) {
                ResponseStatusException conflict =
                        catchThrowableOfType(ResponseStatusException.class, () -> shop.orderOrConflict("k1", "pen"));
                assertThat(conflict.getStatusCode()).isEqualTo(HttpStatus.CONFLICT);
                assertThat(conflict.getBody().getDetail()).isEqualTo("pen");
                ErrorResponseException problem =
                        catchThrowableOfType(ErrorResponseException.class, () -> shop.limit("k1", false));
                assertThat(problem.getStatusCode().value()).isEqualTo(499);
                assertThat(problem.getBody()).isEqualTo(Shop.limited(false).getBody());
                assertThat(problem.getHeaders().get("Retry-After")).containsExactly("7");
                assertThat(problem.getDetailMessageCode()).isEqualTo("shop.limited");
                assertThat(problem.getDetailMessageArguments()).containsExactly("pen", 3);
            }
        });
    }

    @Test
    void aProblemDetailThatWouldChangeIsNotRebuilt() {
        context(Shop.class).run(context -> {
            node(context).setFormatLevel(3);
            Shop shop = context.getBean(Shop.class);

            assertThat(catchThrowable(() -> shop.limit("k1", true))).hasMessageContaining("499");
            assertThat(catchThrowable(() -> shop.limit("k1", true))).isExactlyInstanceOf(RemoteCommandException.class);
        });
    }

    @Test
    void belowFormatLevel3AnHttpStatusIsKeptInWords() {
        context(Shop.class).run(context -> {
            node(context).setFormatLevel(2);
            Shop shop = context.getBean(Shop.class);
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

    void withShop(Checked<Shop> test) {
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

        @ReplicatedCommand("shop.limit")
        public void limit(@IdempotencyKey String key, boolean withList) {
            throw limited(withList);
        }

        static ErrorResponseException limited(boolean withList) {
            ProblemDetail body = ProblemDetail.forStatus(499);
            body.setType(URI.create("urn:limited"));
            body.setDetail("too many");
            body.setProperty("left", withList ? List.of(3L) : 3L);
            ErrorResponseException limited = new ErrorResponseException(
                    HttpStatusCode.valueOf(499), body, null, "shop.limited", new Object[] {"pen", 3});
            limited.getHeaders().add("Retry-After", "7");
            return limited;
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
