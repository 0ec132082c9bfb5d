package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Says of a method of a replicated bean, or of a class that its commands use, that a person has looked at it and found
 * that it does the same on every member. The check of the bytecode then passes over what it would have warned of in the
 * method, in its lambdas, and in what is reached through it alone.
 *
 * <p>Name the kind that you have reviewed in {@link #ignore()}, so that a later mistake of another kind is still reported.
 *
 * <p>On a class, it covers all methods that the class declares. On the class of a replicated bean, it also covers the inherited commands.
 * On a {@link ReplicatedState} field, it covers that field and the classes in it, which may come from a library.
 *
 * <p>Only a mark on the creating method covers a command that creates an entity whose constructor takes a time or a random value.
 *
 * <p>Only {@link Kind#ATOMIC} and {@link Kind#TRANSACTION} change something at run time. The annotation suppresses findings only: a command
 * that is called past its proxy stays refused. So does a query or a plain method that changes a replicated field, and a use of a field of
 * an injected replicated bean.
 *
 * <p>This code needs no mark, because it cannot make members differ:
 *
 * <ul>
 *   <li>A random value or a time that only reaches a logger, and an atomic counter that no command or query reads.
 *   <li>A static map that caches immutable values with {@code computeIfAbsent}, if its function uses only the key.
 *   <li>A change of case without a locale, unless the member's default language is Turkish, Azerbaijani or Lithuanian.
 *   <li>A read of the state in the bean's {@code toString}, {@code equals} or {@code hashCode}, and {@code Math.pow(x, 2)}.
 *   <li>A stored {@code Runnable} or {@code Callable} of your own class, if no command runs a task or passes one to a library.
 *   <li>The {@code min} or {@code max} of a hash table's strings, whole numbers or times by their {@code compareTo}.
 *   <li>A list that is copied from a hash table, and is only counted, asked with {@code contains}, or collected by {@code toMap} without a
 *       merge function. The stream's functions must not write or throw.
 * </ul>
 *
 * <p>A lazy bean whose proxy is created after the start only gets warnings.
 */
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.TYPE, ElementType.FIELD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Deterministic {

    /**
     * Why, for the next reader; for example {@code "a sum, the order of its terms does not matter"}. A method that is marked
     * with a blank reason counts as not marked.
     */
    String value();

    /**
     * The kinds of findings to suppress, for example {@code Kind.ORDER}. Each finding ends with its kind in brackets. The default
     * suppresses all kinds.
     *
     * @since 0.1.0
     */
    Kind[] ignore() default {};

    /**
     * The kinds of findings. A start lists them in this order, with the most dangerous first. Two findings precede all kinds:
     * a wait such as {@code queue.take()}, which can stop all members, and a call such as {@code executor.execute}, which often causes
     * the other findings.
     *
     * @since 0.1.0
     */
    enum Kind {
        /** The replicated state changes outside a command, for example in a query. Or it changes in a comparator or a clock. */
        LOCAL_CHANGE,
        /** A command changes something that is not replicated. */
        UNREPLICATED,
        /** A command uses random numbers or ids. */
        RANDOM,
        /** A command reads a member's own clock. */
        CLOCK,
        /** A command uses a file, a database or the network. */
        IO,
        /** A command publishes a Spring event, or a listener would miss the events of commands. */
        EVENTS,
        /**
         * A command is called inside a database transaction, whose rollback would not undo it. Mark the method that has the transaction,
         * a method on the way, or the command. The mark also allows the call at run time.
         *
         * @since 0.1.0
         */
        TRANSACTION,

        /**
         * A command can take effect more often than its caller intends: once on each member, or again for a retry.
         *
         * @since 0.1.0
         */
        REPEAT,

        /** A command starts or waits for other threads. */
        THREADS,
        /** A command calls a method whose Spring advice is not safe there. */
        ADVICE,
        /** A {@link Derived} field or a lazy property can be empty or stale. */
        DERIVED,
        /**
         * Code depends on the identity of an object. That includes a command that compares two collections of the state with {@code ==},
         * or asks one for its class, because a generated subclass can stand in for a collection during a command. Jackson's default
         * typing asks for that class too. The kind also includes a {@code WeakHashMap} or an {@code IdentityHashMap} in the state.
         */
        IDENTITY,
        /**
         * A command depends on the iteration order of a collection, adds to an {@code ArrayDeque} of the state within a loop over it, or reads
         * an entry of a {@code TreeMap} after its removal.
         */
        ORDER,
        /** The replicated state is read outside a command or query. */
        LOCAL_READ,
        /**
         * A command depends on a property, the default locale or the machine. A setting is a finding only if raftify cannot read its value
         * at the start, if the constructor of an argument or a stored value reads it, or if Spring Cloud can refresh it. For a property
         * that a {@code @Bean} method passes to the bean, and that is the same on all members, mark that method.
         */
        ENVIRONMENT,
        /** A command runs code by reflection. */
        REFLECTION,
        /** A command uses floating-point functions whose result depends on the processor. */
        ARITHMETIC,
        /**
         * A command takes an entity that other entities refer to, and may replace it.
         *
         * <p>A field such as {@code Book.author} is safe if it holds the stored author, and no command ever replaces
         * that object by a copy. If all such fields are safe, mark each command of that repository that takes an
         * {@code Author}.
         */
        REFERENCES,
        /**
         * A command calls another one, and the outcome would not be what the inner one {@linkplain ReplicatedCommand#atomic() declares}.
         *
         * <ul>
         *   <li>It catches the exception of a command that can fail on purpose after a write: by a {@code throw}, {@code orElseThrow}, an
         *       assertion or a failed future. If the call is on {@code this}, any exception after a write counts.
         *   <li>It states {@code atomic = false}, and calls an atomic command that can fail on purpose after a write.
         *   <li>It is atomic, and calls a command that states {@code atomic = false} and can write.
         * </ul>
         *
         * <p>The check does not compare conditions, so a second check of an item that has passed the first still counts as a failure. If
         * it cannot tell where an object comes from, it takes a write to that object for a write to the state.
         *
         * <p>Mark the calling method or the inner command to suppress this. An exception that really follows a write still fails the
         * outermost command, even if it is caught. That needs a call through the proxy. For a call on {@code this}, only this check helps.
         *
         * <p>A handler counts as a catch if any path leads from it to a return, as with Kotlin's {@code runCatching}. It also counts as a
         * catch to ignore the future of a command, or to call {@code exceptionally}, {@code handle} or {@code onErrorResume} on it. The check sees
         * no other catch inside the JDK or a library. It can also miss a catch around a future that a method has returned or
         * stored.
         *
         * @since 0.1.0
         */
        ATOMIC,

        /**
         * An exception of the application can leave a command, and has a field that cannot be serialized. A retry, a client and a caller
         * on a standby would get another exception.
         *
         * @since 0.1.0
         */
        EXCEPTION,

        /**
         * An entity in the state relies on JPA: it has {@code @Version}, a unique column, {@code mappedBy}, a {@code @Transient} field or
         * domain events.
         *
         * <p>A {@code @Transient} field of an entity that a command takes is a finding too, because the log stores every argument.
         *
         * @since 0.1.0
         */
        JPA
    }
}
