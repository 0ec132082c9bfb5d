package io.raftify.replication.scan;

import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.analysis.Inspection;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.aopalliance.aop.Advice;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.AbstractPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;

/**
 * Puts the log between a caller and every command and query of a bean. Innermost of all advisors, which
 * {@link ProxyCheck} sees to: security, retries, transactions, caching and observations of a call belong to its caller and
 * happen once, while the method itself runs on every member.
 */
public final class ReplicatedMethodAdvisor extends AbstractPointcutAdvisor {

    private final transient Pointcut pointcut;
    private final transient Advice advice;

    public ReplicatedMethodAdvisor(Advice advice, ClassFiles files) {
        this.pointcut = new MarkedMethods(files);
        this.advice = advice;
        setOrder(Ordered.LOWEST_PRECEDENCE);
    }

    @Override
    public Pointcut getPointcut() {
        return pointcut;
    }

    @Override
    public Advice getAdvice() {
        return advice;
    }

    private static final class MarkedMethods extends StaticMethodMatcherPointcut {

        private final Map<Class<?>, Set<Method>> marked = new ConcurrentReferenceHashMap<>();

        private final ClassFiles files;

        MarkedMethods(ClassFiles files) {
            this.files = files;
            setClassFilter(this::isProxyable);
        }

        /** A final class would fail in the proxy factory; left alone, it is refused later in words that help. */
        private boolean isProxyable(Class<?> type) {
            return (!Modifier.isFinal(type.getModifiers()) || Proxy.isProxyClass(type))
                    && !marked(type).isEmpty();
        }

        @Override
        public boolean matches(Method method, Class<?> targetClass) {
            return marked(targetClass).contains(Declarations.own(method, targetClass));
        }

        private Set<Method> marked(Class<?> type) {
            return marked.computeIfAbsent(ClassUtils.getUserClass(type), this::intercepted);
        }

        /** The commands and queries, and the other methods whose results may have to be copied. */
        private Set<Method> intercepted(Class<?> type) {
            Set<Method> methods = new HashSet<>(BeanScan.marked(type));
            if (!methods.isEmpty()) {
                Inspection.of(files, type, StreamedState.class).accessors().stream()
                        .filter(method -> !ValueType.of(ResolvableType.forMethodReturnType(method, type))
                                .isImmutable())
                        .forEach(methods::add);
            }
            return methods;
        }
    }
}
