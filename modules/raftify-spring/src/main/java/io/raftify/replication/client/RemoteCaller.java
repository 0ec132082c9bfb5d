package io.raftify.replication.client;

import com.google.protobuf.UnsafeByteOperations;
import io.raftify.annotation.ReadConsistency;
import io.raftify.client.ClusterConnection;
import io.raftify.client.RetryKeys;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.TypedArguments;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalOptions;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.CommandListener;
import io.raftify.replication.CommandListener.Outcome;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.codec.Upcasters;
import io.raftify.replication.coroutines.SuspendFunctions;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.model.ReactiveResult;
import io.raftify.replication.model.Signatures;
import io.raftify.replication.observe.CallObserver;
import io.raftify.replication.observe.CallerTrace;
import io.raftify.replication.observe.ObservedCall;
import io.raftify.replication.outcome.OutcomeReader;
import io.raftify.replication.support.SessionPosition;
import io.raftify.replication.support.Waiting;
import io.raftify.replication.wire.CommandOutcome;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends a call to the cluster, and returns or throws what the method did there. Thread-safe. */
final class RemoteCaller {

    private static final Duration MIN_RESEND_PERIOD = Duration.ofMinutes(2);

    private final RemoteCluster cluster;
    private final Codecs codecs;
    private final OutcomeReader reader;
    private final Upcasters forms;
    private final Consumer<ReplicatedMethod> rules;
    private final List<CallObserver> observers;
    private final List<CommandListener> listeners;
    private final UnknownCalls unknown = new UnknownCalls();

    /** @param rules throws if the command must not be called on this thread */
    RemoteCaller(
            RemoteCluster cluster,
            Codecs codecs,
            CborFormat format,
            Consumer<ReplicatedMethod> rules,
            List<CallObserver> observers,
            List<CommandListener> listeners) {
        this.cluster = cluster;
        this.codecs = codecs;
        this.reader = new OutcomeReader(codecs);
        this.forms = Upcasters.of(Map.of(), Map.of(), format);
        this.rules = rules;
        this.observers = observers;
        this.listeners = listeners;
    }

    /** Returns the value, or the future or publisher that the method declares. */
    @Nullable Object invoke(RemoteMethod method, @Nullable Object[] arguments) throws Exception {
        // Read now, because a publisher's subscriber may be on another thread.
        Map<String, String> headers = cluster.headers();
        if (!method.form().isPromise()) {
            return new Call(method, arguments, headers).await();
        }
        ReactiveResult reactive = method.form().reactive();
        return reactive != null
                ? reactive.defer(() -> start(method, arguments, headers))
                : start(method, arguments, headers);
    }

    @Nullable Object resolve(String commandId) throws Exception {
        return unknown.resolve(commandId);
    }

    private CompletableFuture<@Nullable Object> start(
            RemoteMethod method, @Nullable Object[] arguments, Map<String, String> headers) {
        try {
            Call call = new Call(method, arguments, headers);
            return Waiting.then(call.send(), call::finish);
        } catch (RuntimeException notSent) {
            return CompletableFuture.failedFuture(notSent);
        }
    }

    /** One call. It is created on the caller's thread, whose session and trace it takes. */
    private final class Call {

        private final RemoteMethod method;
        private final Function<Duration, CompletableFuture<Answer>> sender;
        private final Duration timeout;
        private final Duration firstTimeout;
        private final @Nullable SessionPosition position = SessionPosition.current();
        private final long sessionIndex = position != null ? position.index() : 0;
        private final ObservedCall observed;
        private final Invocation request;

        Call(RemoteMethod method, @Nullable Object[] arguments, Map<String, String> headers) {
            this.method = method;

            this.timeout = method.timeout(cluster.timeout());
            ProposalOptions options = method.isCommand() ? ProposalOptions.take() : null;
            this.firstTimeout = options != null ? options.limit(timeout) : timeout;
            String name = method.signature().command();
            if (method.isCommand()) {
                rules.accept(method.signature());
            }
            this.observed = method.isCommand()
                    ? ObservedCall.ofCommand(name, observers)
                    : ObservedCall.ofQuery(name, observers);
            Invocation.Builder call = Invocation.newBuilder()
                    .setName(name)
                    .setQuery(!method.isCommand())
                    .setTraceId(CallerTrace.traceId())
                    .setTraceUnsampled(observed.isUnsampled())
                    .setSpanId(CallerTrace.spanId());
            try {
                call.setTyped(serialize(arguments));
            } catch (IllegalArgumentException unwritable) {
                throw ended(Outcome.REJECTED, new UnsupportedArgumentException(unwritable));
            }
            if (method.isCommand()) {
                call.setKey(RetryKeys.next(resendPeriod()));
            } else if (method.query() != null && method.query().consistency() != ReadConsistency.LINEARIZABLE) {
                call.setMinIndex(Math.max(sessionIndex, cluster.seenIndex()));
            }
            Invocation complete = call.build();
            this.request = ClusterConnection.isTooLarge(complete) ? compact(complete, arguments) : complete;
            // Renewals and releases of leases. Only an acquisition waits for an election.
            boolean urgent = options != null && !options.outlastsElection();
            this.sender = cluster.connection().prepare(request, headers, urgent);
            observed.prepared();
        }

        private TypedArguments serialize(@Nullable Object[] arguments) {
            ReplicatedMethod signature = method.signature();
            String codec = codecs.primary().id();
            return TypedArguments.newBuilder()
                    .setCodec(codec)
                    .setVersion(signature.version())
                    .setForm(forms.form(signature, codec))
                    .setKotlinSchema(
                            codec.equals(CborCommandCodec.ID)
                                    ? forms.kotlinSchema(signature).text()
                                    : "")
                    .setPayload(UnsafeByteOperations.unsafeWrap(
                            codecs.encodeExactly(signature, written(arguments), Codecs.Tolerance.NONE)
                                    .payload()))
                    .build();
        }

