package io.raftify.replication;

import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** A bean cannot be replicated as it stands. Thrown while the application starts, never later. */
public final class ReplicatedBeanException extends RuntimeException {

    private static final long serialVersionUID = 2097072583894489580L;

    private final String beanName;
    private final Class<?> beanClass;
    private final @Nullable Method method;
    private final String problem;
    private final String remedy;

    /**
     * Creates the exception; the accessors describe the parameters.
     *
     * @since 0.1.0
     */
    public ReplicatedBeanException(
            String beanName, Class<?> beanClass, @Nullable Method method, String problem, String remedy) {
        super("Bean '" + beanName + "' (" + beanClass.getName() + ")"
                + (method != null ? ", method " + Declarations.describe(method) : "") + ": " + problem + " " + remedy);
        this.beanName = beanName;
        this.beanClass = beanClass;
        this.method = method;
        this.problem = problem;
        this.remedy = remedy;
    }

    /** The bean's name in the application context. */
    public String beanName() {
        return beanName;
    }

    /** The bean's class, without proxies. */
    public Class<?> beanClass() {
        return beanClass;
    }

    /** The method that is wrong; null if it is the bean as a whole or a field. */
    public @Nullable Method method() {
        return method;
    }

    /** What is wrong, in one or two sentences. */
    public String problem() {
        return problem;
    }

    /** What to change. */
    public String remedy() {
        return remedy;
    }

    /**
     * Only the first line, if {@linkplain #getSuppressed() suppressed exceptions} have the details. Spring logs this text before Spring Boot
     * prints the whole {@linkplain #getMessage() message}, so a long list of problems would otherwise appear twice.
     */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return getSuppressed().length == 0 ? super.toString() : super.toString().replaceFirst("(?s)\\R.*", " ...");
    }
}
