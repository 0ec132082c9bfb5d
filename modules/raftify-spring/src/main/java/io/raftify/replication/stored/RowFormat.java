package io.raftify.replication.stored;

import io.raftify.node.StateTable;
import io.raftify.replication.bytecode.ConstructorFingerprint;
import io.raftify.replication.encoding.CborFormat;
import io.raftify.replication.encoding.KotlinChanges;
import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.RepeatedReader;
import io.raftify.replication.encoding.SealedTypes;
import io.raftify.replication.encoding.StateSchema;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.ValueChecks;
import io.raftify.replication.encoding.ValueClassInits;
import io.raftify.replication.encoding.WrittenField;
import io.raftify.replication.encoding.WrittenForms;
import io.raftify.replication.stored.keys.KeyType;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.UnfitTypeException;
import io.raftify.replication.stored.keys.ValueClasses;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JacksonException;
import tools.jackson.core.Version;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** How this version of the application serializes the entries of one map. Every row of its table is in this format. */
final class RowFormat {

    private final ResolvableType keyType;
    private final ResolvableType valueType;
    private final CborFormat cbor;
    private final KeyType keys;
    private final ObjectWriter writer;
    private final ObjectReader reader;
    private final RepeatedReader values;
    private final long fingerprint;
    private final boolean needsCopies;

    RowFormat(ResolvableType keyType, ResolvableType valueType, CborFormat cbor) {
        this.keyType = keyType;
        this.valueType = valueType;
        this.cbor = cbor;
        keys = keysOf(keyType, cbor);
        requireSerializable(valueType, cbor, "values", "Use a record or an immutable class.");
        needsCopies = ValueTypes.requireImmutable(valueType);
        writer = CanonicalForm.writer(cbor, valueType);
        reader = cbor.reader(valueType);
        values = new RepeatedReader(cbor, valueType);
        // Another Jackson or constructor may give other bytes for the same entry, which would look like divergence.
        Version jackson = cbor.mapper().version();
        fingerprint = WrittenForms.hash(describe(keyType) + describe(valueType) + jackson.getMajorVersion() + "."
                + jackson.getMinorVersion() + CanonicalForm.variant(valueType));
    }

    private static KeyType keysOf(ResolvableType type, CborFormat cbor) {
        requireSerializable(type, cbor, "keys", Keys.SUPPORTED);
        try {
            return new KeyType(type);
        } catch (UnfitValueException unsupported) {
            throw new UnfitMapException(String.valueOf(unsupported.getMessage()), Keys.SUPPORTED);
        } catch (UnfitTypeException unfit) {
            throw UnfitMapException.of(unfit);
        }
    }

    private static void requireSerializable(ResolvableType type, CborFormat cbor, String role, String fix) {
        Optional<String> problem = cbor.problemWith(type);
        if (problem.isPresent()) {
            throw new UnfitMapException("its " + role + " cannot be serialized: " + problem.get(), fix);
        }
    }

    private static String describe(ResolvableType type) {
        return StateSchema.of(type)
                + argumentCode(type)
                + records(type).map(ConstructorFingerprint::of).toList()
                + records(type)
                        .flatMap(ValueClassInits::within)
                        .map(ConstructorFingerprint::ofValueClass)
                        .map(String::valueOf)
                        .collect(Collectors.joining(" "));
    }

    /** Empty unless a constructor runs code of its arguments, so that other maps keep their released fingerprint. */
    private static String argumentCode(ResolvableType type) {
        Set<Class<?>> parts = new LinkedHashSet<>();
        addParts(type, parts, new HashSet<>());
        return parts.stream()
                .filter(ValueClasses::isComposite)
                .map(owner -> ConstructorFingerprint.ofArguments(
                        owner, parts.stream().filter(part -> part != owner).toList()))
                .filter(code -> code != 0)
                .map(code -> "+" + code)
                .collect(Collectors.joining());
    }

