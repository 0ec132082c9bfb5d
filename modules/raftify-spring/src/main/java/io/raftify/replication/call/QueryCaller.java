package io.raftify.replication.call;

import io.raftify.annotation.ReadConsistency;
import io.raftify.client.threads.CallPool;
import io.raftify.leadership.work.LeaderWork;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadBound;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.CommandListener.Outcome;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.deploy.Deployment;
import io.raftify.replication.deploy.Deployments;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.ReplicatedBean;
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
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** Runs a query on this member, once its state is as fresh as the query wants it. */
public final class QueryCaller {

    private static final Duration LEAST = Duration.ofMillis(1);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Paces the checks of whether a waiting query should go to the leader. */
    private static final Executor SOON =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, CallPool.RETRIES);

    /** In place of a query's result, if the state has to be confirmed first. */
    private static final Object IN_DOUBT = new Object();

    private static final CompletableFuture<Long> AS_IT_STANDS = CompletableFuture.completedFuture(0L);

    private final @Nullable RaftNode node;
    private final CommandAdmission admission;
    private final StateGate gate;
    private final MapSnapshots snapshots;
    private final Deployments deployments;
    private final ForwardedQueries forwarded;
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
            Deployments deployments,
            ForwardedQueries forwarded,
            Duration timeout) {
        this.deployments = deployments;
        this.forwarded = forwarded;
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
    @Nullable Object call(Freshness wanted, MethodInvocation invocation, Reading<Throwable> query) throws Throwable {
        Method method = invocation.getMethod();
        Read read = new Read(wanted, method, invocation);
        if (read.detaching != null) {
            return read.detaching.continueIn(start(read, query), method.getReturnType());
        }
        return read.answer(query);
    }

    /** Runs the query of a standby. It is linearizable, which covers whatever its caller has asked for. */
    public CommandOutcome answerPeer(CommandEnvelope request) {
        ForwardedQueries.Query query = forwarded.find(request);
        if (query == null) {
            return ForwardedQueries.UNSUPPORTED;
        }
        Read read = new Read(
                new Freshness(
                        ReadConsistency.LINEARIZABLE, null, query.freshness().snapshotTimeout()),
                query.signature().method(),
                null);
        try {
            CommandOutcome outcome =
                    (CommandOutcome) Objects.requireNonNull(read.answer(() -> forwarded.run(query, request)));
            return outcome.toBuilder().setIndex(read.member.applyingIndex()).build();
        } catch (Throwable failed) {
            throw new ReadUnavailableException(String.valueOf(failed.getMessage()));
        }
    }

    /** Does not wait: the query runs beside its caller once the state is fresh enough. */
    CompletableFuture<@Nullable Object> start(Freshness wanted, MethodInvocation invocation, Reading<Throwable> query) {
        Read read = new Read(wanted, invocation.getMethod(), invocation);
        CompletableFuture<@Nullable Object> started = start(read, query);
        return read.detaching != null
                ? CompletableFuture.completedFuture(read.detaching.continueIn(started, Object.class))
                : started;
    }

    private CompletableFuture<@Nullable Object> start(Read read, Reading<Throwable> query) {
        boolean toLeader = read.prefersLeader();
        return Waiting.then(toLeader ? AS_IT_STANDS : read.fresh(), read.executor, (fresh, unavailable) -> {
            if (toLeader || read.diverted || read.prefersLeader()) {
                return Waiting.blocking(() -> read.answer(query));
            }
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
        private final @Nullable CallProgress remote = CallProgress.current();
        private final @Nullable Executor executor = CallProgress.executorOf(remote);
        private final @Nullable LeaderWork leaderWork = LeaderWork.current();
        private final ObservedCall observed;

        /** Null if the query must be answered here. */
        private volatile @Nullable MethodInvocation forwardable;

        /** Whether the last wait was ended, so that the leader can answer instead. */
        private volatile boolean diverted;

        /** The library's commands have the same effect in every build. */
        private final boolean ofLibrary;

        Read(Freshness wanted, Method method, @Nullable MethodInvocation invocation) {
            this.forwardable = invocation;
            this.ofLibrary = ReplicatedBean.isLibrary(method.getDeclaringClass())
                    && method.getDeclaringClass().getName().startsWith("io.raftify.");
            if (node == null) {
                throw new ReadUnavailableException("The query " + Declarations.describe(method)
                        + " cannot be answered: " + OutcomeResolver.NO_MEMBER);
            }
            this.wanted = wanted;
            this.member = node;
            this.observed = ObservedCall.ofQuery(names.computeIfAbsent(method, naming), observers);
        }

        /** Waits for the state, unless the leader answers. */
        @Nullable Object answer(Reading<Throwable> query) throws Throwable {
            return finish(() -> answerHereOrByLeader(query, false));
        }

        /** The same, once the state here is fresh enough. */
        @Nullable Object run(Reading<Throwable> query) throws Throwable {
            return finish(() -> answerHereOrByLeader(query, true));
        }

        private @Nullable Object answerHereOrByLeader(Reading<Throwable> query, boolean isFresh) throws Throwable {
            for (boolean waits = !isFresh; ; waits = true) {
                diverted = false;
                Reading<Throwable> ofLeader = waits ? askLeader() : null;
                if (ofLeader != null) {
                    return ofLeader.run();
                }
                try {
                    if (waits) {
                        Waiting.await(fresh(), timeout, ReadUnavailableException::new);
                    }
                    return runInGate(remote == null ? query : remote.counted(query));
                } catch (ReadUnavailableException unavailable) {
                    if (!diverted || observed.isAnswered()) {
                        return askLeaderInsteadOf(unavailable).run();
                    }
                }
            }
        }

        /** This member may have found out meanwhile that it cannot hold the state. */
        private Reading<Throwable> askLeaderInsteadOf(ReadUnavailableException unavailable) {
            Reading<Throwable> ofLeader = observed.isAnswered() ? null : askLeader();
            if (ofLeader == null) {
                throw unavailable;
            }
            return ofLeader;
        }

        boolean prefersLeader() {
            Deployment deployment = deployments.current();
            return deployment != null
                    && forwardable != null
                    && deployment.prefersLeader(wanted.consistency() == ReadConsistency.LOCAL);
        }

        private boolean shouldAskLeader() {
            return prefersLeader()
                    && left().compareTo(LEAST) > 0
                    && !Thread.currentThread().isInterrupted();
        }

        /**
         * Returns whether the wait must end, so that the leader answers before the timeout. The query waits here for half of its time,
         * because on the leader the timeout also limits how long it may run.
         */
        private boolean divert() {
            MethodInvocation call = forwardable;
            boolean late = left().compareTo(timeout.dividedBy(2)) <= 0;
            if (call == null || !late || !shouldAskLeader() || forwarded.find(call) == null) {
                return false;
            }
            diverted = true;
            return true;
        }

        /** Null if the query is to be answered here. */
        private @Nullable Reading<Throwable> askLeader() {
            while (shouldAskLeader()) {
                MethodInvocation call = Objects.requireNonNull(forwardable);
                ForwardedQueries.Query query = forwarded.find(call);
                CommandEnvelope request = query == null ? null : forwarded.request(query, call.getArguments());
                if (query == null || request == null) {
                    forwardable = null;
                    return null;
                }
                try {
                    Duration wait = left().plus(Objects.requireNonNullElse(wanted.snapshotTimeout(), Duration.ZERO));
                    CommandOutcome outcome =
                            Objects.requireNonNull(deployments.current()).askLeader(request, wait);
                    forwardable = null;
                    if (position != null) {
                        position.seen(outcome.getIndex());
                    }
                    Reading<Throwable> answer = forwarded.read(query, outcome);
                    if (answer != null) {
                        observed.answered();
                    }
                    return answer;
                } catch (IOException leaderChanges) {
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
            return null;
        }

        /** Ends when the state is as fresh as the query wants it, and fails if the query is diverted before that. */
        CompletableFuture<Long> fresh() {
            CompletableFuture<Long> fresh = freshHere();
            Deployment deployment = deployments.current();
            if (fresh.isDone() || forwardable == null || deployment == null || !deployment.isUnderWay()) {
                return fresh;
            }
            CompletableFuture<Long> wait = fresh.copy();
            var unused = wait.whenComplete((index, failure) -> fresh.cancel(true));
            SOON.execute(() -> endIfDiverted(wait));
            return wait;
        }

        private void endIfDiverted(CompletableFuture<Long> wait) {
            if (wait.isDone()) {
                return;
            }
            if (divert()) {
                wait.completeExceptionally(
                        new ReadUnavailableException("This member has no current state. Ask the leader."));
            } else {
                SOON.execute(() -> endIfDiverted(wait));
            }
        }

        private CompletableFuture<Long> freshHere() {
            if (position != null && position.index() > 0 && wanted.consistency() != ReadConsistency.LINEARIZABLE) {
                // First, since what is found out about the state's age grows old while this waits.
                return member.awaitApplied(position.index(), left()).thenCompose(seen -> asWanted());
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

        private @Nullable Object finish(Reading<Throwable> answer) throws Throwable {
            Object value;
            try {
                value = answer.run();
            } catch (Throwable thrown) {
                throw failed(thrown);
            }
            observed.end(Outcome.VALUE, null);
            return value;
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
                        return gate.blockingQueries().run(leaderWork, observed.name(), query);
                    })
                    : onSnapshot(snapshotTimeout, query);
        }

        private @Nullable Object locked(Reading<Throwable> work) throws Throwable {
            Object value = unlessInDoubt(work, () -> {});
            while (IN_DOUBT.equals(value)) {
                value = Waiting.blocking(() -> {
                    Runnable started = gate.exposure().awaitReading(isCurrent(), left().minus(LEAST), this::divert);
                    try {
                        return unlessInDoubt(work, started);
                    } finally {
                        started.run();
                    }
                });
            }
            return value;
        }

        private boolean isCurrent() {
            return wanted.consistency() == ReadConsistency.LINEARIZABLE
                    || wanted.consistency() == ReadConsistency.LEADER_LEASE;
        }

        private @Nullable Object unlessInDoubt(Reading<Throwable> work, Runnable started) throws Throwable {
            return gate.query(wanted, left(), () -> {
                if (!ofLibrary && !gate.exposure().releaseState(isCurrent(), left())) {
                    return IN_DOUBT;
                }
                started.run();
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
