package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.FormatFeature;
import io.raftify.replication.wire.LeaderNote;
import io.raftify.seam.Referee;
import io.raftify.testnode.SingleMemberNode;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.Validator;
import jakarta.validation.constraints.Positive;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;

/** Advice on which a helper of a command depends for a right result. */
@Tag("extended")
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class AdviceOfHelpersTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ExecutorService requests = Executors.newCachedThreadPool();

    @AfterEach
    void stopRequests() {
        requests.shutdownNow();
    }

    private static void with(ContextConsumer<AssertableApplicationContext> test, Class<?>... beans) {
        context(beans).withPropertyValues("pen.limit=1").run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(FormatFeature.NESTED_ADVICE.level());
            test.accept(context);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {LimitedMethod.class, LimitedClass.class, Rejecting.class, LimitedByProperty.class})
    void aCommandWaitsForARequestThatHoldsTheLimit(Class<?> limited) {
        with(
                context -> {
                    Pen pen = context.getBean(Pen.class);
                    CompletableFuture<String> entered = new CompletableFuture<>();
                    CompletableFuture<String> rest = new CompletableFuture<>();
                    Future<String> request = requests.submit(() -> pen.write("request", () -> {
                        entered.complete("");
                        return rest.join();
                    }));
                    assertThat(entered).succeedsWithin(PATIENCE);

                    Journal.APPLYING.set(null);
                    Future<String> command =
                            requests.submit(() -> context.getBean(Journal.class).add("command"));
                    await().atMost(PATIENCE).until(() -> command.isDone() || Journal.isWaitingInPen());
                    rest.complete("!");

                    assertThat(command).succeedsWithin(PATIENCE).isEqualTo("command.");
                    assertThat(request).succeedsWithin(PATIENCE).isEqualTo("request!");
                },
                NestedAdviceTests.Resilient.class,
                Journal.class,
                limited);
    }

    @Test
    void aLimitThatGuardsNothingDoesNotBlockTheCommandOfItsHolder(CapturedOutput output) {
        with(
                context -> {
                    assertThat(requests.submit(context.getBean(Checkout.class)::buy))
                            .succeedsWithin(PATIENCE)
                            .isEqualTo(6);
                    assertThat(output).contains("@ConcurrencyLimit on Checkout.price(int) is skipped");
                },
                NestedAdviceTests.Resilient.class,
                Till.class,
                Checkout.class);
    }

    @Test
    void aLimitThatGuardsAFieldOfAnotherClassIsKept(CapturedOutput output) {
        with(
                context -> {
                    Stamps stamps = context.getBean(Stamps.class);
                    Future<?> request = requests.submit(() -> {
                        while (!Thread.currentThread().isInterrupted()) {
                            stamps.stamp("request");
                        }
                    });
                    for (int i = 0; i < 200; i++) {
                        assertThat(context.getBean(Letters.class).send("c" + i)).isEqualTo("c" + i);
                    }
                    request.cancel(true);
                    assertThat(output).doesNotContain("is skipped");
                },
                NestedAdviceTests.Resilient.class,
                Letters.class,
                Stamps.class);
    }

    @ParameterizedTest
    @ValueSource(classes = {WithEnum.class, WithProvider.class, WithSubclass.class})
    void aLimitIsKeptIfTheGuardedObjectIsHidden(Class<?> limited, CapturedOutput output) {
        with(
                context -> assertThat(output).doesNotContain("is skipped").doesNotContain("can block all commands"),
                NestedAdviceTests.Resilient.class,
                Measures.class,
                Buffer.class,
                limited);
    }

    @Test
    void theStartWarnsOfAKeptLimitAroundAReplicatedBean(CapturedOutput output) {
        with(
                context -> assertThat(output).contains("WithCallback.size()", "can block all commands"),
                NestedAdviceTests.Resilient.class,
                Measures.class,
                WithCallback.class);
    }

    @Test
    void anEvictionBeforeTheInvocationUsesTheFormerKey() {
        with(
                context -> {
                    Owners owners = context.getBean(Owners.class);
                    Desk desk = context.getBean(Desk.class);
                    assertThat(owners.owns("ann", desk)).isTrue();

                    desk.reassign("bob");

                    assertThat(owners.owns("ann", desk)).isFalse();
                },
                NestedAdviceTests.Caching.class,
                Desk.class,
                Owners.class);
    }

    @Test
    void aFailingEvictionBeforeTheInvocationRunsTheMethodOnce() {
        with(
                context ->
                        assertThat(context.getBean(Desk.class).reassign("bob")).isEqualTo(1),
                NestedAdviceTests.MissingCache.class,
                Desk.class,
                Owners.class);
    }

    @Test
    void validationKeepsTheMessageOfTheApplication() {
        with(
                context -> assertThatThrownBy(context.getBean(Bookings.class)::book)
                        .isInstanceOf(ConstraintViolationException.class)
                        .hasMessage("E42"),
                NestedAdviceTests.Validating.class,
                Bookings.class,
                Checker.class);
    }

    @Test
    void validationReplacesThatMessageOnlyInAnEntryOfPreview5() {
        with(
                context -> {
                    Referee referee = Referee.of(context.getBean(ReplicatedStateMachine.class));
                    Bookings bookings = context.getBean(Bookings.class);

                    referee.applying(entryWith(LeaderNote.newBuilder().setEarlierBuild(7)));
                    assertThatThrownBy(bookings::book).hasMessageMatching("adults: .*, rooms: .*");

                    referee.applying(entryWith(LeaderNote.newBuilder().setBuild(7)));
                    assertThatThrownBy(bookings::book).hasMessage("E42");

                    referee.applying(
                            entryWith(LeaderNote.newBuilder().setBuild(7).setEarlierBuild(-1)));
                    assertThatThrownBy(bookings::book).hasMessage("E42");
                },
                NestedAdviceTests.Validating.class,
                Bookings.class,
                Checker.class);
    }

    private static Referee.Logged entryWith(LeaderNote.Builder note) {
        return new Referee.Logged(1, 1, true, note.build().toByteString().asReadOnlyByteBuffer());
    }

    @Test
    void theStartNamesTheAdviceThatCommandsSkip(CapturedOutput output) {
        with(
                context -> assertThat(output.getAll().lines().filter(line -> line.contains("is skipped")))
                        .anySatisfy(line -> assertThat(line).contains("WARN", "@Retryable", "Seats.draw()"))
                        .anySatisfy(line -> assertThat(line).contains("WARN", "@Cacheable", "Seats.price()"))
                        .anySatisfy(line -> assertThat(line).contains("INFO", "@Transactional", "Seats.count()"))
                        .noneSatisfy(line -> assertThat(line).contains("Seats.unused()"))
                        .noneSatisfy(line -> assertThat(line).contains("Seats.forget()")),
                NestedAdviceTests.Resilient.class,
                NestedAdviceTests.Caching.class,
                NestedAdviceTests.EmptyPool.class,
                BoxOffice.class,
                Seats.class);
    }

    /** Gives a wrong text if two threads write at once. */
    static class Pen {
        private final StringBuilder line = new StringBuilder();

        public String write(String start, Supplier<String> rest) {
            line.append(start);
            String end = rest.get();
            String written = line.append(end).toString();
            line.setLength(0);
            return written;
        }
    }

    static class LimitedMethod extends Pen {
        @Override
        @ConcurrencyLimit(1)
        public String write(String start, Supplier<String> rest) {
            return super.write(start, rest);
        }
    }

    @ConcurrencyLimit(1)
    static class LimitedClass extends Pen {}

    @ConcurrencyLimit(limit = 1, policy = ConcurrencyLimit.ThrottlePolicy.REJECT)
    static class Rejecting extends Pen {}

    @ConcurrencyLimit(limitString = "${pen.limit}")
    static class LimitedByProperty extends Pen {}

    static class Journal {
        static final AtomicReference<@Nullable Thread> APPLYING = new AtomicReference<>();

        @Autowired
        Pen pen;

        @ReplicatedState
        private String last = "";

        static boolean isWaitingInPen() {
            Thread applying = APPLYING.get();
            return applying != null && applying.getState() != Thread.State.RUNNABLE;
        }

        @ReplicatedCommand("journal.add")
        public String add(String text) {
            APPLYING.set(Thread.currentThread());
            last = pen.write(text, () -> ".");
            return last;
        }
    }

    @ConcurrencyLimit(1)
    static class Checkout {
        @Autowired
        ObjectProvider<Till> till;

        public int buy() {
            return till.getObject().sell(2).join();
        }

        public int price(int quantity) {
            return 3 * quantity;
        }
    }

    static class Till {
        @Autowired
        Checkout checkout;

        @ReplicatedCommand("till.sell")
        public CompletableFuture<Integer> sell(int quantity) {
            return CompletableFuture.completedFuture(checkout.price(quantity));
        }
    }

    static class Stamps {
        private static final Pen PEN = new Pen();

        @ConcurrencyLimit(1)
        public String stamp(String text) {
            return PEN.write(text, () -> "");
        }
    }

    static class Letters {
        @Autowired
        Stamps stamps;

        @ReplicatedState
        private String last = "";

        @ReplicatedCommand("letters.send")
        public String send(String text) {
            last = stamps.stamp(text);
            return last;
        }
    }

    abstract static class Measure {
        public abstract int size();
    }

    static class Measures {
        @Autowired
        Measure measure;

        @ReplicatedCommand("measures.take")
        public int take() {
            return measure.size();
        }
    }

    static class Buffer extends ByteArrayOutputStream {}

    @SuppressWarnings("ImmutableEnumChecker")
    enum Shared {
        INSTANCE;

        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    }

    @ConcurrencyLimit(1)
    static class WithEnum extends Measure {
        @Override
        public int size() {
            return Shared.INSTANCE.bytes.size();
        }
    }

    @ConcurrencyLimit(1)
    static class WithProvider extends Measure {
        @Autowired
        ObjectProvider<ByteArrayOutputStream> bytes;

        @Override
        public int size() {
            return bytes.getObject().size();
        }
    }

    @ConcurrencyLimit(1)
    static class WithSubclass extends Measure {
        private final Buffer bytes = new Buffer();

        @Override
        public int size() {
            return bytes.size();
        }
    }

    @ConcurrencyLimit(1)
    static class WithCallback extends WithSubclass {
        @Autowired
        ObjectProvider<Measures> measures;

        @Override
        public int size() {
            return super.size();
        }
    }

    public static class Ticket {
        public String owner = "ann";
        int moves;
    }

    static class Owners {
        @Cacheable(cacheNames = "owns", key = "#owner")
        public boolean owns(String owner, Desk desk) {
            return desk.owner().equals(owner);
        }

        @CacheEvict(cacheNames = "owns", key = "#ticket.owner", beforeInvocation = true)
        public int reassign(Ticket ticket, String owner) {
            ticket.owner = owner;
            return ++ticket.moves;
        }
    }

    static class Desk {
        @Autowired
        Owners owners;

        @ReplicatedState
        private Ticket ticket = new Ticket();

        @ReplicatedCommand("desk.reassign")
        public int reassign(String owner) {
            return owners.reassign(ticket, owner);
        }

        @ReplicatedQuery
        public String owner() {
            return ticket.owner;
        }
    }

    record Party(@Positive int adults, @Positive int rooms) {}

    @Validated
    static class Checker {
        @Autowired
        Validator validator;

        public void check(Party party) {
            throw new ConstraintViolationException("E42", validator.validate(party));
        }
    }

    static class Bookings {
        @Autowired
        Checker checker;

        @ReplicatedCommand("bookings.book")
        public void book() {
            checker.check(new Party(0, 0));
        }
    }

    static class Seats {
        @Retryable
        public int draw() {
            return 1;
        }

        @Cacheable("price")
        public int price() {
            return 2;
        }

        @CacheEvict("price")
        public void forget() {}

        @Transactional
        public int count() {
            return 3;
        }

        @Retryable
        public void unused() {}
    }

    static class BoxOffice {
        @Autowired
        Seats seats;

        @ReplicatedCommand("office.sell")
        public int sell() {
            seats.forget();
            return seats.draw() + seats.price() + seats.count();
        }
    }
}
