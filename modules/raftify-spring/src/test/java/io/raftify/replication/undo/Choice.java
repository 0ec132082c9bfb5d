package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The steps that a command can take next. It takes one, and observes its result or its exception. */
@NullMarked
final class Choice {

    private record Step(String name, Runnable code) {}

    private final Turn turn;
    private final List<Step> steps = new ArrayList<>();

    Choice(Turn turn) {
        this.turn = turn;
    }

    Choice step(String name, Runnable code) {
        steps.add(new Step(name, code));
        return this;
    }

    /** A step whose result has the same text in both worlds. */
    Choice see(String name, Supplier<? extends @Nullable Object> code) {
        return step(name, () -> turn.see(code.get()));
    }

    /** A step that gives the command a value to work with. */
    <T> Choice use(String name, Shape<T> shape, Supplier<? extends @Nullable T> code) {
        return step(name, () -> turn.use(shape, code.get()));
    }

    /** A step that uses or assigns a variable. */
    <T> Choice variable(String name, Shape<T> shape, Supplier<? extends @Nullable T> getter, Consumer<T> setter) {
        return step(name, () -> {
            if (getter.get() == null || turn.oneIn(5)) {
                turn.see("assign");
                setter.accept(turn.value(shape));
            }
            turn.use(shape, getter.get());
        });
    }

    void take() {
        take(turn.below(steps.size()));
    }

    void take(int number) {
        Step step = steps.get(number % steps.size());
        turn.see(step.name() + ":");
        try {
            step.code().run();
        } catch (RuntimeException failure) {
            turn.seeFailure(failure);
        }
    }
}