    private static void addParts(ResolvableType type, Set<Class<?>> parts, Set<String> seen) {
        Class<?> raw = type.toClass();
        if (!seen.add(type.toString())) {
            return;
        }
        if (raw.isEnum()) {
            parts.add(raw);
        } else if (SealedTypes.isSealed(raw)) {
            SealedTypes.typesOf(type).forEach(subtype -> addParts(subtype, parts, seen));
        } else if (ValueClasses.isComposite(raw)) {
            parts.add(raw);
            WrittenField.all(type).forEach(field -> addParts(field.type(), parts, seen));
        } else {
            Stream.of(type.getGenerics()).forEach(element -> addParts(element, parts, seen));
        }
    }

    /** Whether one of the changes is in the map of this name, or in a class of its entries. */
    boolean isAffectedBy(String map, List<KotlinChanges.Change> changes) {
        return changes.stream()
                .anyMatch(change -> change.owner() instanceof Field field
                        ? Stream.concat(records(keyType), records(valueType))
                                .anyMatch(field.getDeclaringClass()::isAssignableFrom)
                        : change.owner().equals(map));
    }

    private static Stream<Class<?>> records(ResolvableType type) {
        if (SealedTypes.isSealed(type.toClass())) {
            return SealedTypes.typesOf(type).flatMap(RowFormat::records);
        }
        return ValueClasses.isComposite(type.toClass())
                ? Stream.concat(
                        Stream.of(type.toClass()),
                        WrittenField.all(type).stream().flatMap(field -> records(field.type())))
                : Stream.of(type.getGenerics()).flatMap(RowFormat::records);
    }

    /** Equal in two versions if each can use the other's rows without checking them. */
    long fingerprint() {
        return fingerprint;
    }

    /** The fingerprint without the constants of enums, which are serialized by name. */
    long looseFingerprint() {
        Version jackson = cbor.mapper().version();
        return WrittenForms.hash(Stream.of(keyType, valueType)
                        .map(type -> StateSchema.layout(type)
                                + argumentCode(type)
                                + records(type).map(ConstructorFingerprint::of).toList())
                        .toList()
                + "," + jackson.getMajorVersion() + "." + jackson.getMinorVersion() + CanonicalForm.variant(valueType));
    }

    /** Whether a field of a value may get its content from an initializer. */
    boolean hasClasses() {
        return records(valueType).anyMatch(ValueClasses::isClass);
    }

    ResolvableType keyType() {
        return keyType;
    }

    ResolvableType valueType() {
        return valueType;
    }

    CborFormat cbor() {
        return cbor;
    }

    KeyType keys() {
        return keys;
    }

    byte[] encode(Object value) {
        return writer.writeValueAsBytes(value);
    }

    Object decode(byte[] value) {
        try {
            return values.read(value);
        } catch (JacksonException rejected) {
            throw new IllegalStateException(
                    "A stored value cannot be deserialized: " + Redacted.reason(rejected)
                            + ". A record's constructor must accept its own output.",
                    rejected);
        }
    }

    /** A decoded value as the application gets it: it shares nothing that can change. */
    Object detach(Object value) {
        return needsCopies ? ValueCopies.of(value) : value;
    }

    /** The row for an entry that comes from a heap map or from another version. */
    Map.Entry<byte[], byte[]> row(Map.Entry<?, ?> entry) {
        if (entry.getKey() == null || entry.getValue() == null) {
            throw new UnfitValueException("a key or value is null, which a StoredMap cannot hold");
        }
        byte[] key = Keys.encode(entry.getKey());
        if (key.length > StateTable.MAX_KEY_BYTES) {
            throw new UnfitValueException(
                    "a key has " + key.length + " bytes, and a StoredMap allows " + StateTable.MAX_KEY_BYTES);
        }
        byte[] value = encode(entry.getValue());
        check(entry.getKey(), entry.getValue(), value);
        return Map.entry(key, value);
    }

    /** @throws UnfitValueException if the entry would come back as another one */
    void check(Object key, Object value, byte[] encoded) {
        keys.check(key);
        ValueChecks.requireRoundTrip(value, reader, encoded);
    }
}
