package io.raftify.replication.journal;

import io.raftify.annotation.Formerly;
import io.raftify.node.RaftNode;
import io.raftify.replication.deploy.Exposure;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.scan.Mocks;
import io.raftify.replication.support.Proxies;
import io.raftify.replication.timers.StandInHandler;
import io.raftify.replication.timers.TaskHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Pairs each journal with its receiver at the start, and registers the effect that sends. It is no supported API.
 *
 * @since 0.1.0
 */
@NullMarked
public final class Journals {

    private final ConfigurableListableBeanFactory beanFactory;
    private final TaskHandlers tasks;
    private final Exposure exposure;
    private final boolean client;
    private final List<JournalSender<?>> senders = new ArrayList<>();
    private final List<ResumeCheck> resumeChecks = new ArrayList<>();

    /** For the name of a journal, that of its receiver. */
    private final Map<String, String> receivers = new HashMap<>();

    /** @param client whether the application only calls the cluster, and so needs no receivers */
    public Journals(
            ConfigurableListableBeanFactory beanFactory, TaskHandlers tasks, Exposure exposure, boolean client) {
        this.beanFactory = beanFactory;
        this.tasks = tasks;
        this.exposure = exposure;
        this.client = client;
    }

    /** Throws a {@link io.raftify.replication.ReplicatedBeanException} if a journal could not be sent. */
    public void connect(Collection<ReplicatedBean> beans) {
        List<ReplicatedBean> journals =
                beans.stream().filter(bean -> bean.target() instanceof Journal).toList();
        journals.forEach(Journals::giveName);
        if (client) {
            return;
        }
        boolean mayLackReceivers = beanFactory.getBeanNamesForType(OptionalReceivers.class, true, false).length > 0;
        for (String name : beanFactory.getBeanNamesForType(JournalReceiver.class, true, false)) {
            JournalReceiver<?> receiver = singletonReceiver(name);
            if (Mocks.isMock(Proxies.target(receiver))) {
                mayLackReceivers = true;
            } else {
                addSender(name, receiver, journals);
            }
        }
        for (ReplicatedBean journal : journals) {
            if (!receivers.containsKey(journal.name())) {
                requireOptional(journal, mayLackReceivers);
                tasks.addMissing(List.of(SendTask.nameFor(journal.name())), beans, new StandInHandler());
            }
        }
        if (!senders.isEmpty()) {
            beanFactory
                    .getBeanProvider(RaftNode.class)
                    .ifAvailable(node -> node.addWarning("journalMismatch", () -> mismatches(node)));
        }
    }

    private static void giveName(ReplicatedBean journal) {
        Formerly former = journal.type().getAnnotation(Formerly.class);
        if (former != null && !former.value().equals(journal.name())) {
            throw new CheckedBean(journal.name(), journal.type())
                    .refused(
                            null,
                            "A journal's bean cannot be renamed, because its commands and its task carry its name.",
                            "Keep the name with @Component(\"" + former.value() + "\"), and remove @Formerly.");
        }
        ((Journal<?>) journal.target()).name = journal.name();
    }

    private JournalReceiver<?> singletonReceiver(String name) {
        if (!beanFactory.isSingleton(name)
                || beanFactory.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name))) {
            throw new CheckedBean(Proxies.displayName(name), JournalReceiver.class)
                    .refused(null, "The JournalReceiver is not a singleton.", "Remove the scope from the bean.");
        }
        return beanFactory.getBean(name, JournalReceiver.class);
    }

    private <E> void addSender(String name, JournalReceiver<E> receiver, List<ReplicatedBean> journals) {
        CheckedBean bean = new CheckedBean(name, ClassUtils.getUserClass(Proxies.target(receiver)));
        ReceiverCheck check = new ReceiverCheck(beanFactory, bean, receiver);
        check.checkMethods();
        Journal<E> journal = receiver.journal();
        if (journal != null && Mocks.isMock(Proxies.target(journal))) {
            return;
        }
        String journalName = nameOf(journal, journals);
        if (journalName == null) {
            throw bean.refused(
                    null,
                    "journal() does not return the bean of a journal.",
                    "Inject the journal, without @Lazy, and return it.");
        }
        String other = receivers.put(journalName, name);
        if (other != null) {
            throw bean.refused(
                    null,
                    "The journal '" + journalName + "' already has the receiver '" + other + "'.",
                    "Give each receiver a journal of its own, and add each entry to both.");
        }
        check.checkLimits();
        JournalSender<E> sender = new JournalSender<>(journalName, receiver, exposure);
        tasks.addOwn(bean, sender);
        senders.add(sender);
        resumeChecks.add(new ResumeCheck(journalName, sender));
    }

    @SuppressWarnings("ReferenceEquality") // A subclass of Journal may override equals.
    private static @Nullable String nameOf(@Nullable Journal<?> proxy, List<ReplicatedBean> journals) {
        if (proxy == null || !AopUtils.isAopProxy(proxy)) {
            return null;
        }
        return journals.stream()
                .filter(journal -> journal.target() == Proxies.target(proxy))
                .map(ReplicatedBean::name)
                .findFirst()
                .orElse(null);
    }

    private static void requireOptional(ReplicatedBean journal, boolean mayLackReceiver) {
        if (!mayLackReceiver) {
            throw new CheckedBean(journal.name(), journal.type())
                    .refused(
                            null,
                            "The journal has no receiver on this member, so its entries would never be sent.",
                            "Declare a JournalReceiver bean whose journal() returns it. Every member needs that bean,"
                                    + " so check its conditions and profiles.");
        }
    }

    /** See {@link io.raftify.node.Referee#objectionToResume}. */
    public CompletableFuture<@Nullable String> objectionToResume(Duration timeout) {
        List<CompletableFuture<@Nullable String>> objections =
                resumeChecks.stream().map(check -> check.objection(timeout)).toList();
        return CompletableFuture.allOf(objections.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    String found = objections.stream()
                            .map(CompletableFuture::join)
                            .filter(Objects::nonNull)
                            .collect(Collectors.joining(" "));
                    return found.isEmpty() ? null : found + " To resume anyway, run 'raftify resume --force'.";
                });
    }

    /** Only the leader makes attempts, so what a former leader has found can be outdated. */
    private @Nullable String mismatches(RaftNode node) {
        String found = senders.stream()
                .map(JournalSender::mismatch)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
        return found.isEmpty() || !node.status().leading() ? null : found;
    }
}
