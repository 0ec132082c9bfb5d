package io.raftify.replication;

import io.raftify.node.NodeStoppedException;
import io.raftify.node.RaftNode;
import io.raftify.node.StateMachine;
import io.raftify.replication.divergence.Divergence;
import io.raftify.replication.encoding.CborFormat;
import io.raftify.replication.encoding.FinalFields;
import io.raftify.replication.isolation.Copier;
import io.raftify.replication.isolation.MethodIsolation;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.UnfitStateException;
import io.raftify.replication.upgrade.AppliedCommands;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * The replicated beans of the application and their commands. Filled once, when all singletons exist and before the
 * member starts; lazy beans with replicated members are created then, since the log may need them at any time.
 */
public final class ReplicatedBeans implements SmartInitializingSingleton {

    /** Its name in an application context. */
    public static final String BEAN_NAME = "replicatedBeans";

    private final ConfigurableListableBeanFactory beanFactory;
    private final Codecs codecs;
    private final ApplicationState state;
    private final ProxiedBeans proxied;
    private final RollbackPolicy rollback;
    private final StateGate gate = new StateGate();
    private final StateExits exits = new StateExits(gate);
    private final AfterApply afterApply = new AfterApply(gate, exits);
    private final CommandWatch watch = new CommandWatch();
    private final ThrownHere thrownHere = new ThrownHere(exits);
    private final Divergence divergence = new Divergence(gate::condemn, gate::mended);

    private final AppliedCommands appliedCommands =
            new AppliedCommands(this::canHold, command -> retired().skips(command));

    private final TaskHandlers tasks = new TaskHandlers();
    private volatile RetiredBeans retired = new RetiredBeans(List.of());
    private volatile @Nullable Catalogue catalogue;
    private volatile @Nullable ApplicationBuild build;
    private volatile @Nullable AtomicScopes atomicScopes;

    ReplicatedBeans(
            ConfigurableListableBeanFactory beanFactory,
            Codecs codecs,
            CborFormat stateFormat,
            ProxiedBeans proxied,
            RollbackPolicy rollback) {
        this.beanFactory = beanFactory;
        this.proxied = proxied;
        this.rollback = rollback;
        this.codecs = codecs;
        this.state = new ApplicationState(stateFormat, gate);
    }

    /** The commands of all replicated beans, by name. */
    public List<ReplicatedMethod> commands() {
        Catalogue known = catalogue;
        return known == null
                ? List.of()
                : known.commands.values().stream().map(Target::method).toList();
    }

    /** @throws ReplicatedBeanException if a bean cannot be replicated as it stands */
    @Override
    public void afterSingletonsInstantiated() {
        Catalogue found = new Catalogue();
        BytecodeCheck bytecode = bytecodeCheck();
        for (String name : beanFactory.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type = classOf(name);
            if (type == null || isMock(name, type)) {
                continue;
            }
            CheckedBean checked = new CheckedBean(displayName(name), type);
            tasks.addEffects(checked, beanFactory);
            BeanScan scan = BeanScan.of(checked);
            boolean replicated = !scan.isEmpty() || StreamedState.class.isAssignableFrom(type);
            if (replicated && !isScopedProxy(name)) {
                BeanCheck check =
                        new BeanCheck(checked, scan, codecs, state, beanFactory::resolveEmbeddedValue, rollback);
                check.checkDefinition(name, beanFactory);
                ReplicatedBean bean = check.check(beanFactory.getBean(name));
                // The log acts on it, so it is destroyed after the member alone.
                beanFactory.registerDependentBean(name, BEAN_NAME);
                bytecode.check(checked);
                scan.state().forEach(field -> rollback.check(bean.name(), field));
                checkDigest(bean);
                found.add(bean);
            }
        }
        tasks.finish(found.beans.values(), codecs.primary()).ifPresent(found::add);
        bytecode.checkTasks(tasks.names());
        retired = RetiredBeans.of(beanFactory, found.beans.values());
        proxied.refuseAllBut(found.byTarget.keySet(), found.beans.keySet());
        OtherContexts.refuseAbove(beanFactory);
        found.beans.values().forEach(this::refuseBesideAnotherStateMachine);
        checkFinalFields();
        beginState(found.beans);
        exits.begin(found.beans.values(), beanFactory);
        atomicScopes = new AtomicScopes(state, found.beans.values());
        List<ReplicatedMethod> methods =
                found.commands.values().stream().map(Target::method).toList();
        build = ApplicationBuild.of(beanFactory, methods, found.beans.values(), codecs, state.format());
        tasks.names().forEach(task -> build().names().put(TaskHandlers.announcedName(task), ""));
        catalogue = found;
        beanFactory.getBeanProvider(HoldBack.class).ifAvailable(HoldBack::announce);
    }

    private void checkFinalFields() {
        String denied = FinalFields.warning();
        if (denied != null) {
            LoggerFactory.getLogger(ReplicatedBeans.class).warn("{}", denied);
            addWarning("finalFieldsDenied", denied);
        }
    }

