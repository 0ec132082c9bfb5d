package io.raftify.replication.bytecode;

import io.raftify.annotation.Derived;
import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.replication.bytecode.CallGraph.Body;
import io.raftify.replication.bytecode.CallGraph.Node;
import io.raftify.replication.bytecode.CallGraph.Signature;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The startup analysis of an application's code. It follows all commands and all queries
 * together, so that shared code is read once. Not thread-safe.
 */
@NullMarked
public final class ApplicationAnalysis {

    /**
     * A call that a command makes on another bean, and so through its proxy if it has one.
     *
     * @param receiver the type that the call names
     * @param method the method that runs
     * @param external whether that method can do I/O, publish Spring events or run unknown code
     * @param shared whether that method may have a concurrency limit, and can use an unreplicated object that may not be thread-safe
     * @param place null if only {@code @Deterministic} methods make the call
     */
    public record NestedCall(
            Class<?> receiver, Method method, boolean external, boolean shared, Finding.@Nullable Place place) {}

    private static final Pattern NAMES_TASK =
            Pattern.compile("io/raftify/annotation/CommandContext (schedule|scheduleAt|cancel)\\(");

    private final ClassFiles files;
    private final Class<?> ownForm;
    private final List<Finding> findings = new ArrayList<>();
    private final Map<Class<?>, Set<String>> proxyFields = new LinkedHashMap<>();
    private final Map<String, String> tasks = new TreeMap<>();
    private final Set<Method> doubtfulCommands = new HashSet<>();
    private final Set<Method> erraticCommands = new HashSet<>();
    private final Set<Method> randomCommands = new HashSet<>();
    private final Set<String> unread = new LinkedHashSet<>();
    private final Map<Class<?>, List<String>> unfitDerivedFields = new HashMap<>();
    private final List<NestedCall> nestedCalls = new ArrayList<>();
    private Map<String, String> settingValues = Map.of();
    private @Nullable Set<Field> fieldsOfOtherCode;

    /** @param ownForm the interface of beans that serialize themselves */
    public ApplicationAnalysis(ClassFiles files, Class<?> ownForm) {
        this.files = files.open();
        this.ownForm = ownForm;
    }

    /** Adds the findings of the bean's {@link Inspection}. */
    public Inspection inspect(Class<?> bean) {
        Inspection inspection = Inspection.of(files, bean, ownForm);
        findings.addAll(inspection.findings());
        return inspection;
    }

    /** Follows the commands and queries through the whole application. */
    public void follow(Application application) {
        try {
            ApplicationCode code = new ApplicationCode(application.replicatedBeans().stream()
                    .<Class<?>>map(Application.Bean::type)
                    .toList());
            StateFields state = new StateFields(application.replicatedBeans(), code, ownForm);
            Collaborators collaborators = new Collaborators(files, application, code, state, unread::add);
            Findings found = new Findings(state, findings);
            Map<Signature, Method> entries = entries(application, Application.Bean::commands);
            Reach commands = collaborators.reachOf(Stream.concat(
                            entries.keySet().stream(),
                            state.constructedClasses().flatMap(this::constructorsOf))
                    .toList());
            Settings settings = new Settings(commands, application, code);
            InputRule inputs = new InputRule(commands, application, code, state, settings, found);
            commands.sites().forEach(inputs::check);
            commands.sites().forEach(new WriteRule(commands, state, found)::checkInCommand);
            commands.sites().forEach(site -> addTask(commands, site));
            doubtfulCommands.addAll(commandsWith(commands, entries, found.sitesOf(Cause.values())));
            erraticCommands.addAll(commandsWith(
                    commands, entries, found.sitesOf(Cause.CLOCK, Cause.IDENTITY, Cause.DEFAULT_TEXT, Cause.ORDER)));
            randomCommands.addAll(
                    commandsWith(commands, entries, found.sitesOf(Cause.RANDOM, Cause.KOTLIN_RANDOM, Cause.UUID)));
            addNestedCalls(
                    commands,
                    application,
                    found,
                    commands.leadingTo(inputs.externalCalls()),
                    new SharedUses(commands, code, state));

            Reach queries = collaborators.reachOf(Stream.concat(
                            entries(application, Application.Bean::queries).keySet().stream(),
                            state.implicitMethods()
                                    .map(method -> new Signature(
                                            method.getDeclaringClass(),
                                            method.getName(),
                                            Type.getMethodDescriptor(method),
                                            false)))
                    .toList());
            WriteRule writes = new WriteRule(queries, state, found);
            queries.sites().forEach(site -> writes.checkInQuery(site, commands));
            Stream.of(commands, queries)
                    .forEach(reach -> reach.sites().forEach(new ConstantRule(reach, state, found)::check));
            checkDerivedFields(new DerivedRule(commands, state, found), state, commands, queries);
            // These two checks guess where to look, so what they cannot read is no gap.
            Collaborators beyond = new Collaborators(files, application, code, state, ignored -> {});
            checkInitializers(beyond.reachOf(initializers(state, commands)), application, code, state);
            ProxyFieldRule proxies = new ProxyFieldRule(files, application, code);
            Stream.of(commands, queries, beyond.reachOf(proxies.suspects()))
                    .forEach(reach -> checkProxyFields(proxies, reach, application));

            settingValues = new SettingValues(files, commands, application, code, state, settings).read();
            if (unread.isEmpty() && !inputs.leavesTheCallGraph()) {
                fieldsOfOtherCode = unusedFields(commands.objects(), application, code);
            }
        } catch (RuntimeException | LinkageError unreadable) {
            unread.add(Collaborators.describe(unreadable));
        }
    }

