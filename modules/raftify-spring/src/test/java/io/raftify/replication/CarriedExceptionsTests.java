package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.server.ResponseStatusException;

/** Exceptions that a retry, a client and a standby rebuild from the outcome. */
@NullMarked
@SuppressWarnings("serial")
class CarriedExceptionsTests {

    private static final List<String> KINDS =
            List.of("interface", "abstract", "status", "problem", "shadow", "cause", "no cause", "decorated");

    @Test
    void aRetryGetsAnEqualException() {
        withShop(
                5,
                shop -> KINDS.forEach(kind -> {
                    Throwable first = catchThrowable(() -> shop.order(kind, kind));
                    Throwable again = catchThrowable(() -> shop.order(kind, kind));

                    assertThat(again).as(kind).isNotSameAs(first);
                    assertEqual(again, first);
                }));
    }

    @Test
    void aClientGetsAnEqualException() {
        LoopbackMember.client(Shop.class)
                .run(context -> KINDS.forEach(kind -> assertEqual(
                        catchThrowable(() -> context.getBean(Shop.class).order(kind, kind)), Shop.refusal(kind))));
    }

    private static void assertEqual(Throwable rebuilt, Throwable thrown) {
        assertThat(rebuilt).isExactlyInstanceOf(thrown.getClass()).hasMessage(thrown.getMessage());
        assertThat(((Detailed) rebuilt).details()).isEqualTo(((Detailed) thrown).details());
    }

    @Test
    void formatLevel4StoresNoSuchField() {
        withShop(4, shop -> {
            for (String kind : List.of("interface", "abstract", "problem", "shadow", "cause")) {
                assertThat(catchThrowable(() -> shop.order(kind, kind))).isInstanceOf(Detailed.class);
                assertThat(catchThrowable(() -> shop.order(kind, kind))).isInstanceOf(RemoteCommandException.class);
            }
        });
    }

    private static void withShop(int formatLevel, Consumer<Shop> test) {
        checking(DeterminismCheck.STRICT, context(Shop.class)).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(formatLevel);
            test.accept(context.getBean(Shop.class));
        });
    }

    interface Detailed {
        List<?> details();
    }

    interface Code {}

    enum Stock implements Code {
        EMPTY
    }

    record Limit(int cents) implements Code {}

    abstract static class Party {
        String name = "Ada";
    }

    static final class Customer extends Party {}

    static class Refused extends RuntimeException implements Detailed {
        private final Code code;
        private final List<Code> others;

        Refused(Code code, List<Code> others) {
            this.code = code;
            this.others = others;
        }

        @Override
        public List<?> details() {
            return List.of(code, others);
        }
    }

    static class Blocked extends RuntimeException implements Detailed {
        private final Party party = new Customer();

        @Override
        public List<?> details() {
            return List.of(party.getClass(), party.name);
        }
    }

    static class WithStatus extends RuntimeException implements Detailed {
        private final HttpStatusCode known = HttpStatus.CONFLICT;
        private final HttpStatusCode other = HttpStatusCode.valueOf(499);

        @Override
        public List<?> details() {
            return List.of(known, other);
        }
    }

    static class WithProblem extends RuntimeException implements Detailed {
        private final ProblemDetail problem = ProblemDetail.forStatusAndDetail(HttpStatus.GONE, "sold");

        @Override
        public List<?> details() {
            return List.of(problem);
        }
    }

    static class Conflict extends ResponseStatusException implements Detailed {
        private final Code reason = Stock.EMPTY;

        Conflict() {
            super(HttpStatus.CONFLICT, "sold");
        }

        @Override
        public List<?> details() {
            return List.of(reason, String.valueOf(getReason()), getStatusCode());
        }
    }

    /** Has the fields of Kotlin's {@code override val message} and {@code override val cause}. */
    static class Wrapping extends RuntimeException implements Detailed {
        private final String message = "not delivered";
        private final @Nullable Throwable cause;

        Wrapping(@Nullable Throwable cause) {
            this.cause = cause;
        }

        @Override
        public String getMessage() {
            return message;
        }

        @Override
        public synchronized @Nullable Throwable getCause() {
            return cause;
        }

        @Override
        public List<?> details() {
            return List.of(String.valueOf(cause));
        }
    }

    static class Decorated extends RuntimeException implements Detailed {
        private final int number;

        Decorated(int number, String message) {
            super(message);
            this.number = number;
        }

        @Override
        public String getMessage() {
            return "E" + number + ": " + super.getMessage() + ".";
        }

        @Override
        public List<?> details() {
            return List.of(number);
        }
    }

    static class Shop {
        @ReplicatedState
        int orders;

        @ReplicatedCommand("shop.order")
        public void order(@IdempotencyKey String key, String kind) {
            orders++;
            throw refusal(kind);
        }

        static RuntimeException refusal(String kind) {
            return switch (kind) {
                case "interface" -> new Refused(Stock.EMPTY, List.of(new Limit(5), Stock.EMPTY));
                case "abstract" -> new Blocked();
                case "status" -> new WithStatus();
                case "problem" -> new WithProblem();
                case "shadow" -> new Conflict();
                case "cause" -> new Wrapping(new IOException("no van"));
                case "no cause" -> new Wrapping(null);
                default -> new Decorated(7, "sold out");
            };
        }
    }
}
