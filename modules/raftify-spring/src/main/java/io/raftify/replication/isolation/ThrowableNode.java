package io.raftify.replication.isolation;

import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An exception keeps its identity and stack trace. Its fields, and those of its causes, are replaced in place. */
final class ThrowableNode extends Node {

    private final Layout layout;

    ThrowableNode(Throwable original, Layout layout) throws IllegalAccessException {
        super(
                original,
                false,
                Stream.of(layout.read(original), new Object[] {original.getCause()}, original.getSuppressed())
                        .flatMap(Arrays::stream)
                        .toArray());
        this.layout = layout;
    }

    @Override
    Declared typeOf(int part) {
        return part < layout.slots.size() ? layout.slots.get(part).type() : Declared.UNKNOWN;
    }

    @Override
    Object allocate() {
        return original;
    }

    @Override
    Object build(@Nullable Object[] copiedParts, boolean replaced) throws IllegalAccessException {
        layout.write(original, copiedParts);
        return original;
    }
}
