package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a singleton bean as a query over its replicated state. A query runs on this member alone, and
 * sees each command whole or not at all. Commands wait for it, unless it reads a {@link #snapshot()}. It must not change the state.
 *
 * <p>A result that can reach mutable state is copied deeply before the next command runs, so the caller may change it. A result
 * that cannot be copied, such as an iterator, is returned as it is, with a warning. Returning a {@code StoredMap} or a view of one
 * throws {@link IllegalStateException}.
 *
 * <p>The fields of an exception are copied too. Immutable records, Spring beans and resources such as an {@code SseEmitter} are not. A
 * query that a command calls returns the live objects, and so does a plain getter that is called during startup. A getter that
 * {@link Deterministic} allows otherwise returns a copy, which can be old.
 *
 * <p>A standalone member and the test kit warn of a change to a copy, a few seconds later or at the end of the test. That fires no alert,
 * and clients never watch. The watch counts an object as saved once it is passed to a command, even if that command only reads it. It skips
 * large results, a large state, and a collection that a read could load or change, such as a lazy list behind an unmodifiable view.
 *
 * <p>On a member, a query can take Spring Data's {@code Pageable} and return a {@code Page}. A client with such a bean fails to start,
 * because raftify serializes no interface of a library. Pass the page's number and size instead, and return a record.
 *
 * <p>A series of slow queries cannot starve commands. After commands have waited for a query, new queries wait as long
 * as those commands did, and at most 50 ms. That turn ends sooner if no further command arrives.
 *
 * <p>Filling a lazy cache in a copy counts as a change, unless that field is {@link Derived}. The watch makes calls slower, so turn it
 * off for a benchmark with {@code raftify.lost-changes.enabled=false}.
 *
 * <p>A client also fails to start if a query is overloaded, or if its types cannot be serialized.
 *
 * <p>On a client, a query throws {@code IllegalStateException} if it changes an argument, or if it returns more than 4 MiB.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ReplicatedQuery {

    /** How fresh the state must be. Linearizable unless it says otherwise. */
    ReadConsistency value() default ReadConsistency.LINEARIZABLE;

    /**
     * With {@link ReadConsistency#BOUNDED}: how old the state may be, such as {@code "500ms"}, {@code "2s"} or
     * {@code "PT2S"}; may have placeholders. Every command that was acknowledged longer ago than this is seen. Empty means
     * that time does not matter; then {@link #maxLagEntries()} must be given. With both, both hold.
     */
    String maxLag() default "";

    /**
     * With {@link ReadConsistency#BOUNDED}: how many of the entries that were committed before the query was called this
     * member may not have applied yet. Negative means that their number does not matter; then {@link #maxLag()} must be
     * given.
     */
    long maxLagEntries() default -1;

    /**
     * Whether the query reads a snapshot of all stored maps and runs beside commands, as a report should. The snapshot is as fresh
     * as {@link #value()} demands when the query starts. Such a query must not read replicated state in the heap; if it can, the
     * application does not start. Called by a command or another query, it reads what its caller reads.
     *
     * <p>It holds memory and disk space while it runs, so a member runs only 16 at once. It throws
     * {@code ReadUnavailableException} when the disk is full, or when the member receives a snapshot from the leader.
     *
     * @since 0.1.0
     */
    boolean snapshot() default false;

    /**
     * With {@link #snapshot()}: how long the query may read, such as {@code "30m"}; may have placeholders. Later reads throw {@code
     * ReadUnavailableException}. Empty means 10 minutes.
     *
     * @since 0.1.0
     */
    String snapshotTimeout() default "";
}
