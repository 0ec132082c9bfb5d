package io.raftify.replication.codec;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.DirectArguments;
import io.raftify.replication.encoding.format.DirectValues;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Keeps the {@link DirectValues} for the arguments and results of methods. Thread-safe. */
@NullMarked
final class DirectCalls {

    private final CborFormat format;
    private final Map<Type, DirectValues> values = new ConcurrentHashMap<>();
    private final Map<List<Type>, DirectArguments> arguments = new ConcurrentHashMap<>();

    DirectCalls(CborFormat format) {
        this.format = format;
    }

    DirectArguments argumentsOf(ReplicatedMethod method) {
        DirectArguments known = arguments.get(method.argumentTypes());
        return known != null
                ? known
                : arguments.computeIfAbsent(
                        method.argumentTypes(),
                        types ->
                                new DirectArguments(types.stream().map(this::of).toList()));
    }

    DirectValues resultOf(ReplicatedMethod method) {
        return of(method.resultType());
    }

    private DirectValues of(Type type) {
        DirectValues known = values.get(type);
        return known != null
                ? known
                : values.computeIfAbsent(
                        type,
                        each -> new DirectValues(format, ResolvableType.forType(each), DirectValues.Omitted.NONE));
    }
}
