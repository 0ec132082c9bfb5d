package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** A bean under an undo log of its own. */
@NullMarked
final class Logged<B> {

    final B bean;
    private final UndoLog log = new UndoLog();
    private final BeanRoot root;

    Logged(B bean) {
        this(bean, any -> {});
    }

    Logged(B bean, Consumer<B> initialization) {
        this.bean = bean;
        log.guard(bean, List.of());
        initialization.accept(bean);
        root = log.rootOf(bean);
    }

    void commit(Consumer<B> command) {
        try {
            run(command);
        } finally {
            log.commit();
        }
    }

    /** Runs a part of the current command. Returns whether a watch has noticed a change. */
    boolean changes(Consumer<B> inner) {
        try (ChangeWatch watch = log.watchChanges()) {
            log.saveAll(root);
            inner.accept(bean);
            return watch.hasChanged();
        }
    }

    void runWithoutRollback(Consumer<B> command) {
        log.beginWithoutRollback();
        try {
            command.accept(bean);
        } finally {
            log.commit();
        }
    }

    /** Returns the problems of the rollback. */
    List<String> rollBack(Consumer<B> command) {
        return rollBack(command, () -> false);
    }

    private List<String> rollBack(Consumer<B> command, BooleanSupplier overflowed) {
        Throwable failure = catchThrowable(() -> run(command));
        List<String> problems = log.rollBack(overflowed.getAsBoolean());
        if (failure != null) {
            throw new AssertionError("The command threw " + failure, failure);
        }
        return problems;
    }

    void assertRollsBack(Consumer<B> command) {
        assertRollsBack(command, any -> false);
    }

    void assertRollsBack(Consumer<B> command, Predicate<Object> replaceable) {
        assertRollsBack(command, () -> false, replaceable);
    }

    /** @param overflowed tells afterwards whether the command has ended with a stack overflow */
    void assertRollsBack(Consumer<B> command, BooleanSupplier overflowed, Predicate<Object> replaceable) {
        Picture before = Picture.of(bean);
        List<String> problems = rollBack(command, overflowed);
        if (!problems.isEmpty()) {
            throw new AssertionError("The rollback reports " + problems);
        }
        Picture.of(bean).assertRestores(before, replaceable);
    }

    private void run(Consumer<B> command) {
        log.begin();
        log.saveAll(root);
        command.accept(bean);
    }
}
