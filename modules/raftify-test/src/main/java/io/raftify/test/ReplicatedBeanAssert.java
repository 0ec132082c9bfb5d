package io.raftify.test;

import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.timers.TimerChanges;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.AbstractAssert;
import org.assertj.core.api.ThrowingConsumer;

/**
 * Asserts of a replicated bean what a member cannot find out before it is too late: that the log alone decides what
 * becomes of its state.
 *
 * @param <T> the bean's class
 */
public final class ReplicatedBeanAssert<T> extends AbstractAssert<ReplicatedBeanAssert<T>, Class<T>> {

    private final List<Class<?>> components = new ArrayList<>();
    private final List<String> properties = new ArrayList<>();
    private final List<String> ignoredFields = new ArrayList<>();

    ReplicatedBeanAssert(Class<T> beanClass) {
        super(beanClass, ReplicatedBeanAssert.class);
    }

    /**
     * Adds other beans and configurations that the bean needs, among them other replicated beans.
     *
     * <p>If a task's handler is in another bean, add that bean, and stub classes for the systems that it calls.
     */
    public ReplicatedBeanAssert<T> with(Class<?>... components) {
        this.components.addAll(List.of(components));
        return this;
    }

    /** Adds properties that the bean needs, as {@code name=value}. */
    public ReplicatedBeanAssert<T> withProperties(String... properties) {
        this.properties.addAll(List.of(properties));
        return this;
    }

    /**
     * Leaves fields alone that commands change although they are not marked {@code @ReplicatedState}, such as a cache that
     * a member fills anew by itself.
     *
     * @param names of fields of the bean's class
     */
    public ReplicatedBeanAssert<T> ignoringFields(String... names) {
        this.ignoredFields.addAll(List.of(names));
        return this;
    }

    /**
     * Verifies that the bean does the same wherever and whenever the log is applied.
     *
     * <p>The calls are made on the bean on a member of its own, and become entries of its log. The log is then applied
     * again: later, by another thread, with another default locale and time zone, on a new bean; and the second half of it
     * on a third bean, restored from a snapshot taken at the half; a fourth is restored at the end. After every entry the
     * results must be the same, and the fields marked {@code @ReplicatedState}; so must the answers of the queries among
     * the calls, at their places. Fields that are not marked, and hold plain data, must not differ after a restore.
     *
     * <p>Found in this way: clocks, random numbers and UUIDs that do not come from the {@code CommandContext}; static and
     * unmarked fields; the order of hash tables whose elements have no hash code of their own; locale and time zone. Not
     * found: what is the same everywhere in one JVM and differs between JVMs, such as the hash codes of enums and classes,
     * system properties and files.
     *
     * <p>A command may schedule a task by a constant name although no bean of the test handles it. That task is skipped. To run it,
     * add its bean by {@link #with}.
     *
     * <p>While the log is applied again, the JVM's default locale and time zone are others.
     *
     * @param calls commands and queries; the more different ones, the better. Exceptions that the bean is expected to
     *     throw must be caught inside
     * @throws AssertionError names the first command after which something differs, and the bean and field, or result
     */
    public ReplicatedBeanAssert<T> isDeterministicUnder(ThrowingConsumer<? super T> calls) {
        isNotNull();
        DeterminismCheck<T> check = new DeterminismCheck<>(actual, components, properties, ignoredFields);
        String difference = check.firstDifference(explainingMissingHandlers(calls));
        if (difference != null) {
            throw failure("%s", "The bean " + actual.getName() + " is not deterministic. " + difference);
        }
        return this;
    }

    /** The command's own message is stored as its outcome, so it cannot mention the test kit. */
    private ThrowingConsumer<T> explainingMissingHandlers(ThrowingConsumer<? super T> calls) {
        return bean -> {
            try {
                calls.accept(bean);
            } catch (IllegalArgumentException thrown) {
                String message = String.valueOf(thrown.getMessage());
                if (message.startsWith(TimerChanges.NO_HANDLER)) {
                    throw new IllegalArgumentException(
                            message
                                    + ". In this test, add that bean and the beans that it needs: assertThatBean(...).with(...).",
                            thrown);
                }
                throw thrown;
            }
        };
    }

    /**
     * Makes the calls on a member of its own, and leaves its data in the directory for {@link #replays}. Run it once per
     * release of the application, and commit the directory.
     *
     * @param directory absent or empty
     */
    public ReplicatedBeanAssert<T> recordTo(Path directory, ThrowingConsumer<? super T> calls) {
        isNotNull();
        try {
            new RecordedData<>(actual, components, properties, directory).record(explainingMissingHandlers(calls));
        } catch (IOException failed) {
            throw new AssertionError("Cannot record to " + directory + ". " + failed.getMessage(), failed);
        }
        return this;
    }

    /**
     * Verifies that this version of the bean restores the stored state without loss, and that the stored commands still
     * produce what they did.
     *
     * <p>If the stored log is complete, this also replays the commands that the snapshot covers. It therefore reports
     * changes that a graceful restart would hide.
     *
     * <p>It runs no effects.
     *
     * @param directory written by {@link #recordTo}, a copy of a data directory, or an unpacked backup; it is only read
     */
    public ReplicatedBeanAssert<T> replays(Path directory) {
        return replays(directory, bean -> {});
    }

    /** Verifies as {@link #replays(Path)} does, and then checks the requirements on the bean, without its proxy. */
    public ReplicatedBeanAssert<T> replays(Path directory, ThrowingConsumer<? super T> requirements) {
        isNotNull();
        try {
            new RecordedData<>(actual, components, properties, directory).replay(requirements);
        } catch (NoSuchFileException missing) {
            throw new AssertionError(
                    directory.toAbsolutePath()
                            + " holds no data of a member. Pass a directory that recordTo wrote, a copy of a data directory, or an unpacked backup.",
                    missing);
        } catch (IOException | UnsupportedEntryException failed) {
            String remedy = failed instanceof UnsupportedEntryException
                    ? " If you intend a command to give other results, record this build into an empty directory with recordTo."
                    : "";
            throw new AssertionError(
                    "The bean " + actual.getName() + " does not replay " + directory + ". " + failed.getMessage()
                            + remedy,
                    failed);
        }
        return this;
    }
}
