package io.raftify.replication.timers;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.leadership.LeaderOnly;
import io.raftify.replication.CommandCodec;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.coroutines.SuspendFunctions;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.Signatures;
import io.raftify.replication.state.BeanState;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import io.raftify.replication.wire.Schedule;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringValueResolver;

/** Finds and checks the {@link ReplicatedTimer} and {@link LeaderEffect} methods. Filled at startup, and read-only afterwards. */
public final class TaskHandlers {

    private static final int MAX_NAME_LENGTH = 256;

    /** Only entries up to format level 2 have it. It removes the row of an effect that has run, or of a retired task. */
    static final ReplicatedMethod COMPLETE = tableCommand("complete", String.class, String.class, long.class);

    /** Changes rows and series. */
    static final ReplicatedMethod UPDATE = tableCommand("update", String.class, CommandContext.class);

    private final Map<String, ReplicatedMethod> timers = new HashMap<>();
    private final Map<String, Effect> effects = new HashMap<>();
    private final Map<String, Schedule> schedules = new TreeMap<>();
    private final Map<String, Long> maxPending = new HashMap<>();
    private final List<OwnEffect> ownEffects = new ArrayList<>();
    private final TimerTable table;
    private final TaskLimits limits;

    public TaskHandlers(TimerTable table) {
        this.table = table;
        this.limits = new TaskLimits(table, task -> maxPending.getOrDefault(task, Long.MAX_VALUE), ownEffects);
    }

    private static ReplicatedMethod tableCommand(String name, Class<?>... parameters) {
        Method method = Objects.requireNonNull(ReflectionUtils.findMethod(TimerTable.class, name, parameters));
        return Signatures.of(Applied.TIMER_COMMANDS + name, 1, null, false, TimerTable.BEAN, TimerTable.class, method);
    }

    /** Whether the command is a timer, or one of the table's own. */
    public boolean isTaskCommand(ReplicatedMethod command) {
        return command.beanClass() == TimerTable.class || isTimer(command);
    }

    public boolean isTimer(ReplicatedMethod command) {
        return timers.containsKey(command.command());
    }

    /** How members announce that they have a handler. */
    public static String announcedName(String task) {
        return "task '" + task + "'";
    }

    public void addEffects(CheckedBean bean, ConfigurableListableBeanFactory beanFactory) {
        Map<Method, LeaderEffect> found = new LinkedHashMap<>();
        for (Class<?> level : Declarations.levels(bean.type())) {
            for (Method method : Declarations.methods(level)) {
                if (method.isAnnotationPresent(LeaderEffect.class)) {
                    found.putIfAbsent(Declarations.own(method, bean.type()), method.getAnnotation(LeaderEffect.class));
                }
            }
        }
        found.forEach((method, declared) -> {
            checkName(bean, method, declared.value());
            TaskAttributes attributes = new TaskAttributes(bean, method, declared, beanFactory::resolveEmbeddedValue);
            checkEffect(bean, method, attributes.isRecurring());
            addAttributes(declared.value(), attributes);
            Effect other = effects.put(declared.value(), resolve(bean, method, declared, attributes, beanFactory));
            if (other != null) {
                throw nameTaken(bean, method, declared.value(), other.owner().name());
            }
        });
    }

    /** Adds an effect of raftify itself. Errors name the owner. */
    public void addOwn(CheckedBean owner, OwnEffect own) {
        Method run = ClassUtils.getMethod(OwnEffect.class, "run", String.class);
        checkName(owner, run, own.task());
        Effect effect = new Effect(own.task(), owner, own, run, own.timeout(), 1, true, Effect.UNLIMITED);
        Effect other = effects.put(own.task(), effect);
        if (other != null) {
            throw nameTaken(owner, run, own.task(), other.owner().name());
        }
        maxPending.put(own.task(), own.maxPending());
        ownEffects.add(own);
    }

    /** Throws if the command is reserved for an effect that the current thread does not run. */
    public void checkCaller(ReplicatedMethod command) {
        for (OwnEffect own : ownEffects) {
            if (own.reservedCommand().equals(command.command()) && !own.task().equals(EffectThread.currentTask())) {
                throw new IllegalStateException("Not proposed: only raftify's effect '" + own.task() + "' may call the "
                        + command + ". Remove this call.");
            }
        }
    }

