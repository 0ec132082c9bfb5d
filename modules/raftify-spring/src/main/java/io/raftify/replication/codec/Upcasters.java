package io.raftify.replication.codec;

import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.CommandCodec;
import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.encoding.JavaNames;
import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.change.Conversions;
import io.raftify.replication.encoding.change.TypeChanges;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.encoding.schema.KotlinChanges;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.kotlin.KotlinSchema;
import io.raftify.replication.wire.CommandEnvelope;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Reads the arguments of a command, of its own version and of those from which there are {@link CommandUpcaster}s. */
public final class Upcasters {

    private static final Logger log = LoggerFactory.getLogger(Upcasters.class);

    static final String RESET =
            " In development, you can reset instead: stop the application and delete its data directory (raftify.data-dir), which loses all data.";

    private final CborFormat format;
    private final Conversions conversions;
    private final Map<List<Type>, Long> forms = new ConcurrentHashMap<>();
    private final Map<List<Type>, Long> formsOfOtherCodecs = new ConcurrentHashMap<>();
    private final Map<String, KotlinSchema> kotlinSchemas = new ConcurrentHashMap<>();
    private final Map<Type, Conversions.Target> targets = new ConcurrentHashMap<>();

    /** By command and the version from which they lead to the next. */
    private final Map<String, Map<Integer, Named>> steps = new HashMap<>();

    private Upcasters(CborFormat format) {
        this.format = format;
        this.conversions = new Conversions(format);
    }

    /**
     * Checks the upcasters against the commands of the application.
     *
     * @param found by bean name
     * @param commands by name
     * @throws ReplicatedBeanException if one leads nowhere
     */
    public static Upcasters of(
            Map<String, CommandUpcaster> found, Map<String, ReplicatedMethod> commands, CborFormat format) {
        Upcasters upcasters = new Upcasters(format);
        new TreeMap<>(found).forEach((name, upcaster) -> {
            Named named = new Named(name, upcaster);
            ReplicatedMethod command = commands.get(upcaster.command());
            if (command == null) {
                throw named.refused(
                        "This CommandUpcaster converts the arguments of the command '" + upcaster.command()
                                + "', which this application does not have.",
                        "Use the name in the command's @ReplicatedCommand, or remove the bean.");
            }
            if (upcaster.fromVersion() < 1 || upcaster.fromVersion() >= command.version()) {
                throw named.refused(
                        "It begins at version " + upcaster.fromVersion() + " of the " + command + ", whose version is "
                                + command.version() + ".",
                        command.version() == 1
                                ? "Declare the new version on the method: @ReplicatedCommand(value = \""
                                        + upcaster.command() + "\", version = 2)."
                                : "Begin at a version from 1 to " + (command.version() - 1) + ".");
            }
            Named other = upcasters
                    .steps
                    .computeIfAbsent(upcaster.command(), first -> new HashMap<>())
                    .putIfAbsent(upcaster.fromVersion(), named);
            if (other != null) {
                throw named.refused(
                        "It begins at version " + upcaster.fromVersion() + " of the " + command + ", as the bean '"
                                + other.beanName + "' does.",
                        "Keep one of the two.");
            }
        });
        return upcasters;
    }

    /** What happens at an entry from which no way leads to the method is worth knowing before it happens. */
    public void warnOfGaps(Iterable<ReplicatedMethod> commands) {
        for (ReplicatedMethod command : commands) {
            int oldest = oldest(command);
            if (oldest > 1) {
                log.warn(
                        "The {} is version {}, and no CommandUpcaster leads there from version {}: a member that finds an"
                                + " entry of that version in its log will park before it",
                        command,
                        command.version(),
                        oldest - 1);
            }
        }
    }

    /** Entries of this version and of all after it can be read. */
    public int oldest(ReplicatedMethod command) {
        Map<Integer, Named> known = steps.getOrDefault(command.command(), Map.of());
        int oldest = command.version();
        while (known.containsKey(oldest - 1)) {
            oldest--;
        }
        return oldest;
    }

