package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the argument of a {@link ReplicatedCommand} by which a repeated call is told from a new one, such as the number
 * of an order that a client may send twice. The first call with a key is applied; every later one, by whichever caller on
 * whichever member, gets the outcome of the first and changes nothing. A later call with the same key and other
 * arguments is rejected.
 *
 * <p>Beside it every call has an id of its own, by which the library's own repetitions are recognised; this one is for
 * repetitions that come from outside. Keys are kept as the {@code KeyPolicy} says, by default for a day.
 * After that, the same key is a new call. A call whose key is
 * {@code null} is always new. The key of a command that is called by a command is not looked at.
 *
 * <p>The order within a set or a map does not matter for a retry, unless the argument is sent as an object graph, as one with a cycle is.
 *
 * <p>A retry still matches on a build in which an argument has gained a field that is null or an empty {@code Optional}.
 * The very first command of a new cluster is an exception: if its arguments already had a null field, such a retry is rejected.
 *
 * <p>The same exception applies to every key that was stored below format level 4. A key from level 1 expires by the current policy.
 * If level 1 had dropped its result, a retry throws {@code OutcomeUnknownException}.
 */
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface IdempotencyKey {}
