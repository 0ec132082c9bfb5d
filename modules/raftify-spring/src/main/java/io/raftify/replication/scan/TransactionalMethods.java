package io.raftify.replication.scan;

import io.raftify.replication.analysis.Application.TransactionalMethod;
import io.raftify.replication.support.Proxies;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Asks the proxies of beans which of their methods have a transaction. Needs spring-tx. */
@NullMarked
final class TransactionalMethods {

    private static final int NOT_INTERCEPTED = Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL;

    private TransactionalMethods() {}

    static List<TransactionalMethod> of(List<Object> beans) {
        List<TransactionalMethod> found = new ArrayList<>();
        for (Object bean : beans) {
            if (bean instanceof Advised proxy) {
                Class<?> type = ClassUtils.getUserClass(Proxies.target(bean));
                sourcesOf(proxy).forEach(source -> add(type, source, found));
            }
        }
        return found;
    }

    private static Stream<TransactionAttributeSource> sourcesOf(Advised proxy) {
        return Stream.of(proxy.getAdvisors())
                .map(Advisor::getAdvice)
                .filter(TransactionInterceptor.class::isInstance)
                .flatMap(
                        advice -> Stream.ofNullable(((TransactionInterceptor) advice).getTransactionAttributeSource()));
    }

    private static void add(Class<?> bean, TransactionAttributeSource source, List<TransactionalMethod> found) {
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(bean, ReflectionUtils.USER_DECLARED_METHODS)) {
            TransactionAttribute attribute = (method.getModifiers() & NOT_INTERCEPTED) == 0
                    ? source.getTransactionAttribute(method, bean)
                    : null;
            if (attribute == null) {
                continue;
            }
            int propagation = attribute.getPropagationBehavior();
            if (propagation == TransactionDefinition.PROPAGATION_NOT_SUPPORTED
                    || propagation == TransactionDefinition.PROPAGATION_NEVER) {
                found.add(new TransactionalMethod(bean, method, false));
            } else if (propagation != TransactionDefinition.PROPAGATION_SUPPORTS && !attribute.isReadOnly()) {
                found.add(new TransactionalMethod(bean, method, true));
            }
        }
    }
}
