package io.raftify.replication.journal;

import io.raftify.annotation.Formerly;
import io.raftify.node.RaftNodeListener;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.admission.JournalRules;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.observe.JournalStatus;
import io.raftify.replication.scan.Mocks;
import io.raftify.replication.scan.ResolvedNode;
import io.raftify.replication.support.Proxies;
import io.raftify.replication.support.RestoreRehearsal;
import io.raftify.replication.timers.StandInHandler;
import io.raftify.replication.timers.TaskHandlers;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.ClassUtils;

/**
 * Pairs each journal with its receiver at the start, and registers the effect that sends. It is no supported API.
 *
 * @since 0.1.0
 */
@NullMarked
public final class Journals implements JournalRules {

    private final ConfigurableListableBeanFactory beanFactory;
    private final ResolvedNode resolved;
    private final TaskHandlers tasks;
    private final StateGate gate;
    private final Function<ReplicatedMethod, Set<Class<?>>> journalsOf;
    private final boolean rehearsal;
    private final boolean client;
    private final List<ConnectedJournal> connected = new ArrayList<>();

    /** For the row of a position, the name of its receiver. */
    private final Map<PositionRow, String> rows = new HashMap<>();

    private @Nullable InternalNode node;

    /** For the name of a journal, that of its receiver. */
    private final Map<String, String> receivers = new HashMap<>();

    /**
     * @param journalsOf gives the classes of the journals to which a command can add
     * @param client whether the application only calls the cluster, and so needs no receivers
     */
    public Journals(
            ConfigurableListableBeanFactory beanFactory,
            ResolvedNode resolved,
            TaskHandlers tasks,
            StateGate gate,
            Function<ReplicatedMethod, Set<Class<?>>> journalsOf,
            PropertyResolver environment,
            boolean client) {
        this.beanFactory = beanFactory;
        this.resolved = resolved;
        this.tasks = tasks;
        this.gate = gate;
        this.journalsOf = journalsOf;
        this.rehearsal = RestoreRehearsal.isOn(environment);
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
        if (!connected.isEmpty() && !rehearsal) {
            resolved.ifPresent(this::watch);
        }
    }

    private void watch(InternalNode member) {
        node = member;
        member.addWarning("journalMismatch", () -> join(connected.stream().map(each -> each.mismatch(member))));
        member.addWarning("journalBlocked", () -> join(connected.stream().map(each -> each.blockage(member))));
        member.addListener(new RaftNodeListener() {
            @Override
            public void leaderChanged(long term, @Nullable String leaderId) {
                // This starts the comparison, so that its result is there before the first caller.
                connected.forEach(each -> each.comparison.objectionToFirstEntry());
            }
        });
    }

    /** Returns null if no text is there. */
    private static @Nullable String join(Stream<@Nullable String> texts) {
        String joined = texts.filter(Objects::nonNull).collect(Collectors.joining(" "));
        return joined.isEmpty() ? null : joined;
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
        requireOwnRow(name, bean, Proxies.target(receiver));
        JournalSender<E> sender = new JournalSender<>(journalName, receiver, gate.exposure());
        tasks.addOwn(bean, sender);
        connected.add(new ConnectedJournal(journalName, (Journal<?>) Proxies.target(journal), sender, gate));
    }

    private void requireOwnRow(String name, CheckedBean bean, Object receiver) {
        if (receiver instanceof JdbcJournalReceiver<?> jdbc) {
            PositionRow row = jdbc.positionRow();
            String other = rows.put(row, name);
            if (other != null) {
                throw bean.refused(
                        null,
                        "The receiver '" + other + "' also keeps its position in the row '" + row.name() + "' of "
                                + row.table() + ", so each would skip the entries that the other has stored.",
                        "Pass another row name to the constructor, and insert that row.");
            }
        }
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

    @Override
    public boolean canAdd(ReplicatedMethod command) {
        return !journalsOf.apply(command).isEmpty();
    }

    @Override
    public @Nullable String objectionToFirstEntry(ReplicatedMethod command) {
        for (ConnectedJournal journal : connected) {
            String objection = guards(journal, command) ? journal.comparison.objectionToFirstEntry() : null;
            if (objection != null) {
                return objection;
            }
        }
        return null;
    }

    @Override
    public void awaitReceivers(ReplicatedMethod command, Duration patience) {
        for (ConnectedJournal journal : connected) {
            if (guards(journal, command)) {
                journal.comparison.awaitVerdict(patience);
            }
        }
    }

    /** A rehearsal sends nothing, and must not reach a receiver. */
    private boolean guards(ConnectedJournal journal, ReplicatedMethod command) {
        return !rehearsal && journalsOf.apply(command).contains(journal.type());
    }

    @Override
    public CompletableFuture<@Nullable String> objectionToResume(Duration timeout) {
        List<CompletableFuture<@Nullable String>> objections = connected.stream()
                .map(each -> each.comparison.objection(timeout))
                .toList();
        return CompletableFuture.allOf(objections.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    String found = join(objections.stream().map(CompletableFuture::join));
                    return found == null ? null : found + " To resume anyway, run 'raftify resume --force'.";
                });
    }

    /** One reader for each journal. Empty without a member, and in a rehearsal. */
    public List<Supplier<JournalStatus>> status() {
        InternalNode member = node;
        return member == null
                ? List.of()
                : connected.stream()
                        .<Supplier<JournalStatus>>map(each -> () -> each.status(member))
                        .toList();
    }
}