    /** What values run when they are loaded, or constructed outside commands. */
    private Set<Signature> initializers(StateFields state, Reach commands) {
        Set<Signature> entries = new LinkedHashSet<>();
        state.loadedClasses().forEach(type -> entries.add(new Signature(type, "<clinit>", "()V", false)));
        state.valueClasses().flatMap(this::constructorsOf).forEach(entries::add);
        commands.entries().forEach(entries::remove);
        return entries;
    }

    /** Only the well-known mistakes count there. */
    private void checkInitializers(Reach reach, Application application, ApplicationCode code, StateFields state) {
        List<Finding> found = new ArrayList<>();
        reach.sites()
                .forEach(new InputRule(
                        reach,
                        application,
                        code,
                        state,
                        new Settings(reach, application, code),
                        new Findings(state, found))::check);
        found.stream().filter(Finding::basic).forEach(findings::add);
    }

    private void checkProxyFields(ProxyFieldRule rule, Reach reach, Application application) {
        List<Class<?>> beans = application.replicatedBeans().stream()
                .<Class<?>>map(Application.Bean::type)
                .toList();
        reach.sites().forEach(site -> {
            Field field = rule.fieldAt(reach, site);
            if (field != null) {
                Class<?> bean = beans.stream()
                        .filter(field.getDeclaringClass()::isAssignableFrom)
                        .findFirst()
                        .orElse(beans.get(0));
                String use = site.opcode() == Opcodes.GETFIELD ? " reads " : " assigns ";
                proxyFields
                        .computeIfAbsent(bean, none -> new LinkedHashSet<>())
                        .add(site.place() + ", " + site.code().describe(false) + use + WriteRule.nameOf(field));
            }
        });
    }

    private void addTask(Reach commands, Site site) {
        if (site instanceof Call call && call.is(NAMES_TASK)) {
            commands.sources(call.passed().get(0)).forEach(source -> {
                if (source.instruction() instanceof LdcInsnNode constant && constant.cst instanceof String task) {
                    tasks.putIfAbsent(task, call.place());
                }
            });
        }
    }

    /** The commands that run one of the instructions. */
    private static List<Method> commandsWith(Reach commands, Map<Signature, Method> entries, List<Site> sites) {
        return commands.leadingTo(sites).stream()
                .flatMap(node -> Stream.ofNullable(entries.get(node)))
                .toList();
    }

    /** An object that implements a library's type is left out, because the library may call methods that the graph lacks. */
    private static Set<Field> unusedFields(HeldObjects objects, Application application, ApplicationCode code) {
        Set<Field> unused = new HashSet<>();
        Set<Field> used = new HashSet<>(objects.usedFields());
        for (Object held : objects.all()) {
            boolean isCallback = application.replicatedBeans().stream()
                            .noneMatch(bean -> bean.type().isInstance(held))
                    && BeanClasses.withSupertypes(held.getClass())
                            .anyMatch(type -> !code.contains(type) && type != Object.class && type != Record.class);
            ReflectionUtils.doWithFields(held.getClass(), isCallback ? used::add : unused::add);
        }
        unused.removeAll(used);
        // A constructor may have passed the bean on to something that commands use.
        unused.removeIf(field -> objects.graph().callsApplicationThrough(ResolvableType.forField(field)));
        return unused;
    }

    private void checkDerivedFields(DerivedRule rule, StateFields state, Reach commands, Reach queries) {
        Stream.of(commands, queries).forEach(reach -> reach.sites().forEach(site -> rule.check(reach, site)));
        state.users().forEach((value, bean) -> {
            for (Field field : value.getDeclaredFields()) {
                String problem = rule.problemWith(field);
                if (problem != null) {
                    unfitDerivedFields
                            .computeIfAbsent(bean, none -> new ArrayList<>())
                            .add(WriteRule.nameOf(field) + " " + problem);
                }
            }
        });
    }

