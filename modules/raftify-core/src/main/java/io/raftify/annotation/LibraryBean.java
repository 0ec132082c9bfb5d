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
 *   <li>Its first use waits until every member has all of its commands. Afterwards, a member that is down holds none of them back.
 *   <li>Commands of other beans cannot call it, and its commands can neither call other beans nor schedule tasks. So adding, upgrading or
 *       retiring it never changes what the application's commands do.
 * </ul>
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
public @interface LibraryBean {}
