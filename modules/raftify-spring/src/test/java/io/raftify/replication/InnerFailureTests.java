package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Preconditions;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.Deterministic.Kind;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import io.raftify.testnode.SingleMemberNode;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.commons.lang3.Validate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;
import reactor.core.publisher.Mono;

/** A command fails, even if it catches the exception, when half of a command that it has called could stay. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class InnerFailureTests {

    static final class SoldOut extends RuntimeException {

        private static final long serialVersionUID = 1;
    }

    enum Fault {
        OWN_CLASS,
        THROW,
        OR_ELSE_THROW,
        SUPPLIED,
        REQUIRE_NON_NULL,
        SPRING,
        GUAVA,
        COMMONS,
        VALUE_OF,
        DIVISION,
        NULL_POINTER,
        GENERATED_NULL_CHECK,
        LONG_KEY
    }

    static class Inner {

        @ReplicatedState
        private final List<String> rows = new ArrayList<>();

        @ReplicatedState
        private @Nullable String missing;

        /** It fails on purpose only before its write. */
        @ReplicatedCommand("inner.check-first")
        @SuppressWarnings("NullAway")
        public void checkFirst(Fault fault, @Nullable CommandContext context) {
            switch (fault) {
                case OWN_CLASS -> throw new SoldOut();
                case THROW -> throw new IllegalArgumentException("refused");
                case OR_ELSE_THROW -> missing = Optional.ofNullable(missing).orElseThrow();
                case SUPPLIED -> missing = Optional.ofNullable(missing).orElseThrow(IllegalStateException::new);
                case REQUIRE_NON_NULL -> Objects.requireNonNull(missing);
                case SPRING -> Assert.notNull(missing, "refused");
                case GUAVA -> Preconditions.checkNotNull(missing);
                case COMMONS -> Validate.notNull(missing, "refused");
                default -> {}
            }
            rows.add(fault.name());
            switch (fault) {
                case VALUE_OF -> rows.add(DayOfWeek.valueOf("someday").name());
                case DIVISION -> rows.add("share " + 1 / (rows.size() - 1));
                case NULL_POINTER -> rows.add(missing.strip());
                case GENERATED_NULL_CHECK -> rows.removeIf(missing::equals);
                default -> context.schedule("unknown", "k".repeat(1_000), Duration.ZERO);
            }
        }

        @ReplicatedCommand("inner.write-first")
        public void writeFirst() {
            rows.add("half");
            throw new SoldOut();
        }

        @ReplicatedCommand("inner.future")
        public CompletableFuture<Integer> future(boolean writes) {
            rows.addAll(writes ? List.of("half") : List.of());
            return CompletableFuture.failedFuture(new SoldOut());
        }

        @ReplicatedCommand("inner.mono")
        public Mono<Integer> mono() {
            rows.add("half");
            return Mono.error(new SoldOut());
        }

        @ReplicatedCommand("inner.refusing-future")
        public CompletableFuture<Integer> refusingFuture() {
            if (rows.isEmpty()) {
                return CompletableFuture.failedFuture(new IllegalStateException("refused"));
            }
            rows.clear();
            return CompletableFuture.completedFuture(0);
        }

        @ReplicatedCommand("inner.read")
        public String read() {
            return rows.get(0);
        }

        @ReplicatedQuery
        public List<String> rows() {
            return List.copyOf(rows);
        }
    }

    @Component("notes")
    static class Notes extends Journal<String> {}

    record Receiver(Notes journal) implements JournalReceiver<String> {

        @Override
        public Position position() {
            return Position.START;
        }

        @Override
        public void store(Journal.Batch<String> batch) {}
    }

    static class Outer {

        @ReplicatedState
        private int caught;

        private final Inner inner;
        private final Notes notes;

        Outer(Inner inner, Notes notes) {
            this.inner = inner;
            this.notes = notes;
        }

        @ReplicatedCommand(value = "outer.check-first", atomic = true)
        public void checkFirst(Fault fault) {
            attempt(() -> inner.checkFirst(fault, null));
        }

        @ReplicatedCommand(value = "outer.keeping", atomic = false)
        public void keeping(Fault fault) {
            attempt(() -> inner.checkFirst(fault, null));
        }

        @ReplicatedCommand("outer.write-first")
        public void writeFirst() {
            attempt(inner::writeFirst);
        }

        @Deterministic(value = "the row is harmless", ignore = Kind.ATOMIC)
        @ReplicatedCommand("outer.reviewed")
        public void reviewed(boolean onPurpose) {
            attempt(onPurpose ? inner::writeFirst : () -> inner.checkFirst(Fault.DIVISION, null));
        }

        @Deterministic("reviewed for another reason")
        @ReplicatedCommand("outer.all-kinds")
        public void allKinds() {
            attempt(inner::writeFirst);
        }

        @ReplicatedCommand("outer.replace")
        public void replace() {
            attempt(inner::writeFirst);
            throw new IllegalArgumentException("replaced");
        }

        @ReplicatedCommand("outer.read")
        public void read() {
            attempt(inner::read);
        }

        @ReplicatedCommand("outer.future")
        public int future() {
            return inner.future(true).exceptionally(refused -> ++caught).getNow(0);
        }

        @ReplicatedCommand("outer.mono")
        public Mono<Integer> mono() {
            return inner.mono().onErrorReturn(0);
        }

        @ReplicatedCommand("outer.refusing-future")
        public CompletableFuture<Integer> refusingFuture() {
            return inner.refusingFuture().exceptionally(refused -> ++caught);
        }

        @ReplicatedCommand("outer.journal")
        @SuppressWarnings("NullAway")
        public void journal(@Nullable CommandContext context) {
            attempt(() -> notes.add(null, context));
            attempt(() -> notes.continueAfter(new Position(1, 1), new Position(2, 2), 1, context));
            attempt(() -> notes.continueAfter(Position.START, new Position(2, 2), 1, context));
        }

        @ReplicatedQuery
        public int caught() {
            return caught;
        }

        private void attempt(Runnable action) {
            try {
                action.run();
            } catch (RuntimeException refused) {
                caught++;
            }
        }
    }

    @Test
    void aRefusalBeforeTheFirstWriteCanBeCaught() {
        run((outer, inner) -> {
            Set<Fault> refusals = EnumSet.range(Fault.OWN_CLASS, Fault.COMMONS);
            refusals.forEach(outer::checkFirst);
            assertThat(outer.refusingFuture()).succeedsWithin(Duration.ofMinutes(1));

            assertThat(outer.caught()).isEqualTo(refusals.size() + 1);
        });
    }

    @Test
    void anAccidentFailsTheOuterCommand() {
        run((outer, inner) -> {
            assertThatThrownBy(() -> outer.checkFirst(Fault.VALUE_OF)).hasMessageContaining("No enum constant");
            assertThatThrownBy(() -> outer.checkFirst(Fault.DIVISION)).isInstanceOf(ArithmeticException.class);
            assertThatThrownBy(() -> outer.checkFirst(Fault.NULL_POINTER)).isInstanceOf(NullPointerException.class);
            assertThatThrownBy(() -> outer.checkFirst(Fault.GENERATED_NULL_CHECK))
                    .isInstanceOf(NullPointerException.class);
            assertThatIllegalArgumentException().isThrownBy(() -> outer.checkFirst(Fault.LONG_KEY));

            assertThat(outer.caught()).isZero();
            assertThat(inner.rows()).isEmpty();
        });
    }

    @Test
    void aRefusalAfterAWriteFailsTheOuterCommandAndSaysWhy(CapturedOutput output) {
        run((outer, inner) -> {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(outer::writeFirst)
                        .isInstanceOf(SoldOut.class)
                        .satisfies(thrown -> assertThat(thrown.getSuppressed()[0])
                                .hasMessageContainingAll(
                                        "'outer.write-first'",
                                        "although it caught",
                                        "'inner.write-first'",
                                        "it had changed the state"));
            }
            assertThatThrownBy(outer::future).isInstanceOf(SoldOut.class);
            assertThatThrownBy(() -> outer.mono().block()).isInstanceOf(SoldOut.class);

            assertThat(outer.caught()).isZero();
            assertThat(inner.rows()).isEmpty();
        });

        assertThat(output).containsOnlyOnce("(Outer.writeFirst()) failed and was rolled back");
    }

    @Test
    void anotherExceptionOfTheOuterCommandIsTheOutcome() {
        run((outer, inner) -> {
            assertThatIllegalArgumentException().isThrownBy(outer::replace).withMessage("replaced");
            assertThat(inner.rows()).isEmpty();
        });
    }

    @Test
    void anyExceptionOfACommandThatCannotWriteCanBeCaught() {
        run((outer, inner) -> {
            outer.read();
            assertThat(outer.caught()).isEqualTo(1);
        });
    }

    @Test
    void aReviewKeepsNoHalf() {
        run((outer, inner) -> {
            assertThatThrownBy(outer::allKinds).isInstanceOf(SoldOut.class);
            assertThatThrownBy(() -> outer.reviewed(false)).isInstanceOf(ArithmeticException.class);
            assertThatThrownBy(() -> outer.reviewed(true)).isInstanceOf(SoldOut.class);

            assertThat(inner.rows()).isEmpty();
        });
    }

    @Test
    void theRefusalsOfAJournalCanBeCaught() {
        context(Inner.class, Outer.class, Notes.class, Receiver.class).run(context -> {
            Outer outer = context.getBean(Outer.class);
            outer.journal(null);
            assertThat(outer.caught()).isEqualTo(3);
        });
    }

    @Test
    void anEntryThatIsNotAtomicKeepsTheHalf() {
        run((outer, inner) -> {
            outer.keeping(Fault.DIVISION);
            assertThat(inner.rows()).containsExactly("DIVISION");
        });
    }

    @Test
    void anEntryBelowLevel5KeepsTheHalf() {
        context(Inner.class, Outer.class, Notes.class, Receiver.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(4);
            context.getBean(Outer.class).checkFirst(Fault.DIVISION);
            assertThat(context.getBean(Inner.class).rows()).containsExactly("DIVISION");
        });
    }

    private static void run(BiConsumer<Outer, Inner> test) {
        context(Inner.class, Outer.class, Notes.class, Receiver.class)
                .run(context -> test.accept(context.getBean(Outer.class), context.getBean(Inner.class)));
    }
}
