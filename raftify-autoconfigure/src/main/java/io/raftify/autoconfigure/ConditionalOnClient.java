package io.raftify.autoconfigure;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/**
 * Matches if the application runs in client mode, that is, if {@code raftify.client.members} is not empty or it has
 * {@link io.raftify.connection.RaftConnectionDetails}.
 *
 * @since 0.1.0
 */
@Documented
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Conditional(OnClientCondition.class)
public @interface ConditionalOnClient {

    /** False matches every application that is not a client. */
    boolean value() default true;
}
