package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field of an entity that only caches what its other fields determine. It is no part of the replicated state: it is not
 * serialized or compared between members, so a query may fill it.
 *
 * <p>The field is {@code null}, zero or {@code false} in a restored object. Compute it on use, and reset it whenever a command changes
 * one of its inputs. Queries run concurrently, so assign one complete, immutable value. The field must not be final.
 *
 * @since 0.1.0
 */
@Target(ElementType.FIELD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Derived {}