    /**
     * The arguments in the entry, as the method takes them.
     *
     * @param codec the one that wrote the entry
     * @throws UnsupportedEntryException if they cannot be read by this build of the application
     */
    public @Nullable Object[] arguments(
            long index, String proposer, CommandEnvelope envelope, ReplicatedMethod method, CommandCodec codec) {
        byte[] payload = envelope.getPayload().toByteArray();
        int version = envelope.getVersion();
        if (version > method.version()) {
            throw new UnsupportedEntryException(
                    where(index, proposer) + ", holds the command '" + method.command() + "' version "
                            + version + ", this application has version " + method.version()
                            + ": deploy here a version that has it.");
        }
        String how = "";
        try {
            if (version < method.version()) {
                how = ", brought up from version " + version;
                // The entry's form does not describe what an upcaster returns.
                byte[] upcast = rewrap(upcast(where(index, proposer), payload, version, method, codec), method, 0);
                @Nullable Object[] arguments = decodeUpcast(upcast, method, codec);
                checkConversions(upcast, method, Conversions.Origin.in(() -> format.readTree(payload)));
                return arguments;
            }
            if (!codec.id().equals(CborCommandCodec.ID)
                    || envelope.getMigrated()
                    || envelope.getArgumentsForm() == form(method)) {
                return decode(envelope, payload, method, codec);
            }
            byte[] rewrapped = rewrap(payload, method, envelope.getArgumentsForm());
            @Nullable Object[] arguments = decode(envelope, rewrapped, method, codec);
            checkConversions(rewrapped, method, Conversions.Origin.STORED);
            return arguments;
        } catch (UnsupportedEntryException alreadySaid) {
            throw alreadySaid;
        } catch (RuntimeException unreadable) {
            boolean ours = codec.id().equals(CborCommandCodec.ID);
            throw new UnsupportedEntryException(
                    where(index, proposer) + how + ": " + (ours ? unreadable.getMessage() : Redacted.reason(unreadable))
                            + "." + (JavaNames.areUnknownIn(unreadable) ? "" : waysOut(method, version)),
                    unreadable);
        }
    }

    private static String where(long index, String proposer) {
        return "Entry " + index + ", proposed by '" + proposer + "'";
    }

    /** Adds or removes the wrappers in the arguments that are trees. */
    private byte[] rewrap(byte[] payload, ReplicatedMethod method, long form) {
        try {
            CborFormat.check(payload);
            JsonNode graphs = CallPayload.graphsIn(format, payload);
            List<ValueType> types =
                    method.argumentTypes().stream().map(ValueType::of).toList();
            return TypeChanges.rewrapArguments(
                    format, payload, types, i -> !graphs.path(i).isBinary(), form);
        } catch (RuntimeException unfit) {
            throw new IllegalArgumentException(
                    "The arguments of " + method + " cannot be decoded: " + Redacted.reason(unfit), unfit);
        }
    }

    /** Rejects arguments that a changed Kotlin type would reinterpret. */
    private @Nullable Object[] decode(
            CommandEnvelope envelope, byte[] payload, ReplicatedMethod method, CommandCodec codec) {
        String recorded = envelope.getKotlinSchema();
        List<KotlinSchema.Change> changes =
                recorded.isEmpty() ? List.of() : kotlinSchema(method).changesSince(recorded);
        if (changes.isEmpty()) {
            return codec.decodeCall(method, payload);
        }
        try (KotlinChanges unused = KotlinChanges.open(changes)) {
            @Nullable Object[] arguments = codec.decodeCall(method, payload);
            for (int i = 0; i < arguments.length; i++) {
                KotlinChanges.check(label(method, i), arguments[i]);
            }
            return arguments;
        }
    }

    /** What Kotlin declares of a command's arguments beyond their {@link #form}. Only for the CBOR codec. */
    public KotlinSchema kotlinSchema(ReplicatedMethod method) {
        return kotlinSchemas.computeIfAbsent(method.command(), unused -> {
            List<KotlinSchema.Root> roots = new ArrayList<>();
            for (Type type : method.argumentTypes()) {
                int at = roots.size();
                int parameter = method.contextParameter() >= 0 && at >= method.contextParameter() ? at + 1 : at;
                roots.add(new KotlinSchema.Root(
                        label(method, at),
                        ResolvableType.forType(type),
                        KotlinTypes.parameterOf(method.method(), parameter)));
            }
            return new KotlinSchema(roots, false);
        });
    }

    /** Describes the arguments at startup, so that the apply thread does not. */
    public void prepare(ReplicatedMethod method) {
        var unusedForm = form(method);
        var unusedSchema = kotlinSchema(method);
    }

    private static String label(ReplicatedMethod method, int argument) {
        return "Argument " + (argument + 1) + " of " + method;
    }

    /** Stands for the types of a command's arguments in its entries. */
    public long form(ReplicatedMethod method) {
        return form(method, CborCommandCodec.ID);
    }

    /** As {@link #form(ReplicatedMethod)}, in the entries of any codec. */
    public long form(ReplicatedMethod method, String codec) {
        return (codec.equals(CborCommandCodec.ID) ? forms : formsOfOtherCodecs)
                .computeIfAbsent(method.argumentTypes(), types -> WrittenForms.ofEntry(types, codec));
    }

