package io.raftify.replication.call;

import com.google.protobuf.ByteString;
import io.raftify.node.RaftException;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.BuildCode;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.codec.Upcasters;
import io.raftify.replication.encoding.exact.Losses;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.ResultForm;
import io.raftify.replication.model.Signatures;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.outcome.BusinessExceptions;
import io.raftify.replication.outcome.OutcomeReader;
import io.raftify.replication.outcome.QueryResults;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.support.Proxies;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;

/** Serializes the queries that a standby sends to the leader, and their results. Thread-safe. */
public final class ForwardedQueries {

    private static final Logger log = LoggerFactory.getLogger(ForwardedQueries.class);

    /** Says that the query cannot be answered for another member. */
    static final CommandOutcome UNSUPPORTED = CommandOutcome.getDefaultInstance();

    /** A query of this build. */
    record Query(ReplicatedBean bean, ReplicatedMethod signature, Freshness freshness) {}

    private final BeanCatalog catalog;
    private final CborCommandCodec cbor;
    private final Upcasters arguments;
    private final WrittenForms forms = new WrittenForms();
    private final OutcomeReader outcomes;
    private final Map<String, List<Query>> byBean = new ConcurrentHashMap<>();

    public ForwardedQueries(BeanCatalog catalog, Codecs codecs, CborFormat format) {
        this.catalog = catalog;
        this.cbor = new CborCommandCodec(format);
        this.arguments = Upcasters.of(Map.of(), Map.of(), format);
        this.outcomes = new OutcomeReader(codecs);
    }

    /** Those whose values can be serialized, and whose answer cannot depend on the caller's thread. */
    private List<Query> queriesOf(ReplicatedBean bean) {
        return byBean.computeIfAbsent(
                bean.name(),
                name -> !ReplicatedBean.isLibrary(bean.type())
                                && new BuildCode(List.of(bean.target()), Proxies::target, object -> true)
                                        .mayUseThreadState()
                        ? List.of()
                        : bean.queries().entrySet().stream()
                                .map(query -> new Query(
                                        bean, Signatures.ofQuery(name, bean.type(), query.getKey()), query.getValue()))
                                .filter(this::isSerializable)
                                .toList());
    }

    private boolean isSerializable(Query query) {
        return Stream.concat(query.signature.argumentTypes().stream(), Stream.of(query.signature.resultType()))
                .allMatch(type -> type == void.class || cbor.problemWith(type).isEmpty());
    }

    /** Null if the method cannot be forwarded. */
    @Nullable Query find(MethodInvocation call) {
        ReplicatedBean bean =
                Objects.requireNonNull(catalog.beanOf(Proxies.target(Objects.requireNonNull(call.getThis()))));
        Method own = Declarations.own(call.getMethod(), bean.type());
        return queriesOf(bean).stream()
                .filter(query -> query.signature.method().equals(own))
                .findFirst()
                .orElse(null);
    }

    /** Null if this build has no such query. */
    @Nullable Query find(CommandEnvelope request) {
        List<Query> named = catalog.beans().stream()
                .filter(bean -> request.getCommand().startsWith(bean.name() + "."))
                .flatMap(bean -> queriesOf(bean).stream())
                .filter(query -> nameOf(query).equals(request.getCommand()))
                .toList();
        return named.size() == 1 ? named.get(0) : null;
    }

    /** Tells overloads apart, and survives a move of a parameter's class. */
    private static String nameOf(Query query) {
        return query.signature.command()
                + Stream.of(query.signature.method().getParameterTypes())
                        .map(Class::getSimpleName)
                        .toList();
    }

    /** Null if an argument would not arrive as it is. */
    @Nullable CommandEnvelope request(Query query, @Nullable Object[] called) {
        @Nullable Object[] given = Arrays.copyOf(called, query.signature.argumentTypes().size());
        try {
            byte[] payload = cbor.encodeCall(query.signature, given);
            @Nullable Object[] arriving = cbor.decodeCall(query.signature, payload);
            for (int i = 0; i < given.length; i++) {
                Losses losses = ValueChecks.lossesOf(given[i], arriving[i]);
                if (!losses.isEmpty()
                        || losses.omitted() != null
                        || losses.split() != null
                        || cbor.lostSorting(query.signature, i, losses) != null) {
                    return null;
                }
            }
            if (Losses.splitBetween(given) != null) {
                return null;
            }
            return CommandEnvelope.newBuilder()
                    .setCommand(nameOf(query))
                    .setVersion(1)
                    .setArgumentsForm(arguments.form(query.signature))
                    .setKotlinSchema(arguments.kotlinSchema(query.signature).text())
                    .setPayload(ByteString.copyFrom(payload))
                    .build();
        } catch (RuntimeException unfit) {
            log.debug("The query {} is not forwarded", nameOf(query), unfit);
            return null;
        }
    }

    /** Runs the method without advice, which the caller's member has applied. To be called under the state lock. */
    CommandOutcome run(Query query, CommandEnvelope request) {
        ReplicatedMethod signature = query.signature;
        try (UnknownFields unknown = UnknownFields.collect()) {
            @Nullable Object[] given = arguments.arguments(0, "a standby", request, signature, cbor);
            if (!unknown.isEmpty()) {
                return UNSUPPORTED;
            }
            byte[] before = cbor.encodeCall(signature, given);
            CommandOutcome outcome = invoke(query, given);
            // The caller would not see a change of its arguments.
            return Arrays.equals(before, cbor.encodeCall(signature, given)) ? outcome : UNSUPPORTED;
        } catch (UnsupportedEntryException | IllegalArgumentException unfit) {
            log.debug("The query {} is not answered for a peer", nameOf(query), unfit);
            return UNSUPPORTED;
        }
    }

    private CommandOutcome invoke(Query query, @Nullable Object[] given) {
        ReplicatedMethod signature = query.signature;
        Method method = signature.method();
        ResultForm form = ResultForm.of(method, signature.beanClass());
        CommandOutcome.Builder outcome =
                CommandOutcome.newBuilder().setVersion(1).setCodec(cbor.id());
        Object value;
        try {
            @Nullable Object[] all = Arrays.copyOf(given, method.getParameterCount());
            value = form.settle(
                    form.suspending() != null
                            ? form.callSuspending(query.bean.target(), all)
                            : AopUtils.invokeJoinpointUsingReflection(query.bean.target(), method, all));
        } catch (RaftException | Error ofThisMember) {
            throw ofThisMember;
        } catch (Throwable thrown) {
            return outcome.setException(BusinessExceptions.write(thrown, Integer.MAX_VALUE, signature))
                    .build();
        }
        return QueryResults.write(cbor, signature, value, outcome)
                .setResultForm(forms.of(signature.resultType()))
                .build();
    }

    /** Returns the value or throws the exception of the query; null if this build cannot read the outcome. */
    StateGate.@Nullable Reading<Throwable> read(Query query, CommandOutcome outcome) {
        if (outcome.hasException()) {
            return () -> outcomes.value(query.signature, outcome, null);
        }
        if (!outcome.hasValue()) {
            return null;
        }
        try {
            Object value = outcomes.value(query.signature, outcome, null);
            return () -> value;
        } catch (Exception otherType) {
            log.debug("The leader's result of {} cannot be read", nameOf(query), otherType);
            return null;
        }
    }
}
