package io.raftify.replication.undo;

import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** A shape that consists of a factory, a label and the steps for one value. */
@NullMarked
record SimpleShape<T>(Function<Turn, T> factory, Function<T, String> labels, Steps<T> steps) implements Shape<T> {

    interface Steps<T> {
        Choice addTo(Choice choice, Turn turn, T value);
    }

    @Override
    public T create(Turn turn) {
        return factory.apply(turn);
    }

    @Override
    public void use(Turn turn, T value) {
        turn.repeat(2, () -> steps.addTo(new Choice(turn), turn, value).take());
    }

    @Override
    public String label(T value) {
        return labels.apply(value);
    }
}