    private BytecodeCheck bytecodeCheck() {
        ReplicationSettings settings =
                beanFactory.getBeanProvider(ReplicationSettings.class).getIfAvailable();
        return new BytecodeCheck(
                settings != null ? settings.determinismCheck() : DeterminismCheck.WARN, this::checkSkipped);
    }

    private void checkSkipped(String message) {
        LoggerFactory.getLogger(ReplicatedBeans.class).warn("{}", message);
        addWarning("checkSkipped", message);
    }

    /** Overriding {@link StreamedState#digest} to return null is a decision; inheriting the default may be an oversight. */
    private void checkDigest(ReplicatedBean bean) {
        if (bean.target() instanceof StreamedState
                && ClassUtils.getMethod(bean.type(), "digest").getDeclaringClass() == StreamedState.class) {
            checkSkipped(
                    "The streamed state of bean '" + bean.name()
                            + "' is not compared between members, because it has no digest."
                            + " Override StreamedState.digest(); return null from it to accept that divergence goes unnoticed.");
        }
    }

    /** Also the proof that the state, as the application starts with it, can be written at all. */
    private void beginState(Map<String, ReplicatedBean> beans) {
        try {
            state.begin(beans.values().stream().map(ReplicatedBean::state).toList());
        } catch (UnfitStateException unfit) {
            ReplicatedBean bean = Objects.requireNonNull(beans.get(unfit.bean()), "the bean is known");
            throw new ReplicatedBeanException(bean.name(), bean.type(), null, unfit.problem(), unfit.remedy());
        }
    }

    /** The class of the object itself, which its declaration need not name. So a lazy bean is made here, if it is replicated. */
    private @Nullable Class<?> classOf(String name) {
        Class<?> type = AutoProxyUtils.determineTargetClass(beanFactory, name);
        if (type != null && !BeanScan.marked(type).isEmpty() && beanFactory.isSingleton(name)) {
            beanFactory.getBean(name);
        }
        if (beanFactory.containsSingleton(name)) {
            Object bean = beanFactory.getSingleton(name);
            if (bean != null && !(bean instanceof org.springframework.beans.factory.FactoryBean<?>)) {
                type = BeanCheck.target(bean).getClass();
            }
        }
        return type != null ? ClassUtils.getUserClass(type) : null;
    }

    private boolean isMock(String name, Class<?> type) {
        return !BeanScan.marked(type).isEmpty()
                && beanFactory.containsSingleton(name)
                && Mocks.isMock(BeanCheck.target(beanFactory.getBean(name)));
    }

