package io.raftify.replication.timers;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.model.ReplicatedBean;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.annotation.MergedAnnotations;

/** Warns of a transactional effect that calls a command. If the command marks the work as done and the commit then fails, the work is lost. */
public final class EffectTransactions {

    private static final Logger log = LoggerFactory.getLogger(EffectTransactions.class);

    /** The tasks with a {@code @Transactional} method that have not been reported. */
    private final Set<String> unreported = ConcurrentHashMap.newKeySet();

    /** Recognizes Spring's and Jakarta's annotation by name, because neither need be on the class path. */
    void add(String task, Class<?> type, Method method) {
        if (Stream.of(method, type)
                .flatMap(place ->
                        MergedAnnotations.from(place, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream())
                .anyMatch(annotation -> annotation.getType().getSimpleName().equals("Transactional"))) {
            unreported.add(task);
        }
    }

    /** Called on the thread that is about to propose the command. */
    public void beforeProposal(ReplicatedMethod command) {
        String task = EffectThread.currentTask();
        if (task != null && !ReplicatedBean.isLibrary(command.beanClass()) && unreported.remove(task)) {
            log.warn(
                    "The @Transactional effect '{}' calls the {}. The command stays applied if the transaction then fails to commit, so a retry may find its work marked as done."
                            + " Move the transaction to a method of another bean, and call the command after that has returned.",
                    task,
                    command);
        }
    }
}