    /** Throws if an operator must not cancel the rows of the task. */
    public void checkCancel(String task) {
        for (OwnEffect own : ownEffects) {
            if (own.task().equals(task)) {
                throw new IllegalArgumentException(
                        "The effect '" + task + "' was not cancelled, because " + own.reasonAgainstCancelling() + ".");
            }
        }
    }

    /** Gives the stand-in each of the tasks that is neither an effect, nor a timer or another command of the beans. */
    public void addMissing(Collection<String> scheduled, Collection<ReplicatedBean> beans, StandInHandler standIn) {
        SortedSet<String> missing = new TreeSet<>(scheduled);
        beans.forEach(bean -> bean.commands().values().forEach(command -> missing.remove(command.command())));
        missing.forEach(task -> effects.computeIfAbsent(task, standIn::effectFor));
    }

    private void addAttributes(String task, TaskAttributes attributes) {
        maxPending.put(task, attributes.maxPending());
        Schedule schedule = attributes.schedule();
        if (schedule != null) {
            schedules.put(task, schedule);
        }
    }

    private static void checkName(CheckedBean bean, Method method, String task) {
        if (task.isBlank() || task.length() > MAX_NAME_LENGTH) {
            throw bean.refused(
                    method,
                    "The name of the task is blank or too long.",
                    "Use 1 to " + MAX_NAME_LENGTH + " characters.");
        }
    }