        private @Nullable Object[] written(@Nullable Object[] arguments) {
            ReplicatedMethod signature = method.signature();
            @Nullable Object[] declared = Arrays.copyOf(arguments, SuspendFunctions.parameterCount(signature.method()));
            return Signatures.written(signature, declared);
        }

        /** The call without the trees of the arguments that also have graphs, where that is allowed. */
        private Invocation compact(Invocation complete, @Nullable Object[] arguments) {
            @Nullable Object[] written = written(arguments);
            byte[] payload = complete.getTyped().getPayload().toByteArray();
            if (!codecs.mayDropTrees(written, payload)) {
                return complete;
            }
            byte[] smaller = codecs.withoutRepeatedTrees(method.signature(), written, payload);
            Invocation compact = complete.toBuilder()
                    .setTyped(complete.getTyped().toBuilder().setPayload(UnsafeByteOperations.unsafeWrap(smaller)))
                    .build();
            if (!ClusterConnection.isTooLarge(compact)) {
                codecs.reportDroppedTrees(method.signature());
            }
            return compact;
        }

        /** For how long after its start the command may be sent again. */
        private Duration resendPeriod() {
            Duration twice = timeout.plus(timeout); // Duration.multipliedBy computes with BigDecimal.
            return twice.compareTo(MIN_RESEND_PERIOD) > 0 ? twice : MIN_RESEND_PERIOD;
        }

        CompletableFuture<Answer> send() {
            return sender.apply(firstTimeout);
        }

        @Nullable Object await() throws Exception {
            Answer answer;
            try {
                answer = Waiting.await(
                        send(),
                        firstTimeout,
                        method.isCommand() ? OutcomeUnknownException::new : ReadUnavailableException::new);
            } catch (RuntimeException unanswered) {
                throw failed(unanswered);
            }
            return finish(answer, null);
        }

        @Nullable Object finish(@Nullable Answer answer, @Nullable Throwable broken) throws Exception {
            observed.answered();
            if (answer == null) {
                throw failed(new IllegalStateException("The connection failed", broken));
            }
            if (answer.hasFailure()) {
                throw failed(Failures.exception(method, answer.getFailure()));
            }
            Object value;
            try {
                value = read(answer);
            } catch (RaftException unreadable) {
                throw ended(method.isCommand() ? Outcome.UNKNOWN : Outcome.REJECTED, unreadable);
            } catch (Exception thrown) {
                throw ended(Outcome.EXCEPTION, thrown);
            }
            end(Outcome.VALUE, null);
            return value;
        }

        private @Nullable Object read(Answer answer) throws Exception {
            OutcomeReader.Unreadable failure = method.isCommand()
                    ? OutcomeReader.Unreadable.APPLIED
                    : (event, reason, cause) -> unreadableResult(reason);
            CommandOutcome outcome = OutcomeReader.parse(answer.getOutcome().toByteArray(), position, failure);
            long index = outcome.getIndex();
            if (index >= request.getMinIndex()) {
                cluster.seen(index);
            } else if (index >= sessionIndex) {
                cluster.rewind(request.getMinIndex(), index);
            } else {
                throw new ReadUnavailableException(
                        "The " + method + " cannot be answered: the session token is at index " + sessionIndex
                                + ", but the cluster only at " + index + ". Begin a new session.");
            }
            return reader.value(method.signature(), outcome, null, failure);
        }

        private ReadUnavailableException unreadableResult(String reason) {
            return new ReadUnavailableException("The result of the " + method + " cannot be read by this client: "
                    + reason + " Deploy a client with the members' types.");
        }

        private RuntimeException failed(RuntimeException why) {
            if (!(why instanceof OutcomeUnknownException)) {
                return ended(Outcome.REJECTED, why);
            }
            unknown.remember(request.getKey(), this::resend, resendPeriod());
            return ended(Outcome.UNKNOWN, unresolved(why));
        }

        private OutcomeUnknownException unresolved(RuntimeException why) {
            OutcomeUnknownException unresolved = new OutcomeUnknownException(
                    "The outcome of the " + method + " is unknown.", request.getKey(), this::resend);
            unresolved.initCause(why);
            return unresolved;
        }

        /** A rejection of this attempt says nothing about the earlier ones. */
        private @Nullable Object resend() throws Exception {
            Duration left = resendPeriod().minusNanos(System.nanoTime() - observed.start());
            if (left.isNegative()) {
                throw new OutcomeUnknownException(
                        "The outcome of the " + method + " can no longer be resolved, because the"
                                + " members may have dropped its key. Read the state to learn whether it ran, because another call could run it twice.");
            }
            Duration limit = left.compareTo(timeout) < 0 ? left : timeout;
            Answer answer = Waiting.await(sender.apply(limit), limit, OutcomeUnknownException::new);
            if (answer.hasFailure()) {
                throw unresolved(Failures.exception(method, answer.getFailure()));
            }
            if (answer.getFromAdvice()) {
                throw unresolved(new OutcomeUnknownException("The bean's advice on the member rejected the retry."));
            }
            return read(answer);
        }

        private <T extends Exception> T ended(Outcome outcome, T failure) {
            end(outcome, failure);
            return failure;
        }

        private void end(Outcome outcome, @Nullable Throwable failure) {
            observed.end(outcome, failure);
            if (method.isCommand()) {
                Duration duration = Duration.ofNanos(observed.nanos());
                listeners.forEach(
                        listener -> listener.commandEnded(method.signature().command(), outcome, duration));
            }
        }
    }
}