    private boolean isScopedProxy(String name) {
        return beanFactory.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name));
    }

    static String displayName(String name) {
        return ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
    }

    private void refuseBesideAnotherStateMachine(ReplicatedBean bean) {
        for (String name : beanFactory.getBeanNamesForType(StateMachine.class, true, false)) {
            Class<?> type = beanFactory.getType(name, false);
            if (type != null && !ReplicatedStateMachine.class.isAssignableFrom(type)) {
                throw new ReplicatedBeanException(
                        bean.name(),
                        bean.type(),
                        bean.commands().keySet().stream().findFirst().orElse(null),
                        "The application brings its own state machine, bean '" + name + "' (" + type.getName()
                                + "), which takes the place of the one that would apply this bean's commands.",
                        "Keep one of the two: remove the bean '" + name + "', or the annotations from "
                                + bean.type().getSimpleName() + ".");
            }
        }
    }

    /** Shows a finding that lasts until the next start in {@link RaftNode#warnings()}. The caller logs it. */
    void addWarning(String name, String message) {
        beanFactory.getBeanProvider(RaftNode.class).ifAvailable(node -> node.addWarning(name, () -> message));
    }

    HistorySettings historySettings() {
        return retired.addTo(
                beanFactory.getBeanProvider(HistorySettings.class).getIfAvailable(() -> HistorySettings.NONE));
    }

    RollbackPolicy rollback() {
        return rollback;
    }

    AtomicScopes atomicScopes() {
        return Objects.requireNonNull(atomicScopes, "The replicated beans are not known yet");
    }

    Codecs codecs() {
        return codecs;
    }

    CborFormat stateFormat() {
        return state.format();
    }

    /** The state of all of them. */
    ApplicationState state() {
        return state;
    }

    StateGate gate() {
        return gate;
    }

    StateExits exits() {
        return exits;
    }

    boolean isReady() {
        return catalogue != null;
    }

    TaskHandlers tasks() {
        return tasks;
    }

    RetiredBeans retired() {
        return retired;
    }

    boolean isAnnouncedByPeer(String name) {
        return beanFactory.getBean(HoldBack.class).isAnnouncedByPeer(name);
    }

    AfterApply afterApply() {
        return afterApply;
    }

    Divergence divergence() {
        return divergence;
    }

    CommandWatch watch() {
        return watch;
    }

    ThrownHere thrownHere() {
        return thrownHere;
    }

    AppliedCommands appliedCommands() {
        return appliedCommands;
    }

    /** Of a command within another one, only the bean must be there: the outer command's build decides what was called. */
    private boolean canHold(Applied applied) {
        if (build().isRetired(applied.command()) || retired.contains(applied.bean())) {
            return true;
        }
        if (applied.isTask()) {
            return tasks.has(applied.command());
        }
        Target command = command(applied.command());
        boolean known = command != null && applied.version() <= command.method().version();
        return (applied.isWithin() || known) && filled().beans.containsKey(applied.bean());
    }

    /** What this build of the application can apply. */
    ApplicationBuild build() {
        return Objects.requireNonNull(build, "The replicated beans are not known yet");
    }

    Collection<ReplicatedBean> beans() {
        return filled().beans.values();
    }

    /** The command of that name; null if this application has none. */
    @Nullable Target command(String name) {
        return filled().commands.get(name);
    }

    /** What a call on this object means. */
    Call call(@Nullable Object target, Method called) {
        Catalogue known = catalogue;
        if (known == null) {
            throw new NodeStoppedException("The application is still starting and its member has not started yet, so"
                    + " " + ReplicatedBeanException.describe(called) + " cannot be called. Call it when the"
                    + " application is ready, for example from an ApplicationRunner.");
        }
        BeanCalls calls = target != null ? known.byTarget.get(BeanCheck.target(target)) : null;
        if (calls == null) {
            throw new IllegalStateException("An object of " + (target != null ? target.getClass() : null)
                    + " has replicated methods, but was not among the beans when the application started; declare it"
                    + " as a singleton bean with its class as the declared type.");
        }
        return calls.byMethod().computeIfAbsent(called, each -> resolve(calls.bean(), each));
    }

    private Call resolve(ReplicatedBean bean, Method called) {
        Method own = Declarations.own(called, bean.type());
        ReplicatedMethod command = bean.commands().get(own);
        Freshness query = bean.queries().get(own);
        return new Call(
                command,
                query,
                ResultForm.of(own, bean.type()),
                query != null ? exits.ofQuery(bean, own) : null,
                command == null && query == null ? exits.ofAccessor(bean, own) : null);
    }

    private Catalogue filled() {
        return Objects.requireNonNull(catalogue, "The replicated beans are not known yet");
    }

    /** A command's method and the object it acts on. */
    record Target(ReplicatedMethod method, ResultForm form, Object object) {

        /**
         * Runs the method, and takes its value out of a promise.
         *
         * @throws InvocationTargetException with the exception that the method threw or promised
         */
        @Nullable Object invoke(@Nullable Object[] arguments) throws InvocationTargetException {
            Object returned;
            try {
                returned = method.method().invoke(object, arguments);
            } catch (IllegalAccessException impossible) {
                throw new IllegalStateException("made accessible when the bean was checked", impossible);
            }
            try {
                return form.settle(returned);
            } catch (Throwable promised) {
                throw new InvocationTargetException(promised);
            }
        }
    }

    /** A command, a query with its isolation, or another method that reads the state with the copier of its result. */
    record Call(
            @Nullable ReplicatedMethod command,
            @Nullable Freshness query,
            ResultForm form,
            @Nullable MethodIsolation isolation,
            @Nullable Copier accessor) {}

    /** What calls on one bean mean; a method may be called as the class's own or as an interface's. */
    private record BeanCalls(ReplicatedBean bean, Map<Method, Call> byMethod) {}

    private static final class Catalogue {

        final Map<String, ReplicatedBean> beans = new TreeMap<>();
        final Map<String, Target> commands = new TreeMap<>();
        final Map<Object, BeanCalls> byTarget = new IdentityHashMap<>();

        void add(ReplicatedBean bean) {
            beans.put(bean.name(), bean);
            byTarget.put(bean.target(), new BeanCalls(bean, new ConcurrentHashMap<>()));
            bean.commands().values().forEach(method -> {
                ResultForm form = ResultForm.of(method.method(), bean.type());
                Target earlier = commands.putIfAbsent(method.command(), new Target(method, form, bean.target()));
                if (earlier != null) {
                    throw sameName(bean, method, earlier.method());
                }
            });
        }

        private static ReplicatedBeanException sameName(
                ReplicatedBean bean, ReplicatedMethod method, ReplicatedMethod earlier) {
            String signature = ReplicatedBeanException.describe(method.method());
            boolean sameClass = earlier.beanClass().equals(bean.type());
            return new ReplicatedBeanException(
                    bean.name(),
                    bean.type(),
                    method.method(),
                    sameClass
                            ? "The bean '" + earlier.beanName() + "' is of the same class, so the log could not tell"
                                    + " the commands of the two apart."
                            : "The command name '" + method.command() + "' is also the one of "
                                    + earlier.beanClass().getName() + "."
                                    + ReplicatedBeanException.describe(earlier.method()) + " (bean '"
                                    + earlier.beanName() + "').",
                    sameClass
                            ? "Make one of them of a class of its own that extends "
                                    + bean.type().getSimpleName() + " and overrides " + signature
                                    + " and every other command with @ReplicatedCommand and another name."
                            : "Give one of the two another name.");
        }
    }
}
