package io.raftify.replication.scan;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Constants;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Advises where a command reads a transient field that an argument does not bring along.
 *
 * @param reads the transient fields that commands read, each with one place
 */
@NullMarked
record TransientCheck(Map<Field, String> reads, Codecs codecs) {

    List<String> adviceFor(Collection<ReplicatedMethod> commands) {
        if (reads.isEmpty() || !(codecs.primary() instanceof CborCommandCodec)) {
            return List.of();
        }
        return commands.stream()
                .flatMap(command -> command.argumentTypes().stream())
                .distinct()
                .map(ValueType::of)
                .flatMap(this::adviceForArgument)
                .toList();
    }

    private Stream<String> adviceForArgument(ValueType argument) {
        List<ValueType> parts =
                ValueType.reach(List.of(argument), ValueType::treeTypes).toList();
        boolean mayBeGraph = parts.stream().anyMatch(TransientCheck::mayNeedGraph);
        if (mayBeGraph && codecs.sendsTransientFields()) {
            // Only the value decides. A call that loses a field raises the warning itself.
            return Stream.empty();
        }
        return parts.stream()
                .filter(part -> part.kind() == ValueType.Kind.CLASS)
                .flatMap(part -> ClassModel.of(part.raw()).instanceFields().stream())
                .filter(reads::containsKey)
                .map(field -> describe(field, mayBeGraph));
    }

    private static boolean mayNeedGraph(ValueType type) {
        return switch (type.kind()) {
            case MAP -> true;
            case COLLECTION -> !List.class.isAssignableFrom(type.raw());
            case CLASS -> Constants.areDeclaredFor(type.raw());
            default -> false;
        };
    }

    private String describe(Field field, boolean mayBeGraph) {
        String advice = reads.get(field) + " reads the transient field "
                + field.getDeclaringClass().getSimpleName() + "." + field.getName()
                + " in a command. An argument normally arrives without the value that its caller has set there. Remove 'transient', or mark a cache @Derived.";
        return mayBeGraph
                ? advice + " If the argument is sent as an object graph, as with an EnumSet in a Set field, "
                        + Codecs.SEND_TRANSIENT_FIELDS
                        + "=true on members and clients also sends the value."
                : advice;
    }
}
