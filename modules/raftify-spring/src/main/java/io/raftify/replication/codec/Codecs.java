package io.raftify.replication.codec;

import io.raftify.internal.FormatFeature;
import io.raftify.replication.BulkImport;
import io.raftify.replication.CommandCodec;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.encoding.exact.LossReason;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.exact.Waiver;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.support.Compatibility;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The codec that writes, and all that can be read. */
public final class Codecs {

    /** Decides on an argument that would arrive as another value. */
    @FunctionalInterface
    public interface Tolerance {

        Tolerance NONE = (method, argument, given, decoded) -> false;

        boolean accepts(ReplicatedMethod method, int argument, Object given, Object decoded);
    }

    /** With this property, the graph of an argument has the values of its transient fields. */
    public static final String SEND_TRANSIENT_FIELDS = "raftify.proposal.send-transient-fields";

    private static final Logger log = LoggerFactory.getLogger(Codecs.class);

    private final CommandCodec primary;
    private final @Nullable ExactArguments exact;
    private final Compatibility compatibility;
    private final boolean sendsTransientFields;
    private final Set<String> reordered = ConcurrentHashMap.newKeySet();
    private final Map<String, CommandCodec> byId = new LinkedHashMap<>();

    private final Waiver waiver = new Waiver();

    /** @param primary writes; @param others read what they wrote before */
    public Codecs(CommandCodec primary, List<CommandCodec> others) {
        this(primary, others, Compatibility.PREVIEW_5, false);
    }

    public Codecs(
            CommandCodec primary,
            List<CommandCodec> others,
            Compatibility compatibility,
            boolean sendsTransientFields) {
        this.sendsTransientFields = sendsTransientFields;
        this.compatibility = compatibility;
        this.primary = primary;
        this.exact = primary instanceof CborCommandCodec cbor
                ? new ExactArguments(cbor, compatibility, sendsTransientFields)
                : null;
        byId.put(primary.id(), primary);
        for (CommandCodec other : others) {
            CommandCodec known = byId.putIfAbsent(other.id(), other);
            if (known != null && known != other) {
                throw new IllegalArgumentException("Two command codecs have the id '" + other.id() + "': "
                        + known.getClass().getName() + " and "
                        + other.getClass().getName());
            }
        }
    }

    /**
     * Serializes arguments and deserializes them again. Once in the log, arguments that cannot be read would stop every member.
     *
     * @throws IllegalArgumentException if an argument would not arrive as it is
     */
    public byte[] encodeExactly(
            ReplicatedMethod method, @Nullable Object[] arguments, Tolerance tolerance, int formatLevel) {
        if (exact != null) {
            return exact.encode(
                    method,
                    arguments,
                    (unused, argument, given, copy) -> tolerance.accepts(method, argument, given, copy)
                            || (ValueChecks.differOnlyInOrder(given, copy)
                                    && acceptsLostOrder("Argument " + (argument + 1) + " of the " + method)),
                    FormatFeature.EXACT_OBJECTS.isOn(formatLevel));
        }
        byte[] payload = primary.encodeCall(method, arguments);
        var unused = primary.decodeCall(method, payload);
        return payload;
    }

    /** For a client, whose member serializes the arguments again at the cluster's format level. */
    public byte[] encodeExactly(ReplicatedMethod method, @Nullable Object[] arguments, Tolerance tolerance) {
        return encodeExactly(method, arguments, tolerance, FormatFeature.highestLevel());
    }

    /**
     * Whether a payload of {@link #encodeExactly} that is too large should be tried {@link #withoutRepeatedTrees}. An import splits its
     * batch instead, so that the entries keep their trees.
     */
    public boolean mayDropTrees(@Nullable Object[] arguments, byte[] payload) {
        return exact != null
                && CallPayload.mayHaveGraphs(payload)
                && Arrays.stream(arguments)
                        .noneMatch(argument -> argument instanceof BulkImport.Batch<?> batch
                                && batch.items().size() > 1);
    }

    /** Advises that a call was sent {@link #withoutRepeatedTrees}. */
    public void reportDroppedTrees(ReplicatedMethod method) {
        if (primary instanceof CborCommandCodec cbor) {
            cbor.inexact()
                    .add(
                            "An argument of " + method
                                    + " was sent only as an object graph, because the call was too large with its tree."
                                    + " It arrives unchanged, but an upcaster cannot edit it. To keep the tree, send less in one call.");
        }
    }

    /** A payload of {@link #encodeExactly} without the trees of the arguments that have graphs. An upcaster cannot edit those. */
    public byte[] withoutRepeatedTrees(ReplicatedMethod method, @Nullable Object[] arguments, byte[] payload) {
        return exact != null ? exact.withoutRepeatedTrees(method, arguments, payload) : payload;
    }

    /** Everything that keeps the primary codec from serializing a type of this bean, as clauses. */
    public List<String> problemsWith(Type type, Class<?> bean) {
        return primary instanceof CborCommandCodec cbor
                ? cbor.problemsWith(type, bean)
                : primary.problemWith(type).stream().toList();
    }

    /** Walks the types of a command at startup. The model keeps the results. */
    public void prepare(ReplicatedMethod method) {
        byId.forEach((id, codec) -> {
            var unused = new WrittenForms().of(method.resultType(), id);
        });
        if (primary instanceof CborCommandCodec cbor) {
            cbor.prepare(method);
        }
    }

    /** Names the arguments and results that were accepted without their identity or order; null if there are none. */
    public @Nullable String warning() {
        return primary instanceof CborCommandCodec cbor ? cbor.inexact().warning() : null;
    }

    public boolean sendsTransientFields() {
        return sendsTransientFields;
    }

    public Compatibility compatibility() {
        return compatibility;
    }

    /** Whether the caller gets a result although its outcome names this problem. If so, warns. */
    public boolean acceptsResult(ReplicatedMethod method, String problem) {
        if (compatibility.isPreview4()
                && LossReason.ofStored(problem) == LossReason.TRANSIENT_FIELDS
                && primary instanceof CborCommandCodec cbor) {
            cbor.reportResult(method, problem);
            return true;
        }
        return LossReason.ofStored(problem) == LossReason.ORDER && acceptsLostOrder("The result of the " + method);
    }

    /** Whether a value may arrive in another order. If so, warns once. */
    private boolean acceptsLostOrder(String value) {
        if (compatibility.isPreview3() && reordered.add(value)) {
            log.warn(
                    "{} loses its order, because a comparator is not serialized. {} accepts that. If the order matters, use a List or a LinkedHashMap.",
                    value,
                    Compatibility.AS_PREVIEW_3);
        }
        return compatibility.isPreview3();
    }

    /** For entries whose proposer did not ask for exact values. */
    public Waiver waiver() {
        return waiver;
    }

    public CommandCodec primary() {
        return primary;
    }

    /** Of all that can be read. */
    public Set<String> ids() {
        return byId.keySet();
    }

    public @Nullable CommandCodec find(String id) {
        return byId.get(id);
    }
}
