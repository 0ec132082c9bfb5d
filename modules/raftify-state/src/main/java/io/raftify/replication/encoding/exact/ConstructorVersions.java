package io.raftify.replication.encoding.exact;

import io.raftify.replication.bytecode.ConstructorFingerprint;
import io.raftify.replication.types.Constants;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The fingerprints of the constructors of all records in the state. A snapshot records their {@link #text()}, which has no names.
 *
 * @since 0.1.0
 */
@NullMarked
public final class ConstructorVersions {

    private static final String SEPARATOR = ",";

    private static final TypeFold<String> FINGERPRINTS =
            TypeFold.cached(record -> Long.toHexString(ConstructorFingerprint.of(record.raw()) + argumentCode(record)));

    /** A generic record has one fingerprint for each of its type arguments. */
    private final Map<Class<?>, Set<String>> byRecord;

    /** Reads the class files at once, because a deployment can replace them before the last snapshot. */
    public ConstructorVersions(List<ValueType> roots) {
        byRecord = ValueType.reach(roots, ValueType::partTypes)
                .filter(type -> type.kind() == Kind.RECORD)
                .collect(Collectors.groupingBy(
                        ValueType::raw, Collectors.mapping(FINGERPRINTS::apply, Collectors.toSet())));
    }

    private static long argumentCode(ValueType record) {
        if (RecordConstructor.of(record.raw()).onlyAssignsOrCopies()) {
            return 0;
        }
        List<Class<?>> parts = ValueType.reach(record.partTypes(), ValueType::partTypes)
                .filter(part -> part.isObject() || part.raw().isEnum())
                .<Class<?>>map(ValueType::raw)
                .distinct()
                .toList();
        return ConstructorFingerprint.ofArguments(record.raw(), parts, Constants::followsEdits);
    }

    public String text() {
        return byRecord.values().stream().flatMap(Set::stream).sorted().collect(Collectors.joining(SEPARATOR));
    }

    /** The records whose constructor is the one that wrote this text. */
    public Set<Class<?>> uneditedSince(String recorded) {
        Set<String> former = new HashSet<>(List.of(recorded.split(SEPARATOR, -1)));
        return byRecord.entrySet().stream()
                .filter(record -> former.containsAll(record.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
