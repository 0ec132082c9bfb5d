package io.raftify.replication.journal;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.Transactions;
import io.raftify.replication.UnsupportedCommandException;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** What the start refuses, and what a command may not do with a journal. */
@NullMarked
@Tag("extended")
class JournalChecksTests {

    private static final String ALL_ATOMIC = "raftify.proposal.atomic=true";

    @Component("notes")
    static class Notes extends Journal<String> {}

    @Component("memos")
    @Formerly("notes")
    static class RenamedNotes extends Notes {}

    static class Receiver implements JournalReceiver<String> {

        private final Notes notes;
        private volatile Position position = Position.START;

        Receiver(Notes notes) {
            this.notes = notes;
        }

        @Override
        public Journal<String> journal() {
            return notes;
        }

        @Override
        public Position position() {
            return position;
        }

        @Override
        public void store(Batch<String> batch) throws Exception {
            position = batch.to();
        }
    }

    @Component("drafts")
    static class Drafts extends Journal<String> {}

    static class CopiedReceivers {
        private final PlatformTransactionManager transactions =
                new JdbcTransactionManager(new DriverManagerDataSource());

        @Bean
        JournalReceiver<String> notesTable(Notes notes) {
            return receiverOf(notes);
        }

        @Bean
        JournalReceiver<String> draftsTable(Drafts drafts) {
            return receiverOf(drafts);
        }

        private JournalReceiver<String> receiverOf(Journal<String> journal) {
            return new JdbcJournalReceiver<>(journal, "notes", transactions) {
                @Override
                protected void insert(List<Journal.Entry<String>> entries) {
                    throw new AssertionError("The start must fail first.");
                }
            };
        }
    }

    static class SecondReceiver extends Receiver {
        SecondReceiver(Notes notes) {
            super(notes);
        }
    }

    @Scope("prototype")
    static class PrototypeReceiver extends Receiver {
        PrototypeReceiver(Notes notes) {
            super(notes);
        }
    }

    static class LazyReceiver extends Receiver {
        LazyReceiver(@Lazy Notes notes) {
            super(notes);
        }
    }

    static class AsyncReceiver extends Receiver {
        AsyncReceiver(Notes notes) {
            super(notes);
        }

        @Async
        @Override
        public void store(Batch<String> batch) throws Exception {
            super.store(batch);
        }
    }

    static class CommittingReceiver extends Receiver {
        CommittingReceiver(Notes notes) {
            super(notes);
        }

        @Override
        @Transactional
        public void store(Batch<String> batch) throws Exception {
            super.store(batch);
        }
    }

    static class RollingBackReceiver extends Receiver {
        RollingBackReceiver(Notes notes) {
            super(notes);
        }

        @Override
        @Transactional(rollbackFor = Exception.class)
        public void store(Batch<String> batch) throws Exception {
            super.store(batch);
        }
    }

    static class NegativeKeepReceiver extends Receiver {
        NegativeKeepReceiver(Notes notes) {
            super(notes);
        }

        @Override
        public Duration keep() {
            return Duration.ofSeconds(-1);
        }
    }

    static Stream<Arguments> refusedContexts() {
        return Stream.of(
                Arguments.of("has no receiver", List.of(Notes.class)),
                Arguments.of("already has the receiver", List.of(Notes.class, Receiver.class, SecondReceiver.class)),
                Arguments.of(
                        "also keeps its position in the row 'notes'",
                        List.of(Notes.class, Drafts.class, CopiedReceivers.class)),
                Arguments.of("cannot be renamed", List.of(RenamedNotes.class, Receiver.class)),
                Arguments.of("not a singleton", List.of(Notes.class, PrototypeReceiver.class)),
                Arguments.of("without @Lazy", List.of(Notes.class, LazyReceiver.class)),
                Arguments.of("Remove @Async", List.of(Notes.class, AsyncReceiver.class)),
                Arguments.of("rollbackFor", List.of(Notes.class, CommittingReceiver.class, Transactions.class)),
                Arguments.of("keep() returns PT-1S", List.of(Notes.class, NegativeKeepReceiver.class)));
    }

