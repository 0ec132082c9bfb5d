package io.raftify.replication;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;
import org.springframework.context.annotation.Import;

/**
 * On a configuration class, declares a bean that calls a replicated bean of another application, at {@code raftify.client.members}.
 *
 * @since 0.1.0
 */
@NullMarked
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(ImportReplicatedBean.Container.class)
@Import(ImportedBeans.class)
public @interface ImportReplicatedBean {

    /** The name of the bean on the members, and in this application. */
    String name();

    /** An interface whose abstract methods are annotated as commands and queries. */
    Class<?> type();

    /** Holds repeated annotations. */
    @Documented
    @Target(ElementType.TYPE)
    @Retention(RetentionPolicy.RUNTIME)
    @Import(ImportedBeans.class)
    @interface Container {
        ImportReplicatedBean[] value();
    }
}
