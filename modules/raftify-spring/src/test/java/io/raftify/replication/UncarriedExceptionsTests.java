package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.failure;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/** The start refuses an exception that a retry, a client or a standby could not rebuild. */
@NullMarked
@SuppressWarnings("serial")
class UncarriedExceptionsTests {

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(
            classes = {
                Direct.class,
                Supplied.class,
                InLambda.class,
                InFuture.class,
                Rethrown.class,
                PassedToHelper.class,
                SuppliedToHelper.class,
                Constant.class,
                Subclass.class,
                AmongMany.class
            })
    void theStartNamesTheClassTheFieldAndTheRemedy(Class<?> bean) {
        assertThat(findings(context(bean)))
                .contains(
                        "UncarriedExceptionsTests.java:",
                        Invalid.class.getName(),
                        "Invalid.value",
                        "RemoteCommandException",
                        "declare their class",
                        "transient");
    }

    @Test
    void eachCauseHasItsOwnRemedy() {
        assertThat(findings(context(Unusual.class)))
                .contains(
                        "Make Inner a static class", "SQLException.vendorCode", "Let Rejected extend RuntimeException");
    }

    @ParameterizedTest
    @ValueSource(classes = {Caught.class, Wrapped.class, WithoutCaller.class, Carried.class, Reviewed.class})
    void correctProgramsStart(Class<?> bean) {
        assertThat(findings(context(bean))).isEmpty();
    }

    @Test
    void warnLetsTheUnchangedBuildStart() {
        assertThat(failure(checking(DeterminismCheck.WARN, context(Direct.class))))
                .isEmpty();
    }

    static class Invalid extends RuntimeException {
        final Object value = "x";
    }

    static class InvalidName extends Invalid {}

    private static void validate(int amount) {
        if (amount < 0) {
            throw new Invalid();
        }
    }

    private static void require(boolean condition, RuntimeException otherwise) {
        if (!condition) {
            throw otherwise;
        }
    }

    static class Bean {
        @ReplicatedState
        int count;
    }

    static class Direct extends Bean {
        @ReplicatedCommand("run")
        public void run(int amount) {
            validate(amount);
        }
    }

    static class Supplied extends Bean {
        @ReplicatedCommand("run")
        public String run(@Nullable String name) {
            return Optional.ofNullable(name).orElseThrow(Invalid::new);
        }
    }

    static class InLambda extends Bean {
        @ReplicatedCommand("run")
        public void run(List<Integer> amounts) {
            amounts.forEach(amount -> validate(amount));
        }
    }

    static class InFuture extends Bean {
        @ReplicatedCommand("run")
        public CompletableFuture<Integer> run() {
            return CompletableFuture.failedFuture(new Invalid());
        }
    }

    static class Rethrown extends Bean {
        @ReplicatedCommand("run")
        public void run(int amount) {
            try {
                validate(amount);
            } catch (Invalid invalid) {
                if (amount < -1) {
                    throw invalid;
                }
            }
        }
    }

    static class PassedToHelper extends Bean {
        @ReplicatedCommand("run")
        public void run(int amount) {
            require(amount > 0, new Invalid());
        }
    }

    static class SuppliedToHelper extends Bean {
        @ReplicatedCommand("run")
        public String run(@Nullable String name) {
            return present(name, () -> new Invalid());
        }

        private static String present(@Nullable String name, Supplier<? extends RuntimeException> otherwise) {
            return Optional.ofNullable(name).orElseThrow(otherwise);
        }
    }

    static class Constant extends Bean {
        @SuppressWarnings("StaticAssignmentOfThrowable")
        private static final RuntimeException INVALID = new Invalid();

        @ReplicatedCommand("run")
        public void run() {
            throw INVALID;
        }
    }

    static class Subclass extends Bean {
        @ReplicatedCommand("run")
        public void run() {
            throw new InvalidName();
        }
    }

    /** Has more classes of exceptions than the summary of a method keeps apart. */
    static class AmongMany extends Bean {
        @ReplicatedCommand("run")
        public void run(int kind) {
            switch (kind) {
                case 0 -> throw new IllegalStateException();
                case 1 -> throw new IllegalArgumentException();
                case 2 -> throw new UnsupportedOperationException();
                case 3 -> throw new ArithmeticException();
                case 4 -> throw new SecurityException();
                case 5 -> throw new NumberFormatException();
                case 6 -> throw new IndexOutOfBoundsException();
                case 7 -> throw new ClassCastException();
                case 8 -> throw new NullPointerException();
                case 9 -> throw new ArrayStoreException();
                case 10 -> throw new NegativeArraySizeException();
                case 11 -> throw new IllegalCallerException();
                case 12 -> throw new IllegalMonitorStateException();
                case 13 -> throw new StringIndexOutOfBoundsException();
                case 14 -> throw new ArrayIndexOutOfBoundsException();
                case 15 -> throw new IllegalThreadStateException();
                case 16 -> throw new LayerInstantiationException();
                default -> validate(kind);
            }
        }
    }

    static class Rejected extends SQLException {}

    static class Unusual extends Bean {
        @SuppressWarnings("ClassCanBeStatic")
        class Inner extends RuntimeException {}

        @ReplicatedCommand("run")
        public void run(int amount) throws SQLException {
            if (amount > 0) {
                throw new Inner();
            }
            throw new Rejected();
        }
    }

    static class Caught extends Bean {
        @ReplicatedCommand("run")
        public boolean run(List<Integer> amounts) {
            try {
                amounts.forEach(UncarriedExceptionsTests::validate);
                require(!amounts.isEmpty(), new Invalid());
                return true;
            } catch (Invalid invalid) {
                return false;
            }
        }
    }

    static class Wrapped extends Bean {
        @ReplicatedCommand("run")
        public void run(int amount) {
            require(amount != 1, new IllegalStateException(new Invalid()));
            try {
                validate(amount);
            } catch (RuntimeException invalid) {
                throw new IllegalArgumentException("Not valid", invalid);
            }
        }
    }

    static class WithoutCaller extends Bean {
        @ReplicatedTimer("expire")
        void expire(String key) {
            throw new Invalid();
        }

        @ReplicatedQuery
        public int check(int amount) {
            validate(amount);
            return amount;
        }
    }

    static class NotFound extends ResponseStatusException {
        final String id;
        final transient Object context = "x";

        NotFound(String id, Throwable cause) {
            super(HttpStatus.NOT_FOUND, id, cause);
            this.id = id;
        }
    }

    static class Carried extends Bean {
        @ReplicatedCommand("run")
        public void run(String id) {
            if (id.isEmpty()) {
                throw new ResponseStatusException(HttpStatus.BAD_REQUEST);
            }
            throw new NotFound(id, new IllegalStateException());
        }
    }

    static class Reviewed extends Bean {
        @Deterministic(value = "the amount is never negative", ignore = Deterministic.Kind.EXCEPTION)
        @ReplicatedCommand("run")
        public void run(int amount) {
            validate(Math.max(0, amount));
        }
    }
}