    /** Rejects arguments that were serialized as other types, and that the method's types would change. */
    private void checkConversions(byte[] payload, ReplicatedMethod method, Conversions.Origin origin) {
        JsonNode arguments = format.readTree(payload);
        JsonNode graphs = CallPayload.graphsIn(format, payload);
        List<Type> types = method.argumentTypes();
        for (int i = 0; i < types.size(); i++) {
            if (graphs.path(i).isBinary()) {
                continue; // It is checked while it is read.
            }
            try {
                targets.computeIfAbsent(types.get(i), type -> conversions.to(ResolvableType.forType(type)))
                        .check(arguments.path(i), Conversions.Place.argument(i), origin);
            } catch (UnfitValueException | JacksonException changed) {
                throw new IllegalArgumentException(
                        "Argument " + (i + 1) + " of " + method + " cannot be decoded: " + Redacted.reason(changed),
                        changed);
            }
        }
    }

    private static String waysOut(ReplicatedMethod method, int entryVersion) {
        String convert = entryVersion < method.version()
                ? "Or correct the CommandUpcaster beans from version " + entryVersion + " on."
                : "To keep an edited signature, declare @ReplicatedCommand(value = \"" + method.command()
                        + "\", version = " + (entryVersion + 1) + ") and add a CommandUpcaster bean from version "
                        + entryVersion + ".";
        return " Deploy here a version whose " + method + " takes these arguments. " + convert + RESET;
    }

    /** A new version may drop a field of an argument. If it also gains one, that may be a rename, and is reported. */
    private @Nullable Object[] decodeUpcast(byte[] payload, ReplicatedMethod method, CommandCodec codec) {
        try (UnknownFields unknown = UnknownFields.collect()) {
            @Nullable Object[] arguments = codec.decodeCall(method, payload);
            if (unknown.isEmpty()
                    || (!CallPayload.hasGraphs(format, payload)
                            && TypeChanges.isWhole(
                                    format.readTree(payload), format.readTree(codec.encodeCall(method, arguments))))) {
                return arguments;
            }
        }
        // Again, so that the caller's collector sees the fields.
        return codec.decodeCall(method, payload);
    }

    private byte[] upcast(String where, byte[] payload, int from, ReplicatedMethod method, CommandCodec codec) {
        String what = where + ", holds the command '" + method.command() + "' version " + from
                + ", this application has version " + method.version();
        if (!codec.id().equals(CborCommandCodec.ID)) {
            throw new UnsupportedEntryException(what + ", and entries of the codec '" + codec.id()
                    + "' cannot be upcast: deploy here a version whose method takes them as they are.");
        }
        Map<Integer, Named> known = steps.getOrDefault(method.command(), Map.of());
        CallPayload call = read(what, payload);
        ArrayNode arguments = call.trees();
        for (int version = from; version < method.version(); version++) {
            Named step = known.get(version);
            if (step == null) {
                throw new UnsupportedEntryException(what + ", and no CommandUpcaster leads on from version " + version
                        + ": deploy here a version that has one." + RESET);
            }
            arguments = step.upcast(what, arguments);
        }
        return call.with(arguments, () -> {
            if (codec instanceof CborCommandCodec cbor) {
                cbor.inexact()
                        .add(
                                "An upcaster of the " + method
                                        + " has edited an argument, whose sets and maps therefore no longer sort what is added to them. Declare them as EnumSet, EnumMap, SortedSet or SortedMap, or rename fields with @Formerly instead.");
            }
        });
    }

    private CallPayload read(String what, byte[] payload) {
        try {
            return new CallPayload(format, payload);
        } catch (JacksonException | IllegalArgumentException | ClassCastException unreadable) {
            throw new UnsupportedEntryException(
                    what + ". It cannot be read: " + Redacted.reason(unreadable), unreadable);
        }
    }

    private record Named(String beanName, CommandUpcaster upcaster) {

        ReplicatedBeanException refused(String problem, String remedy) {
            return new ReplicatedBeanException(beanName, CommandUpcaster.class, null, problem, remedy);
        }

        ArrayNode upcast(String what, ArrayNode arguments) {
            try {
                return Objects.requireNonNull(upcaster.upcast().apply(arguments), "it returned null");
            } catch (RuntimeException | StackOverflowError failed) {
                throw new UnsupportedEntryException(
                        what + ". The upcaster '" + beanName + "' from version " + upcaster.fromVersion() + " failed: "
                                + Redacted.reason(failed)
                                + ". Deploy a version in which the upcaster accepts this entry.",
                        failed);
            }
        }
    }
}
