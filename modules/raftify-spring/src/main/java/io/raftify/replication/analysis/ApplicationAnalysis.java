package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.annotation.Deterministic;
import io.raftify.asm.Type;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Instructions;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The startup analysis of an application's code. It follows all commands and all queries
 * together, so that shared code is read once. Not thread-safe.
 *
 * <p>A <em>write</em> changes the replicated state, a journal or a task, or publishes an event. A command fails <em>on purpose</em> by a
 * {@code throw}, {@code orElseThrow}, an assertion or a failed future, unless it catches that exception itself.
 *
 * <p>A Kotlin default such as {@code created: Instant = Instant.now()} is no finding if the commands always pass that argument. If the
 * default calls a function of the application, that function is checked in any case.
 */
@NullMarked
public final class ApplicationAnalysis {

    /**
     * A call that a command makes on another bean, and so through its proxy if it has one.
     *
     * @param receiver the type that the call names
     * @param method the method that runs
     * @param external whether that method can do I/O, publish Spring events or run unknown code
     * @param externalInPreview5 what preview 5 took {@code external} to be
     * @param shared whether that method may have a concurrency limit, and can use an unreplicated object that may not be thread-safe
     * @param place null if only {@code @Deterministic} methods make the call
     */
    public record NestedCall(
            Class<?> receiver,
            Method method,
            boolean external,
            boolean externalInPreview5,
            boolean shared,
            Finding.@Nullable Place place) {}

    private static final Pattern NAMES_TASK =
            Pattern.compile("io/raftify/annotation/CommandContext (schedule|scheduleAt|cancel)\\(");

    private final ClassFiles files;
    private final Class<?> ownForm;
    private final List<Finding> findings = new ArrayList<>();

    private final Map<String, String> tasks = new TreeMap<>();

    private final Map<Deterministic.Kind, Set<Method>> commandsByKind = new EnumMap<>(Deterministic.Kind.class);
    private final Set<String> unread = new LinkedHashSet<>();
    private final Attempts attempts = new Attempts(unread::add);
    private final Map<Class<?>, List<String>> unfitDerivedFields = new HashMap<>();
    private final List<NestedCall> nestedCalls = new ArrayList<>();
    private Map<Class<?>, Set<String>> proxyFields = Map.of();

