package io.raftify.replication;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.Deterministic.Kind;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.Assert;

/** The ways in which one command can call another one. */
@NullMarked
final class NestedAtomicBeans {

    private NestedAtomicBeans() {}

    interface Desk<T> {
        int place(T item);
    }

    static class Orders implements Desk<String> {

        @ReplicatedState
        private final List<String> rows = new ArrayList<>();

        @Override
        @ReplicatedCommand("orders.place")
        public int place(String item) {
            rows.add(item);
            if (item.isEmpty()) {
                throw new IllegalArgumentException("no item");
            }
            return rows.size();
        }

        @ReplicatedCommand(value = "orders.reserve", atomic = true)
        public CompletableFuture<Integer> reserve(String item) {
            return CompletableFuture.completedFuture(place(item));
        }

        @ReplicatedCommand("orders.cancel")
        public void cancel(String item) {
            rows.remove(item);
        }

        @ReplicatedQuery
        public int count() {
            return rows.size();
        }
    }

    static final class Rejection extends Exception {

        private static final long serialVersionUID = 1;

        Rejection(Throwable cause) {
            super(cause);
        }
    }

    static final class Resource implements AutoCloseable {

        @Override
        public void close() throws Rejection {}
    }

    abstract static class Caller {

        @ReplicatedState
        protected final List<String> log = new ArrayList<>();

        protected final Orders orders;

        Caller(Orders orders) {
            this.orders = orders;
        }

        protected void forward(String item) {
            orders.place(item);
        }

        protected void run(Runnable action) {
            action.run();
        }

        protected boolean attempt(Runnable action) {
            try {
                action.run();
                return true;
            } catch (RuntimeException refused) {
                return false;
            }
        }
    }

    /** The proxy puts the exception into a future, and these commands lose it there. */
    @SuppressWarnings("FutureReturnValueIgnored")
    static class Dropping extends Caller {

        Dropping(Orders orders) {
            super(orders);
        }

        @ReplicatedCommand("dropping.direct")
        public void direct(String item) {
            orders.reserve(item);
        }

        @ReplicatedCommand("dropping.reference")
        public void reference(String item) {
            List.of(item).forEach(orders::reserve);
        }

        @ReplicatedCommand("dropping.stage")
        public void stage(String item) {
            orders.reserve(item).thenRun(log::clear);
        }

        @ReplicatedCommand("dropping.recover")
        public CompletableFuture<Integer> recover(String item) {
            return orders.reserve(item).exceptionally(refused -> 0);
        }
    }

    /** Each command states {@code atomic = false}. */
    static class Plain extends Caller {

        private final Consumer<String> placing;

        Plain(Orders orders) {
            super(orders);
            this.placing = orders::place;
        }

        @ReplicatedCommand(value = "plain.direct", atomic = false)
        public void direct(String item) {
            orders.place(item);
        }

        @ReplicatedCommand(value = "plain.twice", atomic = false)
        public void twice(String item) {
            orders.place(item);
            forward(item);
        }

        @ReplicatedCommand(value = "plain.helper", atomic = false)
        public void helper(String item) {
            forward(item);
        }

        @ReplicatedCommand(value = "plain.same-helper", atomic = false)
        public void sameHelper(String item) {
            forward(item);
        }

        @ReplicatedCommand(value = "plain.other-command", atomic = false)
        public void otherCommand(String item) {
            direct(item);
        }

        @ReplicatedCommand(value = "plain.lambda", atomic = false)
        public void lambda(String item) {
            run(() -> orders.place(item));
        }

        @ReplicatedCommand(value = "plain.reference", atomic = false)
        public void reference(String item) {
            List.of(item).forEach(orders::place);
        }

        @ReplicatedCommand(value = "plain.anonymous", atomic = false)
        public void anonymous(String item) {
            run(new Runnable() {
                @Override
                public void run() {
                    orders.place(item);
                }
            });
        }

        @ReplicatedCommand(value = "plain.field", atomic = false)
        public void field(String item) {
            placing.accept(item);
        }

        @ReplicatedCommand(value = "plain.by-interface", atomic = false)
        public void byInterface(String item) {
            Desk<String> desk = orders;
            desk.place(item);
        }

        @Deterministic(value = "reviewed", ignore = Kind.ORDER)
        @ReplicatedCommand(value = "plain.other-kind", atomic = false)
        public void otherKind(String item) {
            orders.place(item);
        }

