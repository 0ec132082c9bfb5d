package io.raftify.replication.journal;

import io.raftify.replication.model.CheckedBean;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;

/** Refuses a receiver that could store a position without its entries, or whose limits are out of range. */
@NullMarked
record ReceiverCheck(BeanFactory beanFactory, CheckedBean bean, JournalReceiver<?> receiver) {

    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.interceptor.TransactionAttributeSource",
            ReceiverCheck.class.getClassLoader());

    private static final Duration LONGEST_KEEP = Duration.ofDays(365_250);

    /** One command must be able to cancel the effects of all these entries. */
    private static final long MOST_UNSENT = 100_000_000;

    void checkMethods() {
        for (Method declared : JournalReceiver.class.getMethods()) {
            Method method = AopUtils.getMostSpecificMethod(declared, bean.type());
            if (AopUtils.isCglibProxy(receiver) && Modifier.isFinal(method.getModifiers())) {
                throw bean.refused(
                        method, "The method is final, so the bean's proxy cannot call it.", "Remove 'final'.");
            }
            if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                    || AnnotatedElementUtils.hasAnnotation(bean.type(), Async.class)) {
                throw bean.refused(method, "A JournalReceiver must finish before it returns.", "Remove @Async.");
            }
            if (HAS_TRANSACTIONS
                    && method.getName().equals("store")
                    && Transactions.commitsAfterCheckedException(beanFactory, method, bean.type())) {
                throw bean.refused(
                        method,
                        "The method's transaction commits after a checked exception, so it could store the position without the entries.",
                        "Write @Transactional(rollbackFor = Exception.class), or extend JdbcJournalReceiver.");
            }
        }
    }

    void checkLimits() {
        requireBetween("keep()", receiver.keep(), Duration.ZERO, LONGEST_KEEP, "zero to 1,000 years");
        requireBetween(
                "timeout()", receiver.timeout(), Duration.ofSeconds(1), Duration.ofDays(1), "one second to one day");
        requireBetween("maxUnsent()", receiver.maxUnsent(), SendTask.BLOCK, MOST_UNSENT, "1,000 to 100 million");
    }

    private <T extends Comparable<T>> void requireBetween(String method, T value, T lowest, T highest, String range) {
        if (value.compareTo(lowest) < 0 || value.compareTo(highest) > 0) {
            throw bean.refused(
                    null, method + " returns " + value + ", which is out of range.", "Return " + range + ".");
        }
    }

    /** Needs spring-tx. It does not ask the proxy, whose advisors raftify has wrapped by now. */
    private static final class Transactions {

        private Transactions() {}

        static boolean commitsAfterCheckedException(BeanFactory beanFactory, Method method, Class<?> type) {
            return beanFactory.getBeanProvider(TransactionAttributeSource.class).stream()
                    .map(source -> source.getTransactionAttribute(method, type))
                    .anyMatch(attribute -> attribute != null && !attribute.rollbackOn(new Exception()));
        }
    }
}
