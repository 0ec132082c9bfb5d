package io.raftify.replication;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.Deterministic.Kind;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The ways in which one command can call an atomic one. */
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
        @ReplicatedCommand(value = "orders.place", atomic = true)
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

        @ReplicatedCommand(value = "dropping.direct", atomic = true)
        public void direct(String item) {
            orders.reserve(item);
        }

        @ReplicatedCommand(value = "dropping.reference", atomic = true)
        public void reference(String item) {
            List.of(item).forEach(orders::reserve);
        }

        @ReplicatedCommand(value = "dropping.stage", atomic = true)
        public void stage(String item) {
            orders.reserve(item).thenRun(log::clear);
        }

        @ReplicatedCommand(value = "dropping.recover", atomic = true)
        public CompletableFuture<Integer> recover(String item) {
            return orders.reserve(item).exceptionally(refused -> 0);
        }
    }

    /** Each command lacks {@code atomic = true}. */
    static class Plain extends Caller {

        private final Consumer<String> placing;

        Plain(Orders orders) {
            super(orders);
            this.placing = orders::place;
        }

        @ReplicatedCommand("plain.direct")
        public void direct(String item) {
            orders.place(item);
        }

        @ReplicatedCommand("plain.twice")
        public void twice(String item) {
            orders.place(item);
            forward(item);
        }

        @ReplicatedCommand("plain.helper")
        public void helper(String item) {
            forward(item);
        }

        @ReplicatedCommand("plain.same-helper")
        public void sameHelper(String item) {
            forward(item);
        }

        @ReplicatedCommand("plain.other-command")
        public void otherCommand(String item) {
            direct(item);
        }

        @ReplicatedCommand("plain.lambda")
        public void lambda(String item) {
            run(() -> orders.place(item));
        }

        @ReplicatedCommand("plain.reference")
        public void reference(String item) {
            List.of(item).forEach(orders::place);
        }

        @ReplicatedCommand("plain.anonymous")
        public void anonymous(String item) {
            run(new Runnable() {
                @Override
                public void run() {
                    orders.place(item);
                }
            });
        }

        @ReplicatedCommand("plain.field")
        public void field(String item) {
            placing.accept(item);
        }

        @ReplicatedCommand("plain.by-interface")
        public void byInterface(String item) {
            Desk<String> desk = orders;
            desk.place(item);
        }

        @Deterministic(value = "reviewed", ignore = Kind.ORDER)
        @ReplicatedCommand("plain.other-kind")
        public void otherKind(String item) {
            orders.place(item);
        }

        @ReplicatedTimer("plain.timer")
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

        @ReplicatedCommand(value = "catching.direct", atomic = true)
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

        @ReplicatedCommand(value = "catching.conditional-rethrow", atomic = true)
        public void conditionalRethrow(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                if (log.isEmpty()) {
                    throw refused;
                }
            }
        }

        @ReplicatedCommand(value = "catching.rethrow-in-switch", atomic = true)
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

        @ReplicatedCommand(value = "catching.around-helper", atomic = true)
        public void aroundHelper(String item) {
            try {
                forward(item);
            } catch (Exception refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand(value = "catching.in-helper", atomic = true)
        public void inHelper(String item) {
            tryToPlace(item);
        }

        @ReplicatedCommand(value = "catching.in-lambda", atomic = true)
        public void inLambda(String item) {
            run(() -> {
                try {
                    orders.place(item);
                } catch (RuntimeException refused) {
                    log.add(refused.toString());
                }
            });
        }

        @ReplicatedCommand(value = "catching.around-reference", atomic = true)
        public void aroundReference(String item) {
            try {
                List.of(item).forEach(orders::place);
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand(value = "catching.lambda-for-helper", atomic = true)
        public void lambdaForHelper(String item) {
            attempt(() -> orders.place(item));
        }

        @ReplicatedCommand(value = "catching.wrapped-reference", atomic = true)
        public void wrappedReference(String item) {
            attemptEach(List.of(item), orders::place);
        }

        @ReplicatedCommand(value = "catching.anonymous", atomic = true)
        public void anonymous(String item) {
            attempt(new Runnable() {
                @Override
                public void run() {
                    orders.place(item);
                }
            });
        }

        @ReplicatedCommand(value = "catching.field", atomic = true)
        public void field(String item) {
            try {
                placing.accept(item);
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand(value = "catching.lazy-stream", atomic = true)
        public void lazyStream(String item) {
            Stream<Integer> numbers = Stream.of(item).map(orders::place);
            try {
                numbers.forEach(number -> log.add("order " + number));
            } catch (RuntimeException refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand(value = "catching.around-finally", atomic = true)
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

        @ReplicatedCommand(value = "catching.wrapped-as-checked", atomic = true)
        public void wrappedAsChecked(String item) {
            try {
                placeOrReject(item);
            } catch (Rejection refused) {
                log.add(refused.toString());
            }
        }

        @ReplicatedCommand("catching.plain")
        public void plain(String item) {
            orders.place(item);
            tryToPlace(item);
        }

        @ReplicatedTimer(value = "catching.timer", atomic = true)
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

        @ReplicatedCommand(value = "correct.direct", atomic = true)
        public void direct(String item) {
            orders.place(item);
        }

        @ReplicatedCommand(value = "correct.earlier-handler", atomic = true)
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

        @ReplicatedCommand(value = "correct.returned-future", atomic = true)
        public CompletableFuture<Integer> returnedFuture(String item) {
            return orders.reserve(item).thenApply(count -> count + 1);
        }

        @ReplicatedCommand(value = "correct.helper", atomic = true)
        public void helper(String item) {
            forward(item);
        }

        @ReplicatedCommand(value = "correct.lambda", atomic = true)
        public void lambda(String item) {
            run(() -> orders.place(item));
        }

        @ReplicatedCommand(value = "correct.reference", atomic = true)
        public void reference(String item) {
            List.of(item).forEach(orders::place);
        }

        @ReplicatedCommand(value = "correct.with-finally", atomic = true)
        public void withFinally(String item) {
            try {
                orders.place(item);
            } finally {
                log.add(item);
            }
        }

        @ReplicatedCommand(value = "correct.catch-in-finally", atomic = true)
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

        @ReplicatedCommand(value = "correct.with-resource", atomic = true)
        public void withResource(String item) {
            try (Resource unused = new Resource()) {
                orders.place(item);
            } catch (Rejection notClosed) {
                log.add(item);
            }
        }

        @ReplicatedCommand(value = "correct.with-monitor", atomic = true)
        public void withMonitor(String item) {
            synchronized (this) {
                orders.place(item);
            }
        }

        @ReplicatedCommand(value = "correct.rethrow", atomic = true)
        public void rethrow(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                log.add(refused.toString());
                throw refused;
            }
        }

        @ReplicatedCommand(value = "correct.wrap", atomic = true)
        public void wrap(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                throw new IllegalStateException(item, refused);
            }
        }

        @ReplicatedCommand(value = "correct.throw-on-both-paths", atomic = true)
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

        @ReplicatedCommand(value = "correct.throw-in-helper", atomic = true)
        public void throwInHelper(String item) {
            try {
                orders.place(item);
            } catch (RuntimeException refused) {
                reject(refused);
            }
        }

        @ReplicatedCommand(value = "correct.catch-elsewhere", atomic = true)
        public void catchElsewhere(String item) {
            attempt(() -> orders.cancel(item));
            run(() -> orders.place(item));
        }

        @ReplicatedCommand(value = "correct.inside-handler", atomic = true)
        public void insideHandler(String item) {
            try {
                orders.cancel(item);
            } catch (RuntimeException refused) {
                orders.place(item);
            }
        }

        @ReplicatedCommand(value = "correct.check-first", atomic = true)
        public void checkFirst(String item) {
            if (!item.isEmpty()) {
                orders.place(item);
            }
        }

        @ReplicatedTimer(value = "correct.timer", atomic = true)
        public void timer(String item) {
            orders.place(item);
        }

        @ReplicatedCommand("correct.plain")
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
        @ReplicatedCommand("reviewed.all-kinds")
        public void allKinds(String item) {
            forward(item);
        }

        @Deterministic(value = "the item is never empty", ignore = Kind.ATOMIC)
        @ReplicatedCommand("reviewed.one-kind")
        public void oneKind(String item) {
            attempt(() -> orders.place(item));
        }

        @ReplicatedCommand("reviewed.helper")
        public void helper(String item) {
            reviewedHelper(item);
        }

        @ReplicatedCommand("reviewed.unreviewed")
        public void unreviewed(String item) {
            forward(item);
        }

        @Deterministic(value = "the item is never empty", ignore = Kind.ATOMIC)
        private void reviewedHelper(String item) {
            forward(item);
        }
    }

    abstract static class Repository {

        @ReplicatedState
        protected final List<String> rows = new ArrayList<>();

        @ReplicatedCommand(value = "{bean}.save", atomic = true)
        public int save(String row) {
            rows.add(row);
            return rows.size();
        }

        @ReplicatedCommand(value = "{bean}.delete", atomic = true)
        public String delete(int index) {
            return rows.remove(index);
        }

        @ReplicatedCommand("{bean}.move")
        public void move(int index) {
            save(delete(index));
        }
    }

    static class Books extends Repository {}

    static class Pens extends Repository {

        @Override
        @ReplicatedCommand("pens.save")
        public int save(String row) {
            return super.save(row.strip());
        }
    }
}
