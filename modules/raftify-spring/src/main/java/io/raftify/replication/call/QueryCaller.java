package io.raftify.replication.call;

import io.raftify.annotation.ReadConsistency;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadBound;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.CommandListener.Outcome;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.model.StateGate.Reading;
import io.raftify.replication.observe.BeanStatistics;
import io.raftify.replication.observe.CallObserver;
import io.raftify.replication.observe.ObservedCall;
import io.raftify.replication.stored.MapSnapshot;
import io.raftify.replication.stored.MapSnapshots;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.support.SessionPosition;
import io.raftify.replication.support.Waiting;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs a query on this member, once its state is as fresh as the query wants it. */
public final class QueryCaller {

    private static final Duration LEAST = Duration.ofMillis(1);
    private static final CompletableFuture<Long> AS_IT_STANDS = CompletableFuture.completedFuture(0L);

    private final @Nullable RaftNode node;
    private final CommandAdmission admission;
    private final StateGate gate;
    private final MapSnapshots snapshots;
    private final Duration timeout;
    private List<CallObserver> observers = List.of();
    private Function<Method, String> naming = Method::getName;
    private final Map<Method, String> names = new ConcurrentHashMap<>();

    /** @param node null if this application runs without a member */
    public QueryCaller(
            @Nullable RaftNode node,
            CommandAdmission admission,
            StateGate gate,
            MapSnapshots snapshots,
            Duration timeout) {
        this.snapshots = snapshots;
        this.admission = admission;
        this.node = node;
        this.gate = gate;
        this.timeout = timeout;
    }

    /** To be called before the first call. */
    public QueryCaller observedBy(List<CallObserver> observers, BeanStatistics statistics) {
        this.observers = observers;
        this.naming = statistics::queryName;
        return this;
    }

    /** Waits for the state and runs the query on the caller's thread. */
    @Nullable Object call(Freshness wanted, Method method, Reading<Throwable> query) throws Throwable {
        Read read = new Read(wanted, method);
        if (read.detaching != null) {
            return read.detaching.continueIn(start(read, query), method.getReturnType());
        }
        try {
            Waiting.await(read.fresh(), timeout, ReadUnavailableException::new);
        } catch (RuntimeException unavailable) {
            throw read.failed(unavailable);
        }
        return read.run(query);
    }

    /** Does not wait: the query runs beside its caller once the state is fresh enough. */
    CompletableFuture<@Nullable Object> start(Freshness wanted, Method method, Reading<Throwable> query) {
        Read read = new Read(wanted, method);
        CompletableFuture<@Nullable Object> started = start(read, query);
        return read.detaching != null
                ? CompletableFuture.completedFuture(read.detaching.continueIn(started, Object.class))
                : started;
    }

    private CompletableFuture<@Nullable Object> start(Read read, Reading<Throwable> query) {
        return Waiting.then(read.fresh(), read.executor, (fresh, unavailable) -> {
            if (unavailable != null) {
                throw read.failed(unavailable);
            }
            return read.wanted.snapshotTimeout() == null ? read.run(query) : Waiting.blocking(() -> read.run(query));
        });
    }

    /** One call of a query. Made on its caller's thread, whose position in the log it has. */
    private final class Read {

        private final Freshness wanted;
        private final RaftNode member;
        private final @Nullable SessionPosition position = SessionPosition.current();
        private final @Nullable CallProgress detaching = CallProgress.takeDetaching();
        private final @Nullable Executor executor = CallProgress.executorOf(CallProgress.current());
        private final ObservedCall observed;

        Read(Freshness wanted, Method method) {
            if (node == null) {
                throw new ReadUnavailableException("The query " + Declarations.describe(method)
                        + " cannot be answered: " + OutcomeResolver.NO_MEMBER);
            }
            this.wanted = wanted;
            this.member = node;
            this.observed = ObservedCall.ofQuery(names.computeIfAbsent(method, naming), observers);
        }

        /** Ends when the state is as fresh as the query wants it. */
        CompletableFuture<Long> fresh() {
            if (position != null && position.index() > 0 && wanted.consistency() != ReadConsistency.LINEARIZABLE) {
                // First, since what is found out about the state's age grows old while this waits.
                return member.awaitApplied(position.index(), timeout).thenCompose(seen -> asWanted());
            }
            return asWanted();
        }

        private CompletableFuture<Long> asWanted() {
            return switch (wanted.consistency()) {
                case LINEARIZABLE -> member.readIndex(left());
                case LEADER_LEASE -> member.leaseReadIndex(left());
                case BOUNDED -> {
                    ReadBound bound = Objects.requireNonNull(wanted.bound(), "checked at start");
                    yield member.boundedReadIndex(bound, left());
                }
                case LOCAL -> AS_IT_STANDS;
            };
        }

        @Nullable Object run(Reading<Throwable> query) throws Throwable {
            Object value;
            try {
                try {
                    value = runInGate(query);
                } finally {
                    awaitConfirmation();
                }
            } catch (Throwable thrown) {
                throw failed(thrown);
            }
            observed.end(Outcome.VALUE, null);
            return value;
        }

        /** An exception of the query is an answer too. */
        private void awaitConfirmation() throws Throwable {
            boolean current = wanted.consistency() == ReadConsistency.LINEARIZABLE
                    || wanted.consistency() == ReadConsistency.LEADER_LEASE;
            if (current && gate.verification().isSuspect() && observed.isAnswered()) {
                Waiting.blocking(() -> {
                    gate.verification().awaitConfirmation(left(), gate::broken);
                    return null;
                });
            }
        }

        Throwable failed(Throwable why) {
            observed.end(observed.isAnswered() ? Outcome.EXCEPTION : Outcome.REJECTED, why);
            return why;
        }

        private @Nullable Object runInGate(Reading<Throwable> query) throws Throwable {
            String different = admission.differentStart();
            if (different != null) {
                throw new ReadUnavailableException("The replicated state cannot be read yet: " + different + ".");
            }
            Duration snapshotTimeout = wanted.snapshotTimeout();
            return snapshotTimeout == null
                    ? locked(() -> {
                        observed.answered();
                        return query.run();
                    })
                    : onSnapshot(snapshotTimeout, query);
        }

        private @Nullable Object locked(Reading<Throwable> work) throws Throwable {
            return gate.query(wanted, left(), () -> {
                try {
                    return work.run();
                } finally {
                    if (position != null) {
                        // While commands are held back, so that it is no earlier than what the query has seen.
                        position.seen(member.applyingIndex());
                    }
                }
            });
        }

        private @Nullable Object onSnapshot(Duration snapshotTimeout, Reading<Throwable> query) throws Throwable {
            try (MapSnapshot snapshot = snapshots.admit(left())) {
                locked(() -> {
                    snapshot.open(snapshotTimeout);
                    return null;
                });
                observed.answeredBySnapshot();
                try {
                    return gate.unlockedQuery(wanted, query);
                } finally {
                    snapshot.requireNoFailure();
                }
            }
        }

        /** Of the time that the query as a whole may wait. */
        private Duration left() {
            Duration left = timeout.minusNanos(System.nanoTime() - observed.start());
            return left.compareTo(LEAST) > 0 ? left : LEAST;
        }
    }
}
