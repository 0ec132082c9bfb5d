package io.raftify.replication.events;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Names the listeners that Spring skips because the events of commands belong to no transaction. Spring's support for transactions is
 * optional, so its types are recognized by their names. Thread-safe.
 */
final class TransactionalListeners {

    private static final Logger log = LoggerFactory.getLogger(TransactionalListeners.class);

    private static final String INTERFACE = "org.springframework.transaction.event.TransactionalApplicationListener";
    private static final String ANNOTATION = "org.springframework.transaction.event.TransactionalEventListener";

    private static final ClassValue<Boolean> IS_TRANSACTIONAL = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                    .anyMatch(each -> each.getName().equals(INTERFACE));
        }
    };

    /** The application's code bounds the size of this set. */
    private final Set<Method> inspected = ConcurrentHashMap.newKeySet();

    /** Logs at most one warning for each listener. */
    void warnIfSkipped(ApplicationListener<?> listener, ApplicationEvent event) {
        if (listener instanceof ApplicationListenerMethodAdapter adapter && IS_TRANSACTIONAL.get(adapter.getClass())) {
            Method method = ListenerTypes.methodOf(adapter);
            if (inspected.add(method) && !runsWithoutTransaction(method)) {
                warn(ClassUtils.getQualifiedMethodName(method), event);
            }
        }
    }

    private static boolean runsWithoutTransaction(Method method) {
        MergedAnnotation<?> annotation =
                MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).get(ANNOTATION);
        return !annotation.isPresent() || annotation.getBoolean("fallbackExecution");
    }

    private static void warn(String listener, ApplicationEvent event) {
        Object published = event instanceof PayloadApplicationEvent<?> wrapper ? wrapper.getPayload() : event;
        log.warn(
                "The listener {} is not called for the event {}, because it waits for a transaction, and the events of commands have"
                        + " none. Annotate it with @TransactionalEventListener(fallbackExecution = true), and it runs on every"
                        + " member. If that replaces @ApplicationModuleListener, also add @Async and"
                        + " @Transactional(propagation = REQUIRES_NEW), which that annotation includes. A plain @EventListener"
                        + " would get the events of database transactions before their commit. For work that must"
                        + " happen once, such as sending a mail, schedule a @LeaderEffect in the command instead.",
                listener,
                published.getClass().getName());
    }
}