    private Map<Class<?>, Set<String>> doubtfulProxyFields = Map.of();
    private List<Setting> settingsOfCommands = List.of();
    private Map<Field, String> transientReads = Map.of();
    private Set<Method> unfitForJournals = Set.of();
    private Map<Method, Set<Class<?>>> addingToJournals = Map.of();
    private AtomicRules atomicRules = new AtomicRules(List.of(), Map.of(), InnerCommands.UNREAD);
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
        attempts.run(() -> check(application));
    }

    private void check(Application application) {
        atomicRules = AtomicRules.unread(application);
        ApplicationCode code = new ApplicationCode(application.replicatedTypes());
        StateFields state = new StateFields(application.replicatedBeans(), code, ownForm);
        Collaborators collaborators = new Collaborators(files, application, code, state, unread::add);

        Map<Signature, Method> entries = entries(application, Application.Bean::commands);
        Reach commands = collaborators.reachOf(Stream.concat(
                        entries.keySet().stream(), state.constructedClasses().flatMap(this::constructorsOf))
                .toList());
        boolean commandsAreRead = unread.isEmpty();
        Reach queries = collaborators.reachOf(Stream.concat(
                        entries(application, Application.Bean::queries).keySet().stream(),
                        state.implicitMethods().map(Signature::exactly))
                .toList());
        Settings settings = new Settings(commands);
        Rules rules = new Rules(commands, settings, attempts);
        findings.addAll(rules.checkCommands(queries));
        attempts.forEach(commands.calls().filter(call -> call.is(NAMES_TASK)), () -> call -> addTask(commands, call));
        rules.inCommands()
                .sites()
                .forEach((kind, sites) -> commandsByKind.put(kind, commandsThatRun(sites, commands, entries)));
        attempts.run(() -> addNestedCalls(commands, rules.inCommands(), rules.inputs()));
        attempts.run(() -> transientReads = new TransientReads(commands).find());
        atomicRules = AtomicRules.check(commands, commandsAreRead, atomicRules);
        findings.addAll(atomicRules.findings());
        attempts.run(() -> unfitForJournals = JournalRule.unfitCommands(commands));
        attempts.run(() -> addingToJournals = JournalRule.addingCommands(commands));

        findings.addAll(rules.checkWith(queries));
        attempts.forEach(
                state.users().entrySet().stream(),
                () -> user -> unfitDerivedFields
                        .computeIfAbsent(user.getValue(), none -> new ArrayList<>())
                        .addAll(rules.derived().unfitFieldsOf(user.getKey())));
        // These checks guess where to look, so what they cannot read is no gap.
        Collaborators beyond = new Collaborators(files, application, code, state, ignored -> {});
        attempts.run(() -> checkInitializers(beyond.reachOf(initializers(state, commands))));
        attempts.run(() -> checkProxyFields(new ProxyFieldRule(application, beyond), commands, queries, beyond));

        attempts.run(() -> settingsOfCommands = new SettingValues(commands, settings).read(rules.inCommands()));
        if (unread.isEmpty() && !rules.inputs().leavesTheCallGraph()) {
            attempts.run(() -> fieldsOfOtherCode = unusedFields(commands.objects(), application, code));
        }
        addFindings(() -> new ComparatorRule(commands).check(beyond));
        addFindings(() -> new RepeatRule(commands).check());
        addFindings(() -> new ViewRule(commands).check());
        addFindings(() -> new InitialValueRule(commands).check());
        addFindings(() -> new QueryResultRule(commands, queries).check());
        addFindings(() -> new ListenerRule(commands).check(beyond));
        addFindings(() -> new CallerRule(commands).check(ownForm));
        addFindings(() -> new ExceptionRule(commands).check());
    }

    private void addFindings(Supplier<List<Finding>> rule) {
        attempts.run(() -> findings.addAll(rule.get()));
    }

    /** What values run when they are loaded, or constructed outside commands. */
    private Set<Signature> initializers(StateFields state, Reach commands) {
        Set<Signature> entries = new LinkedHashSet<>();
        state.loadedClasses().forEach(type -> entries.add(new Signature(type, "<clinit>", "()V", false)));
        state.valueClasses().flatMap(this::constructorsOf).forEach(entries::add);
        commands.entries().forEach(entries::remove);
        return entries;
    }

    private void checkInitializers(Reach reach) {
        Findings found = Findings.ofInitializers(reach, findings);
        attempts.forEach(reach.sites(), () -> new InputRule(reach, new Settings(reach), found)::check);
    }

    /** Only a use in code that is known to run may fail the start. */
    private void checkProxyFields(ProxyFieldRule rule, Reach commands, Reach queries, Collaborators beyond) {
        doubtfulProxyFields = rule.usesIn(beyond.reachOf(rule.suspects()));
        proxyFields = rule.usesIn(
                commands, queries, beyond.reachOf(doubtfulProxyFields.isEmpty() ? List.of() : rule.calledBySpring()));
    }

    private void addTask(Reach commands, Call call) {
        commands.sources(call.passed().get(0)).forEach(source -> {
            if (source.instruction() instanceof LdcInsnNode constant && constant.cst instanceof String task) {
                tasks.putIfAbsent(task, call.place());
            }
        });
    }

    /** The commands that run one of the instructions. */
    private static Set<Method> commandsThatRun(List<Site> sites, Reach commands, Map<Signature, Method> entries) {
        return commands.leadingTo(sites).stream()
                .flatMap(node -> Stream.ofNullable(entries.get(node)))
                .collect(Collectors.toSet());
    }

    /** An object that implements a library's type is left out, because the library may call methods that the graph lacks. */
    private static Set<Field> unusedFields(HeldObjects objects, Application application, ApplicationCode code) {
        Set<Field> unused = new HashSet<>();
        Set<Field> used = new HashSet<>(objects.usedFields());
        for (Object held : objects.all()) {
            boolean isCallback = application.replicatedBeans().stream()
                            .noneMatch(bean -> bean.type().isInstance(held))
                    && Classes.withSupertypes(held.getClass())
                            .anyMatch(type -> !code.contains(type) && type != Object.class && type != Record.class);
            ReflectionUtils.doWithFields(held.getClass(), isCallback ? used::add : unused::add);
        }
        unused.removeAll(used);
        // A constructor may have passed the bean on to something that commands use.
        unused.removeIf(field -> objects.graph().callsApplicationThrough(field));
        return unused;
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
        String canonical = Stream.ofNullable(value.recordComponents)
                .flatMap(List::stream)
                .map(each -> each.descriptor)
                .collect(Collectors.joining("", "(", ")V"));
        boolean kotlin = KotlinCode.isKotlin(value);
        return Instructions.methods(value, "<init>")
                .filter(each -> kotlin ? KotlinCode.isPrimaryConstructor(value, each) : each.desc.equals(canonical))
                .map(each -> new Signature(type, each.name, each.desc, false));
    }

    private void addNestedCalls(Reach commands, Findings found, InputRule inputs) {
        Set<Node> external = commands.leadingTo(inputs.externalCalls());
        SingletonSupplier<Set<Node>> externalInPreview5 =
                SingletonSupplier.of(() -> commands.leadingTo(inputs.externalCallsOfPreview5()));
        Application application = commands.application();
        SingletonSupplier<SharedUses> sharing = SingletonSupplier.of(() -> new SharedUses(commands, external));
        for (Call call : commands.calls().toList()) {
            Signature named = commands.signature(call);
            if (named == null
                    || !call.isVirtual()
                    || call.code().isThis(call.receiver())
                    || application.beansOf(named.owner()).isEmpty()) {
                continue;
            }
            for (Body body : commands.bodies(call)) {
                Classes.declared(body.owner(), call.name() + call.descriptor()).forEach(method -> {
                    boolean shared = application.mayHaveLimit(named.owner())
                            && sharing.obtain().mayShare(call, body, method);
                    Finding.Place place = found.placeOf(call, Deterministic.Kind.ADVICE);
                    nestedCalls.add(new NestedCall(
                            named.owner(),
                            method,
                            external.contains(body),
                            externalInPreview5.obtain().contains(body),
                            shared,
                            place));
                });
            }
        }
    }

    public List<Finding> findings() {
        return findings;
    }

    /** Describes the uses of fields through a proxy in code that is known to run, by the replicated bean that has the field, or else the first one. */
    public Map<Class<?>, Set<String>> proxyFields() {
        return proxyFields;
    }

    /** As {@link #proxyFields()}, also in methods that may never run. */
    public Map<Class<?>, Set<String>> doubtfulProxyFields() {
        return doubtfulProxyFields;
    }

    /** The commands and timers that can change a journal, but do not declare {@code atomic = true}. */
    public Set<Method> unfitForJournals() {
        return unfitForJournals;
    }

    /** The commands and timers that can add to a journal, with the classes of those journals. Adoptions are left out. */
    public Map<Method, Set<Class<?>>> addingToJournals() {
        return addingToJournals;
    }

    /**
     * The commands and timers whose outcome format level 5 may change. One that states no {@code atomic} is listed if it can write and then
     * fail on purpose, call a command that keeps its changes, or schedule its own task, also through other timers. Any atomic one is listed
     * if it catches an exception of another command that then fails it. The value is a clause with the reason, such as {@code it can write
     * at Bank.java:12 and then fail on purpose at Bank.java:14}. The commands of raftify's own beans are never listed.
     */
    public Map<Method, String> keptChanges() {
        return atomicRules.keptChanges();
    }

    /** Decides at run time whether a command may catch the exception of another one. */
    public InnerCommands innerCommands() {
        return atomicRules.innerCommands();
    }

    /** The constant names that commands pass to {@code schedule} or {@code cancel}, each with one such place. */
    public Map<String, String> tasks() {
        return tasks;
    }

    /** The commands that run code with a finding of one of these kinds. */
    public Set<Method> commandsWith(Deterministic.Kind... kinds) {
        return Stream.of(kinds)
                .flatMap(kind -> commandsByKind.getOrDefault(kind, Set.of()).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The settings that commands read, in the order of their names. */
    public List<Setting> settings() {
        return settingsOfCommands;
    }

    /** The fields of beans that no command uses, such as the mailer of an effect. Null if commands can run code that was not followed. */
    public @Nullable Set<Field> fieldsOfOtherCode() {
        return fieldsOfOtherCode;
    }

    /** The transient fields whose values commands read without computing them, each with one such place. */
    public Map<Field, String> transientReads() {
        return transientReads;
    }

    public List<NestedCall> nestedCalls() {
        return nestedCalls;
    }

    /** Why some code was not followed. */
    public Set<String> unread() {
        return unread;
    }
}
