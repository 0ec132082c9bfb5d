package io.raftify.replication.remote;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftify.client.overload.LateCalls;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Retry;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.replication.RemoteCommandException;
import io.raftify.replication.ReplicationSettings;
import io.raftify.replication.admission.PausedCommands;
import io.raftify.replication.call.CallProgress;
import io.raftify.replication.call.CallRules;
import io.raftify.replication.call.RemoteLibrary;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.outcome.BusinessExceptions;
import io.raftify.replication.support.CallScope;
import io.raftify.replication.support.SessionPosition;
import io.raftify.replication.timers.TaskHandlers;
import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Runs the calls of the {@code Invoke} stream. Only a method that {@link RemoteMethod#isBlocking blocks} holds a thread. Thread-safe. */
public final class StreamedCalls {

    private static final Pattern COORDINATION =
            Pattern.compile("(raftify\\.locks|raftify\\.values|raftifyLocks|raftifyValues)\\..*");

    private final RemoteMethods jsonMethods;
    private final RemoteMethods typedMethods;
    private final TaskHandlers tasks;
    private final PausedCommands paused;
    private final JsonValues json;
    private final TypedValues typed;
    private final Supplier<List<RemoteLibrary>> libraries;
    private final Supplier<RaftNode> node;
    private final Supplier<Duration> readTimeout;

    /** For the commands that wait for a thread, because their advice blocks. */
    private final LateCalls lateCalls = new LateCalls();

    public StreamedCalls(
            BeanCatalog catalog,
            TaskHandlers tasks,
            PausedCommands paused,
            BeanFactory beanFactory,
            RemoteMethods jsonMethods,
            JsonValues json,
            TypedValues typed) {
        this.tasks = tasks;
        this.paused = paused;
        this.json = json;
        this.typed = typed;
        this.jsonMethods = jsonMethods;
        this.typedMethods =
                new RemoteMethods(catalog, beanFactory, type -> CallRules.isRemote(type) || library(type) != null);
        this.libraries = SingletonSupplier.of(() ->
                beanFactory.getBeanProvider(RemoteLibrary.class).orderedStream().toList());
        this.node = SingletonSupplier.of(() -> beanFactory.getBean(RaftNode.class));
        this.readTimeout = SingletonSupplier.of(
                () -> beanFactory.getBean(ReplicationSettings.class).readTimeout());
    }

    private @Nullable RemoteLibrary library(Class<?> beanClass) {
        for (RemoteLibrary library : libraries.get()) {
            if (library.opens(beanClass) && ReplicatedBean.isLibrary(beanClass)) {
                return library;
            }
        }
        return null;
    }

    /** The names of the queries that run for clients now, also for unary calls. */
    public List<String> runningQueries() {
        return Stream.concat(jsonMethods.running(), typedMethods.running()).toList();
    }

    /** Starts a call, from a task of {@link CallOrigin#quick}. The client is given exactly one answer, on any thread. */
    public void start(Invocation invocation, CallOrigin origin, Consumer<Answer> client) {
        Call call = new Call(invocation, origin, client);
        call.run(call::prepare);
    }

    private interface Step {
        void run() throws Exception;
    }

    /** One call, whose steps run one after the other. */
    private final class Call {

        private final Invocation request;
        private final CallOrigin origin;
        private final Consumer<Answer> client;
        private final long arrived = System.nanoTime();
        private @Nullable RemoteMethod method;
        private @Nullable CallProgress progress;
        private @Nullable SessionPosition position;
        private BooleanSupplier argumentsChanged = () -> false;
        private long awaitedIndex;

        Call(Invocation request, CallOrigin origin, Consumer<Answer> client) {
            this.request = request;
            this.origin = origin;
            this.client = client;
        }

        /** A step either answers, throws, or schedules the next step. */
        void run(Step step) {
            origin.runAs(request, () -> {
                try {
                    step.run();
                } catch (Throwable failure) {
                    end(null, failure);
                }
            });
        }

        void prepare() throws Exception {
            RemoteMethod found = find();
            method = found;
            if (!request.getQuery()) {
                // A library may make the call itself, outside the scope that tells the admission of the client.
                paused.check(found.signature(), true);
            }
            if (request.getRetry().getSequence() != 0 && (request.getKey().isEmpty() || !found.allowsSession())) {
                client.accept(Failures.keyRequired(request));
                return;
            }
            @Nullable Object[] arguments = request.hasTyped()
                    ? typed.arguments(found, request.getTyped())
                    : json.arguments(found, request.getJson());
            if (request.hasTyped() && request.getQuery()) {
                argumentsChanged = typed.changeOf(found, request.getTyped(), arguments);
            }
            RemoteLibrary library = library(found.signature().beanClass());
            CompletableFuture<?> own = library == null ? null : accept(library, found, arguments);
            if (own != null) {
                var unused = own.whenCompleteAsync(this::end, executor(origin.quick()));
                return;
            }
            boolean blocking = found.isBlocking();
            Step invoke = () -> invoke(found, arguments, blocking);
            CompletableFuture<?> caughtUp = caughtUp();
            if (!blocking && caughtUp.isDone() && !caughtUp.isCompletedExceptionally()) {
                invoke.run();
                return;
            }
            var unused = caughtUp.whenCompleteAsync(
                    (index, failure) -> run(failure == null ? invoke : () -> end(null, failure)),
                    blocking ? origin.blocking() : origin.quick());
        }

        private Executor executor(Executor threads) {
            return task -> threads.execute(() -> origin.runAs(request, task));
        }

        private RemoteMethod find() {
            String name = request.getName();
            RemoteMethod found = (request.hasTyped() ? typedMethods : jsonMethods).find(request.getQuery(), name);
            if (found != null && !(request.hasTyped() && tasks.isTaskCommand(found.signature()))) {
                return found;
            }
            if (!request.hasTyped()) {
                throw RemoteMethods.rejected(RemoteMethods.unknown(request.getQuery(), name));
            }
            if (COORDINATION.matcher(name).matches()) {
                throw RemoteMethods.rejected(
                        "The member does not offer '" + name
                                + "' to clients. Add raftify-coordination to the members, and set raftify.service.coordination=true.");
            }
            throw TypedValues.unsupported(
                    name,
                    request.getTyped(),
                    "This member has no " + (request.getQuery() ? "query '" : "command '") + name
                            + "'. Check the name, or deploy the members first, with a version that has it.");
        }

        private @Nullable CompletableFuture<?> accept(
                RemoteLibrary library, RemoteMethod found, @Nullable Object[] arguments) {
            try {
                return library.accept(found.signature().method(), arguments);
            } catch (IllegalArgumentException invalid) {
                throw RemoteMethods.rejected(String.valueOf(invalid.getMessage()));
            }
        }

        /** Completes when this member has what the client has seen, or all that there is in a restored cluster. */
        private CompletableFuture<?> caughtUp() {
            long index = request.getMinIndex();
            if (!request.getQuery() || index == 0) {
                return CompletableFuture.completedFuture(0L);
            }
            CompletableFuture<Long> applied = node.get().awaitApplied(index, readTimeout.get());
            if (applied.isCompletedExceptionally()) {
                // A standby can ask the leader. On any other member, the query fails at this index again.
                awaitedIndex = index;
                return CompletableFuture.completedFuture(0L);
            }
            if (applied.isDone()) {
                return applied;
            }
            // Either suffices, and the read index alone fails without a quorum.
            CompletableFuture<Long> either = applied.copy();
            var unused = node.get().readIndex(readTimeout.get()).thenAccept(current -> {
                either.complete(current);
                applied.cancel(false);
            });
            return either;
        }

        private void invoke(RemoteMethod found, @Nullable Object[] arguments, boolean blocking) {
            String refusal = refusal(blocking);
            if (refusal != null) {
                client.accept(Failures.retryLater(request, refusal));
                return;
            }
            CallProgress tracked = blocking
                    ? CallProgress.track(executor(origin.quick()))
                    : CallProgress.detach(executor(origin.quick()), request.hasTyped());
            SessionPosition seen = SessionPosition.open(awaitedIndex);
            progress = tracked;
            position = seen;
            Object value = null;
            Throwable failure = null;
            long invokedAt = System.nanoTime();
            try (tracked) {
                value = found.call(arguments, request.getQuery() ? null : scopeOf(found));
            } catch (Throwable thrown) {
                failure = thrown;
            } finally {
                seen.close();
            }
            if (isBlockingCommand(blocking) && failure == null) {
                lateCalls.answered(invokedAt, System.nanoTime());
            }
            CompletableFuture<?> detached = tracked.detached();
            if (detached == null) {
                end(value, failure);
            } else {
                var unused = detached.whenComplete(this::end);
            }
        }

        private CallScope scopeOf(RemoteMethod command) {
            Retry retry = request.hasRetry() ? request.getRetry() : null;
            long timeout = timeoutNanos();
            Duration left = Duration.ofNanos(timeout == 0 ? 0 : Math.max(1, timeout - (System.nanoTime() - arrived)));
            return origin.scopes().of(command.signature().command(), request.getKey(), retry, left);
        }

        private boolean isBlockingCommand(boolean blocking) {
            return blocking && !request.getQuery();
        }

        /** Zero if the client has named no timeout. */
        private long timeoutNanos() {
            return TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getTimeoutMillis()));
        }

        private @Nullable String refusal(boolean blocking) {
            long timeout = timeoutNanos();
            if (timeout == 0) {
                return origin.refusal();
            }
            long now = System.nanoTime();
            long left = timeout - (now - arrived);
            boolean late = isBlockingCommand(blocking) && lateCalls.refuses(timeout, left, now);
            if (left < 0) {
                return "The call timed out before this member could start it.";
            }
            return late
                    ? "The member is overloaded, and the call has waited too long for a thread. Retry later, or reduce the load."
                    : origin.refusal();
        }

        private void end(@Nullable Object value, @Nullable Throwable failure) {
            Answer answer;
            try {
                answer = failure == null ? succeeded(value) : failed(failure);
            } catch (Throwable unwritable) {
                // The application's serializers, getters and exceptions can throw anything.
                answer = Failures.answer(
                        request.getId(),
                        failure == null
                                ? Failures.undeliverable(
                                        request.getQuery(),
                                        "cannot be " + (request.hasTyped() ? "serialized: " : "converted to JSON: ")
                                                + unwritable)
                                : Failures.described(
                                        Status.DATA_LOSS,
                                        "The method threw " + failure.getClass().getName()
                                                + ", which cannot be serialized."));
            }
            boolean offersSession = method != null
                    && !request.getQuery()
                    && request.hasRetry()
                    && request.getRetry().getSequence() == 0
                    && method.allowsSession();
            client.accept(
                    offersSession ? answer.toBuilder().setAllowsSession(true).build() : answer);
        }

        private Answer succeeded(@Nullable Object value) {
            RemoteMethod found = Objects.requireNonNull(method);
            if (!request.hasTyped()) {
                return Answer.newBuilder()
                        .setId(request.getId())
                        .setJson(json.result(found, value, request.getNumbersAsStrings()))
                        .build();
            }
            if (argumentsChanged.getAsBoolean()) {
                throw new IllegalArgumentException("the " + found
                        + " changed an argument, which a client would not see. Return the values instead.");
            }
            if (progress != null && progress.outcome() != null && value instanceof CommandOutcome) {
                // After a retry, the stored outcome may be that of the client's version and not of this one.
                return answer(progress.outcomeBytes());
            }
            return answer(
                    typed.result(found, request.getTyped(), value, index()).toByteString());
        }

        private Answer failed(Throwable thrown) {
            // Before the method is called, a failure comes from a dependent future.
            Throwable failure = progress == null && thrown instanceof CompletionException && thrown.getCause() != null
                    ? thrown.getCause()
                    : thrown;
            CommandOutcome outcome = progress == null || request.getQuery() ? null : progress.outcome();
            boolean proposed = !request.getQuery() && progress != null && progress.started();
            if (failure instanceof OverloadedException refusal && proposed && outcome == null) {
                return Failures.clusterOverloaded(request.getId(), refusal);
            }
            if (failure instanceof RaftException known) {
                // Advice may fail after the command was applied.
                return Failures.answer(
                        request.getId(),
                        outcome == null || known instanceof OutcomeUnknownException
                                ? known
                                : new OutcomeUnknownException("The command was applied, but then: " + known));
            }
            // A denial means "not applied", which is false after @PostAuthorize or a denial inside the command.
            Status denial = !proposed && failure instanceof Exception exception ? origin.denial(exception) : null;
            if (denial != null) {
                return Failures.answer(request.getId(), Failures.described(denial, failure.toString()));
            }
            if (!request.hasTyped() || method == null) {
                return Failures.answer(request.getId(), Failures.status(failure));
            }
            BusinessException written =
                    failure instanceof RemoteCommandException && outcome != null && outcome.hasException()
                            ? outcome.getException()
                            : BusinessExceptions.write(failure, Integer.MAX_VALUE, method.signature());
            CommandOutcome.Builder failed =
                    TypedValues.outcome(method, request.getTyped(), index()).setException(written);
            return answer(failed.build().toByteString()).toBuilder()
                    .setFromAdvice(!request.getQuery() && outcome == null)
                    .build();
        }

        /** Advice, such as a cache, may answer without reading the state. */
        private long index() {
            return position == null || position.index() == 0 ? request.getMinIndex() : position.index();
        }

        private Answer answer(ByteString outcome) {
            return Answer.newBuilder()
                    .setId(request.getId())
                    .setOutcome(outcome)
                    .build();
        }
    }
}
