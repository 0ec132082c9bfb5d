package io.raftify.leadership;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method on the member that leads, and passes over the call on all others. For scheduled work that is to happen once for the
 * cluster: the schedule runs on every member.
 *
 * <p>That this member leads is confirmed when the method begins. It may lose that while the method runs, and another member may begin: what
 * the work writes elsewhere carries {@link Leadership#token()}, and whatever takes it refuses a smaller one than it has seen.
 *
 * <p>The method returns nothing; a call of any other is refused.
 *
 * <p>The annotation is inherited from interfaces and superclasses, and can be used as a meta-annotation. A Spring proxy enforces it, so the
 * application fails to start if the proxy cannot intercept the method: it is private, static, final or a lifecycle callback, or a method
 * that is not leader-only calls it on {@code this}.
 *
 * <p>During a long query that comes before {@link Leadership#token()}, the leader does not step aside for up to 80 s,
 * if it recognizes the job as one that takes a token.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {}