    private static void checkEffect(CheckedBean bean, Method method, boolean recurring) {
        List<Class<?>> parameters =
                List.of(method.getParameterTypes()).subList(0, SuspendFunctions.parameterCount(method));
        boolean withKey =
                parameters.equals(List.of(String.class)) || parameters.equals(List.of(String.class, Attempt.class));
        boolean withoutKey = parameters.isEmpty() || parameters.equals(List.of(Attempt.class));
        if (SuspendFunctions.resultType(method) != void.class || !(withKey || (recurring && withoutKey))) {
            throw bean.refused(
                    method,
                    "The @LeaderEffect method has an unsupported signature.",
                    "Declare it as " + signature(method, "Attempt", "attempt") + ", and return when the work is done.");
        }
        bean.requireCoroutineSupport(method);
        if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0) {
            throw bean.refused(
                    method,
                    "The @LeaderEffect method is private, static or final, so it cannot be called through a proxy.",
                    KotlinDetector.isKotlinType(bean.type())
                            ? "Make it a public function of the class, and declare it 'open' or use the kotlin-spring compiler plugin."
                            : "Remove the modifier.");
        }
        for (Class<? extends Annotation> other :
                List.of(Async.class, LeaderOnly.class, ReplicatedCommand.class, ReplicatedQuery.class)) {
            if (AnnotatedElementUtils.hasAnnotation(method, other)
                    || AnnotatedElementUtils.hasAnnotation(bean.type(), other)) {
                throw bean.refused(
                        method,
                        "@LeaderEffect cannot be combined with @" + other.getSimpleName()
                                + ": an effect already runs on the leader, on its own thread, and counts as done when it returns.",
                        "Remove one of the two annotations.");
            }
        }
    }

    /** The signature of a handler, in the language of the method. */
    private static String signature(Method method, String type, String parameter) {
        return KotlinDetector.isKotlinType(method.getDeclaringClass())
                ? "fun " + method.getName() + "(key: String, " + parameter + ": " + type + "): Unit"
                : "void " + method.getName() + "(String key, " + type + " " + parameter + ")";
    }

    private static Effect resolve(
            CheckedBean bean,
            Method method,
            LeaderEffect declared,
            TaskAttributes attributes,
            ConfigurableListableBeanFactory beanFactory) {
        if (!beanFactory.isSingleton(bean.name())
                || beanFactory.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(bean.name()))) {
            throw bean.refused(
                    method, "The bean has a @LeaderEffect, but is not a singleton.", "Remove the scope from the bean.");
        }
        Object proxy = beanFactory.getBean(bean.name());
        Method invocable;
        try {
            invocable = AopUtils.selectInvocableMethod(method, proxy.getClass());
        } catch (IllegalStateException hidden) {
            throw bean.refused(
                    method,
                    "The bean's proxy does not expose the @LeaderEffect method.",
                    "Declare the method in an interface of the bean.");
        }
        return new Effect(
                declared.value(),
                bean,
                proxy,
                invocable,
                attributes.timeout(),
                attributes.concurrency(),
                declared.ordered(),
                attributes.maxAttempts());
    }

    private static ReplicatedBeanException nameTaken(CheckedBean bean, Method method, String task, String otherBean) {
        return bean.refused(
                method,
                "The name '" + task + "' is also used by a command, timer or effect of bean '" + otherBean + "'.",
                "Rename one of the two. If one is already deployed, keep its name, because stored data refers to it.");
    }

    /** Finds the timers. Returns the table as a replicated bean, or nothing if there is no handler: such an application stores no table. */
    public Optional<ReplicatedBean> finish(
            Collection<ReplicatedBean> beans, CommandCodec codec, StringValueResolver placeholders) {
        beans.forEach(bean -> bean.commands().values().forEach(command -> addIfTimer(command, placeholders)));
        if (names().isEmpty()) {
            return Optional.empty();
        }
        checkCodec(codec);
        return Optional.of(new ReplicatedBean(
                TimerTable.BEAN,
                TimerTable.class,
                table,
                Map.of(COMPLETE.method(), COMPLETE, UPDATE.method(), UPDATE),
                Set.of(),
                Map.of(),
                new BeanState(TimerTable.BEAN, TimerTable.class, List.of(), table)));
    }

    /** Effects would otherwise run, but never complete. */
    private static void checkCodec(CommandCodec codec) {
        for (Class<?> type : List.of(String.class, long.class, void.class)) {
            Optional<String> problem = codec.problemWith(type);
            if (problem.isPresent()) {
                throw new CheckedBean(TimerTable.BEAN, TimerTable.class)
                        .refused(
                                null,
                                "The codec '" + codec.id() + "' cannot encode " + type.getSimpleName()
                                        + ", which timers and effects need: " + problem.get() + ".",
                                "Support String, long and void in the codec.");
            }
        }
    }

    private void addIfTimer(ReplicatedMethod command, StringValueResolver placeholders) {
        CheckedBean bean = new CheckedBean(command.beanName(), command.beanClass());
        Method method = command.method();
        Effect effect = effects.get(command.command());
        if (effect != null) {
            throw nameTaken(bean, method, command.command(), effect.owner().name());
        }
        ReplicatedTimer declared = AnnotatedElementUtils.findMergedAnnotation(method, ReplicatedTimer.class);
        if (declared == null) {
            return;
        }
        checkName(bean, method, command.command());
        TaskAttributes attributes = new TaskAttributes(bean, method, declared, placeholders);
        boolean withoutKey = attributes.isRecurring() && command.argumentTypes().isEmpty();
        if (SuspendFunctions.resultType(method) != void.class
                || !(withoutKey || command.argumentTypes().equals(List.of(String.class)))
                || command.keyArgument() >= 0) {
            throw bean.refused(
                    method,
                    "The @ReplicatedTimer method has an unsupported signature.",
                    "Declare it as " + signature(method, "CommandContext", "context") + ", without @IdempotencyKey.");
        }
        if (ReplicatedBean.isLibrary(bean.type())) {
            throw bean.refused(method, "A @LibraryBean cannot have a timer.", "Remove one of the two annotations.");
        }
        addAttributes(command.command(), attributes);
        timers.put(command.command(), command);
    }

    public TimerTable table() {
        return table;
    }

    public @Nullable ReplicatedMethod timer(String task) {
        return timers.get(task);
    }

    @Nullable Effect effect(String task) {
        return effects.get(task);
    }

    Collection<Effect> effects() {
        return effects.values();
    }

    /** The schedules that this version declares, by task. */
    Map<String, Schedule> schedules() {
        return schedules;
    }

    public TaskLimits limits() {
        return limits;
    }

    public boolean has(String task) {
        return timers.containsKey(task) || effects.containsKey(task);
    }

    public SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>(timers.keySet());
        names.addAll(effects.keySet());
        return names;
    }
}
