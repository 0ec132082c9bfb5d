package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a replicated bean that a library adds to applications. Give it a fixed bean name, and its commands a common prefix.
 *
 * <ul>
 *   <li>Its first use waits until a majority has all of its commands. Afterwards, a member that is down holds none of them back.
 *   <li>Commands of other beans cannot call it, and its commands can neither call other beans nor schedule tasks. So adding, upgrading or
 *       retiring it never changes what the application's commands do.
 *   <li>An overloaded leader never refuses its commands as too late. They wait for their turn, and run even if their callers have left.
 * </ul>
 *
 * <p>Remote clients cannot call the bean. Its commands are {@linkplain ReplicatedCommand#atomic() atomic} by default like any others,
 * but {@code raftify.proposal.atomic} does not apply to them. If a command's behavior depends on the format level, read
 * {@code ReplicatedStateMachine.formatLevel()}, because a replay in a test has no {@code RaftNode}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
public @interface LibraryBean {}