    @ParameterizedTest
    @MethodSource("refusedContexts")
    void startRefusesAJournalThatCouldNotBeSent(String message, List<Class<?>> beans) {
        context(beans.toArray(Class<?>[]::new))
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(ReplicatedBeanException.class)
                        .hasMessageContaining(message));
    }

    @Test
    void startAcceptsATransactionThatAlwaysRollsBack() {
        context(Notes.class, RollingBackReceiver.class, Transactions.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class Desk {

        final Notes notes;

        @ReplicatedState
        private int written;

        Desk(Notes notes) {
            this.notes = notes;
        }

        @ReplicatedCommand(value = "desk.write", atomic = true)
        public void write(String note, @Nullable CommandContext context) {
            written++;
            notes.add(note, context);
        }

        @ReplicatedCommand("desk.count")
        public void count() {
            written++;
        }

        @ReplicatedQuery
        public int written() {
            return written;
        }
    }

    static class DirectDesk extends Desk {
        DirectDesk(Notes notes) {
            super(notes);
        }

        @ReplicatedCommand(value = "desk.unfit", atomic = false)
        public void unfit(CommandContext context) {
            List.of("a", "b").forEach(note -> notes.add(note, context));
        }
    }

    static class NestingDesk extends Desk {
        NestingDesk(Notes notes) {
            super(notes);
        }

        @ReplicatedCommand(value = "desk.unfit", atomic = false)
        public void unfit(CommandContext context) {
            write("a", context);
        }
    }

    static class TimerDesk extends Desk {
        TimerDesk(Notes notes) {
            super(notes);
        }

        @ReplicatedTimer(value = "desk.unfit", atomic = false)
        public void unfit(String key, CommandContext context) {
            notes.add(key, context);
        }
    }

    static class AdoptingDesk extends Desk {
        AdoptingDesk(Notes notes) {
            super(notes);
        }

        @ReplicatedCommand(value = "desk.unfit", atomic = false)
        public boolean unfit(Position to, CommandContext context) {
            return notes.continueAfter(Position.START, to, to.number(), context);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {DirectDesk.class, NestingDesk.class, TimerDesk.class, AdoptingDesk.class})
    void startRefusesAnOutermostCommandThatIsNotAtomic(Class<?> desk) {
        context(Notes.class, Receiver.class, desk)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("unfit", "Remove atomic = false")
                        .hasMessageNotContaining("count"));
    }

    static class DefaultDesk extends Desk {
        DefaultDesk(Notes notes) {
            super(notes);
        }

        @ReplicatedCommand("desk.default")
        public void countAndNote(@Nullable CommandContext context) {
            count();
            notes.add("a", context);
        }
    }

    @Test
    void commandThatIsAtomicByDefaultIsNotProposedBelowLevel5() {
        context(Notes.class, Receiver.class, DefaultDesk.class).run(context -> {
            DefaultDesk desk = context.getBean(DefaultDesk.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.setFormatLevel(4);

            assertThatThrownBy(() -> desk.countAndNote(null))
                    .isInstanceOf(UnsupportedCommandException.class)
                    .hasMessageContainingAll("'desk.default'", "atomic = true", "raftify upgrade");
            assertThat(desk.written()).isZero();
            desk.count();
            desk.write("stated", null);

            node.setFormatLevel(5);
            desk.countAndNote(null);
            assertThat(context.getBean(Notes.class).lastNumber()).isEqualTo(2);
        });
    }

    @Test
    void propertyLetsSuchACommandRunBelowLevel5() {
        context(Notes.class, Receiver.class, DefaultDesk.class)
                .withPropertyValues(ALL_ATOMIC)
                .run(context -> {
                    context.getBean(SingleMemberNode.class).setFormatLevel(4);
                    context.getBean(DefaultDesk.class).countAndNote(null);

                    assertThat(context.getBean(Notes.class).lastNumber()).isEqualTo(1);
                });
    }

    abstract static class Counter {

        @ReplicatedState
        private int count;

        protected void increment(CommandContext context) {
            count++;
            counted(count, context);
        }

        abstract void counted(int number, CommandContext context);
    }

    static class NotingCounter extends Counter {

        private final Notes notes;

        NotingCounter(Notes notes) {
            this.notes = notes;
        }

        @ReplicatedCommand(value = "noting.next", atomic = true)
        public void next(CommandContext context) {
            increment(context);
        }

        @Override
        void counted(int number, CommandContext context) {
            notes.add("Number " + number, context);
        }
    }

    static class SilentCounter extends Counter {

        @ReplicatedCommand(value = "silent.next", atomic = false)
        public void next(CommandContext context) {
            increment(context);
        }

        @Override
        void counted(int number, CommandContext context) {}
    }

    static class ReviewedDesk extends Desk {
        ReviewedDesk(Notes notes) {
            super(notes);
        }

        @ReplicatedCommand(value = "desk.reviewed", atomic = false)
        @Deterministic(value = "No caller passes a note.", ignore = Deterministic.Kind.ATOMIC)
        public void reviewed(List<String> none, CommandContext context) {
            none.forEach(note -> write(note, context));
        }
    }

    @Test
    void startAcceptsACommandThatOnlySharesCodeWithAWriterOrIsMarkedAsHarmless() {
        context(Notes.class, Receiver.class, NotingCounter.class, SilentCounter.class, ReviewedDesk.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    /** The analysis does not follow reflection. */
    static class ReflectingDesk extends Desk {
        ReflectingDesk(Notes notes) {
            super(notes);
        }

        @ReplicatedCommand("desk.hidden")
        public void hidden(@Nullable CommandContext context) {
            count();
            ReflectionUtils.invokeMethod(
                    ClassUtils.getMethod(Journal.class, "add", Object.class, CommandContext.class),
                    notes,
                    "a",
                    context);
        }
    }

    @Test
    void callThatTheAnalysisCannotSeeThrowsUnlessItsEntryIsAtomic() {
        context(Notes.class, Receiver.class, ReflectingDesk.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(4);
            ReflectingDesk desk = context.getBean(ReflectingDesk.class);

            assertThatIllegalStateException()
                    .isThrownBy(() -> desk.hidden(null))
                    .withMessageContainingAll("'desk.hidden' is not atomic", "before this call remain");
            assertThat(desk.written()).isEqualTo(1);
            assertThat(context.getBean(Notes.class).lastNumber()).isZero();

            desk.write("a", null);
            assertThat(context.getBean(Notes.class).lastNumber()).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void flagOfTheEntryDecidesWhateverTheApplyingMemberIsToldToDo(boolean entryIsAtomic) {
        context(Notes.class, OptionalReceivers.class, ReflectingDesk.class)
                .withPropertyValues("raftify.proposal.atomic=" + (entryIsAtomic ? "true" : ""))
                .run(proposer -> {
                    proposer.getBean(SingleMemberNode.class).setFormatLevel(4);
                    var unused = catchThrowable(
                            () -> proposer.getBean(ReflectingDesk.class).hidden(null));
                    byte[] entry =
                            proposer.getBean(SingleMemberNode.class).entries().get(0);

                    context(Notes.class, OptionalReceivers.class, ReflectingDesk.class)
                            .withPropertyValues("raftify.proposal.atomic=" + (entryIsAtomic ? "" : "true"))
                            .run(other -> {
                                other.getBean(SingleMemberNode.class).setFormatLevel(4);
                                other.getBean(SingleMemberNode.class)
                                        .arrives(entry)
                                        .join();

                                assertThat(other.getBean(Notes.class).lastNumber())
                                        .isEqualTo(entryIsAtomic ? 1 : 0);
                            });
                });
    }

    @Test
    void onlyTheEffectMaySayThatEntriesAreSent() {
        context(Notes.class, Receiver.class)
                .run(context -> assertThat(context.getBean(Notes.class).recordSent(Position.START, 0, "0", null))
                        .failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .withMessageContaining("only raftify's effect 'notes.send' may call"));
    }
}