        @ReplicatedTimer(value = "plain.timer", atomic = false)
        public void timer(String item) {
            orders.place(item);
        }
    }

    /** Each command can return after the inner one has thrown. */
    static class Catching extends Caller {

        private final Consumer<String> placing;

        Catching(Orders orders) {
            super(orders);
            this.placing = orders::place;
        }

        @ReplicatedCommand("catching.direct")
        public void direct(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand(value = "catching.loop", atomic = true)
        public void loop(String item) {
            for (int i = 0; i < 3; i++) {
                try {
                    orders.place(item);
                } catch (IllegalArgumentException refused) {
                    log.add(refused.toString());
                }
            }
        }

        @ReplicatedCommand("catching.conditional-rethrow")
        public void conditionalRethrow(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                if (log.isEmpty()) {
                    throw refused;
                }
            }
        }

        @ReplicatedCommand("catching.rethrow-in-switch")
        public void rethrowInSwitch(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                switch (log.size()) {
                    case 1 -> log.clear();
                    default -> throw refused;
                }
            }
        }

        @ReplicatedCommand("catching.around-helper")
        public void aroundHelper(String item) {
            try {
                forward(item);
            } catch (Exception refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand("catching.in-helper")
        public void inHelper(String item) {
            tryToPlace(item);
        }

        @ReplicatedCommand("catching.in-lambda")
        public void inLambda(String item) {
            run(() -> {
                try {
                    orders.place(item);
                } catch (RuntimeException refused) {
                    log.add(refused.toString());
                }
            });
        }

        @ReplicatedCommand("catching.around-reference")
        public void aroundReference(String item) {
            try {
                List.of(item).forEach(orders::place);
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand("catching.lambda-for-helper")
        public void lambdaForHelper(String item) {
            attempt(() -> orders.place(item));
        }

        @ReplicatedCommand("catching.wrapped-reference")
        public void wrappedReference(String item) {
            attemptEach(List.of(item), orders::place);
        }

        @ReplicatedCommand("catching.anonymous")
        public void anonymous(String item) {
            attempt(new Runnable() {
                @Override
                public void run() {
                    orders.place(item);
                }
            });
        }

        @ReplicatedCommand("catching.field")
        public void field(String item) {
            try {
                placing.accept(item);
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand("catching.lazy-stream")
        public void lazyStream(String item) {
            Stream<Integer> numbers = Stream.of(item).map(orders::place);
            try {
                numbers.forEach(number -> log.add("order " + number));
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand("catching.around-finally")
        public void aroundFinally(String item) {
            try {
                try {
                    orders.place(item);
                } finally {
                    log.add(item);
                }
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand("catching.wrapped-as-checked")
        public void wrappedAsChecked(String item) {
            try {
                placeOrReject(item);
            } catch (Rejection refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand(value = "catching.plain", atomic = false)
        public void plain(String item) {
            orders.place(item);
            tryToPlace(item);
        }

        @ReplicatedTimer("catching.timer")
        public void timer(String item) {
            tryToPlace(item);
        }

        private void tryToPlace(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        private void placeOrReject(String item) throws Rejection {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                throw new Rejection(refused);
            }
        }

        private void attemptEach(List<String> items, Consumer<String> action) {
            items.forEach(item -> attempt(() -> action.accept(item)));
        }
    }

    /** The exception of the atomic command leaves each of these. */
    static class Correct extends Caller {

        Correct(Orders orders) {
            super(orders);
        }

        @ReplicatedCommand("correct.direct")
        public void direct(String item) {
            orders.place(item);
        }

        @ReplicatedCommand("correct.earlier-handler")
        public void earlierHandler(String item) {
            try {
                orders.place(item);
                new Resource().close();
            } catch (RuntimeException refused) {
                throw refused;
            } catch (Exception unclosed) {
                log.add(unclosed.toString());
            }
        }

        @ReplicatedCommand("correct.returned-future")
        public CompletableFuture<Integer> returnedFuture(String item) {
            return orders.reserve(item).thenApply(count -> count + 1);
        }

        @ReplicatedCommand("correct.helper")
        public void helper(String item) {
            forward(item);
        }

        @ReplicatedCommand("correct.lambda")
        public void lambda(String item) {
            run(() -> orders.place(item));
        }

        @ReplicatedCommand("correct.reference")
        public void reference(String item) {
            List.of(item).forEach(orders::place);
        }

        @ReplicatedCommand("correct.with-finally")
        public void withFinally(String item) {
            try {
                orders.place(item);
            } finally {
                log.add(item);
            }
        }

        @ReplicatedCommand("correct.catch-in-finally")
        public void catchInFinally(String item) {
            try {
                orders.place(item);
            } finally {
                try {
                    orders.cancel(item);
                } catch (RuntimeException refused) {
                    log.add(refused.toString());
                }
            }
        }

        @ReplicatedCommand("correct.with-resource")
        public void withResource(String item) {
            try (Resource unused = new Resource()) {
                orders.place(item);
            } catch (Rejection notClosed) {
                log.add(item);
            }
        }

        @ReplicatedCommand("correct.with-monitor")
        public void withMonitor(String item) {
            synchronized (this) {
                orders.place(item);
            }
        }

        @ReplicatedCommand("correct.rethrow")
        public void rethrow(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                log.add(refused.toString());
                throw refused;
            }
        }

        @ReplicatedCommand("correct.wrap")
        public void wrap(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                throw new IllegalStateException(item, refused);
            }
        }

        @ReplicatedCommand("correct.throw-on-both-paths")
        public void throwOnBothPaths(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                if (log.isEmpty()) {
                    throw refused;
                }
                throw new IllegalStateException(item, refused);
            }
        }

        @ReplicatedCommand("correct.throw-in-helper")
        public void throwInHelper(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                reject(refused);
            }
        }

        @ReplicatedCommand("correct.catch-elsewhere")
        public void catchElsewhere(String item) {
            attempt(() -> orders.cancel(item));
            run(() -> orders.place(item));
        }

        @ReplicatedCommand("correct.inside-handler")
        public void insideHandler(String item) {
            try {
                orders.cancel(item);
            } catch (RuntimeException refused) {
                orders.place(item);
            }
        }

        @ReplicatedCommand("correct.unrelated-catch")
        public void unrelatedCatch(String item) {
            try {
                orders.place(item);
                log.add(LocalDate.parse(item).toString());
            } catch (DateTimeParseException noDate) {
                log.add(item);
            }
        }

        @ReplicatedCommand("correct.check-first")
        public void checkFirst(String item) {
            if (!item.isEmpty()) {
                orders.place(item);
            }
        }

        @ReplicatedTimer("correct.timer")
        public void timer(String item) {
            orders.place(item);
        }

        @ReplicatedCommand(value = "correct.plain", atomic = false)
        public void plain(String item) {
            run(() -> orders.cancel(item));
        }

        private static void reject(RuntimeException cause) {
            throw new IllegalStateException(cause);
        }
    }

    /** Only the last command lacks a review. */
    static class Reviewed extends Caller {

        Reviewed(Orders orders) {
            super(orders);
        }

        @Deterministic("the item is never empty")
        @ReplicatedCommand(value = "reviewed.all-kinds", atomic = false)
        public void allKinds(String item) {
            forward(item);
        }

        @Deterministic(value = "the item is never empty", ignore = Kind.ATOMIC)
        @ReplicatedCommand("reviewed.one-kind")
        public void oneKind(String item) {
            attempt(() -> orders.place(item));
        }

        @ReplicatedCommand(value = "reviewed.helper", atomic = false)
        public void helper(String item) {
            reviewedHelper(item);
        }

        @ReplicatedCommand(value = "reviewed.unreviewed", atomic = false)
        public void unreviewed(String item) {
            forward(item);
        }

        @Deterministic(value = "the item is never empty", ignore = Kind.ATOMIC)
        private void reviewedHelper(String item) {
            forward(item);
        }
    }

    static final class SoldOut extends RuntimeException {

        private static final long serialVersionUID = 1;
    }

    static class Seat {

        private String holder = "";

        String getHolder() {
            return holder;
        }

        void setHolder(String holder) {
            this.holder = holder;
        }
    }

    /** Its commands check first. */
    static class Seats {

        @ReplicatedState
        private final List<Seat> seats = new ArrayList<>(List.of(new Seat()));

        @ReplicatedState
        private final Set<String> waiting = new LinkedHashSet<>();

        @ReplicatedState
        private long revenue;

        @ReplicatedCommand("seats.reserve")
        public void reserve(String holder) {
            Seat free = seats.stream()
                    .filter(seat -> seat.getHolder().isEmpty())
                    .findFirst()
                    .orElseThrow(SoldOut::new);
            free.setHolder(holder);
            revenue = Math.addExact(revenue, 10);
        }

        @ReplicatedCommand("seats.enqueue")
        public void enqueue(String holder) {
            Assert.hasText(holder, "The holder is missing.");
            if (!waiting.add(holder)) {
                throw new IllegalStateException("The holder waits already.");
            }
        }

        @ReplicatedCommand("seats.refund")
        public void refund(String holder) {
            if (revenue == 0) {
                throw new SoldOut();
            }
            revenue--;
        }

        @ReplicatedCommand("seats.reserve-or-wait")
        public void reserveOrWait(String holder) {
            try {
                reserve(holder);
            } catch (SoldOut soldOut) {
                waiting.add(holder);
            }
        }

        @ReplicatedCommand("seats.enqueue-once")
        public void enqueueOnce(String holder) {
            try {
                enqueue(holder);
            } catch (IllegalStateException | IllegalArgumentException refused) {
                revenue++;
            }
        }

        @ReplicatedCommand("seats.refund-all")
        public void refundAll(List<String> holders) {
            for (String holder : holders) {
                try {
                    refund(holder);
                } catch (RuntimeException refused) {
                    waiting.add(holder);
                }
            }
        }

        @ReplicatedCommand(value = "seats.ping", atomic = false)
        public int ping() {
            return seats.size();
        }
    }

    /** It catches only the exceptions of commands that check first. */
    static class BoxOffice {

        @ReplicatedState
        private final List<String> refused = new ArrayList<>();

        private final Seats seats;

        BoxOffice(Seats seats) {
            this.seats = seats;
        }

        @ReplicatedCommand("office.loop")
        public List<String> loop(List<String> holders) {
            for (String holder : holders) {
                try {
                    seats.reserve(holder);
                } catch (SoldOut soldOut) {
                    refused.add(holder);
                }
            }
            return List.copyOf(refused);
        }

        @ReplicatedCommand("office.stream")
        public List<String> stream(List<String> holders) {
            return holders.stream().filter(this::tryToEnqueue).toList();
        }

        @ReplicatedCommand(value = "office.keeping", atomic = false)
        public void keeping(String holder) {
            refused.add(holder);
            seats.reserve(holder);
        }

        @ReplicatedCommand("office.reading")
        public int reading() {
            return seats.ping();
        }

        private boolean tryToEnqueue(String holder) {
            try {
                seats.enqueue(holder);
                return true;
            } catch (RuntimeException rejected) {
                return false;
            }
        }
    }

    /** Each command catches on {@code this} what {@code reserve} can throw by accident after its write. */
    static class CarelessSeats extends Seats {

        @ReplicatedCommand("careless.any")
        public boolean any(String holder) {
            try {
                reserve(holder);
                return true;
            } catch (RuntimeException refused) {
                return false;
            }
        }

        @ReplicatedCommand("careless.overflow")
        public void overflow(String holder) {
            List.of(holder).forEach(each -> {
                try {
                    reserve(each);
                } catch (ArithmeticException overflow) {
                    enqueue(each);
                }
            });
        }
    }

    static class Logins {

        @ReplicatedState
        private int failures;

        @ReplicatedCommand(value = "logins.check", atomic = false)
        public void check(String password) {
            if (password.isEmpty()) {
                failures++;
                throw new IllegalArgumentException("The password is wrong.");
            }
        }

        @ReplicatedQuery
        public int failures() {
            return failures;
        }

        @ReplicatedCommand("logins.atomic")
        public void atomic(String password) {
            check(password);
        }

        @ReplicatedCommand(value = "logins.declared", atomic = true)
        public void declared(String password) {
            check(password);
        }

        @ReplicatedCommand(value = "logins.keeping", atomic = false)
        public void keeping(String password) {
            check(password);
        }
    }

    abstract static class Repository {

        @ReplicatedState
        protected final List<String> rows = new ArrayList<>();

        @ReplicatedCommand("{bean}.save")
        public void save(String row) {
            rows.add(row);
            afterSave(row);
        }

        @ReplicatedCommand("{bean}.offer")
        public boolean offer(String row) {
            try {
                save(row);
                return true;
            } catch (SoldOut refused) {
                return false;
            }
        }

        protected void afterSave(String row) {}
    }

    static class Books extends Repository {

        @Override
        protected void afterSave(String row) {
            if (rows.size() > 1) {
                throw new SoldOut();
            }
        }
    }

    static class Pens extends Repository {}
}
