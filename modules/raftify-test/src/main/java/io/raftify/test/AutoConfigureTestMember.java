package io.raftify.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Gives the context of a Spring test, such as a {@code @SpringBootTest}, the only member of a cluster of its own: the real
 * engine, without a network, its log in memory. It leads as soon as it has started, and opens no port. Whatever the
 * application says of node ids, peers, storage and data directory does not apply; all its other {@code raftify.*}
 * properties do.
 *
 * <p>In a slice such as {@code @WebMvcTest} it also enables replication and the problem details of failed calls. Add the
 * replicated beans with {@code @Import}.
 *
 * <p>Do not run tests with {@code raftify.lost-changes.fail-tests=true} in parallel on one context, because the wrong test could fail.
 *
 * <p>The test kit fails a test if a rollback leaves a field changed. It does not check the first command of a cluster, a field that
 * holds a failed bulk job, or a value without a digest.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
public @interface AutoConfigureTestMember {}