    /** Describes the fields of a bean and of its values that are marked {@link Derived}, but cannot be. */
    public List<String> unfitDerivedFields(Class<?> bean) {
        List<String> unfit = new ArrayList<>(unfitDerivedFields.getOrDefault(bean, List.of()));
        ReflectionUtils.doWithFields(
                bean,
                field -> unfit.add(
                        WriteRule.nameOf(field) + " belongs to the bean, which outlives a rollback or a restore"),
                field -> field.isAnnotationPresent(Derived.class));
        return unfit;
    }

    private static Map<Signature, Method> entries(
            Application application, Function<Application.Bean, Set<Method>> methods) {
        Map<Signature, Method> entries = new LinkedHashMap<>();
        for (Application.Bean bean : application.replicatedBeans()) {
            methods.apply(bean).stream()
                    .sorted(Comparator.comparing(Method::getName))
                    .forEach(method -> entries.put(CallGraph.signatureOf(bean.type(), method), method));
        }
        return entries;
    }

    /** The constructor that deserialization runs: the canonical one of a record, Kotlin's primary one, or that without arguments. */
    private Stream<Signature> constructorsOf(Class<?> type) {
        ClassNode value = files.find(Type.getInternalName(type), type);
        if (value == null) {
            return Stream.empty();
        }
        String descriptor = Stream.ofNullable(value.recordComponents)
                .flatMap(List::stream)
                .map(each -> each.descriptor)
                .collect(Collectors.joining("", "(", ")V"));
        return value.methods.stream()
                .filter(method -> method.name.equals("<init>")
                        && (KotlinCode.isKotlin(value)
                                ? KotlinCode.isPrimaryConstructor(value, method)
                                : method.desc.equals(descriptor)))
                .map(method -> new Signature(type, method.name, method.desc, false));
    }

    private void addNestedCalls(
            Reach commands, Application application, Findings found, Set<Node> external, SharedUses uses) {
        SingletonSupplier<Set<Node>> sharing = SingletonSupplier.of(uses::users);
        for (Call call : commands.sites()
                .filter(Call.class::isInstance)
                .map(Call.class::cast)
                .toList()) {
            Signature named = commands.signature(call);
            if (named == null
                    || !call.isVirtual()
                    || call.code().isThis(call.receiver())
                    || application.beansOf(named.owner()).isEmpty()) {
                continue;
            }
            for (Body body : commands.bodies(call)) {
                for (Method method : body.owner().getDeclaredMethods()) {
                    if (method.getName().equals(call.name())
                            && Type.getMethodDescriptor(method).equals(call.descriptor())) {
                        boolean shared = application.mayHaveLimit(named.owner())
                                && (sharing.obtain().contains(body)
                                        || !Stream.of(method.getParameterTypes())
                                                .allMatch(SharedUses::isThreadSafe));
                        nestedCalls.add(new NestedCall(
                                named.owner(),
                                method,
                                external.contains(body),
                                shared,
                                found.placeOf(commands, call, Deterministic.Kind.ADVICE)));
                    }
                }
            }
        }
    }

    public List<Finding> findings() {
        return findings;
    }

    /** Describes the uses of fields through a proxy, by the replicated bean that has the field, or else the first one. */
    public Map<Class<?>, Set<String>> proxyFields() {
        return proxyFields;
    }

    /** The constant names that commands pass to {@code schedule} or {@code cancel}, each with one such place. */
    public Map<String, String> tasks() {
        return tasks;
    }

    /** The commands that run code with a finding. */
    public Set<Method> doubtfulCommands() {
        return Set.copyOf(doubtfulCommands);
    }

    /** Those of them that draw random values. */
    public Set<Method> randomCommands() {
        return Set.copyOf(randomCommands);
    }

    /** Those of them that use a clock, an identity or the order of a hash table, which is often harmless. */
    public Set<Method> erraticCommands() {
        return Set.copyOf(erraticCommands);
    }

    /** This member's values of the settings that commands read, by name. They may be secrets. */
    public Map<String, String> settingValues() {
        return settingValues;
    }

    /** The fields of beans that no command uses, such as the mailer of an effect. Null if commands can run code that was not followed. */
    public @Nullable Set<Field> fieldsOfOtherCode() {
        return fieldsOfOtherCode;
    }

    public List<NestedCall> nestedCalls() {
        return nestedCalls;
    }

    /** Why some code was not followed. */
    public Set<String> unread() {
        return unread;
    }
}
