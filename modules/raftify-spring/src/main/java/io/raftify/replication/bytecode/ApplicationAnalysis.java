package io.raftify.replication.bytecode;

import io.raftify.annotation.Derived;
import io.raftify.asm.Type;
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
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * The startup analysis of an application's code. It inspects each replicated bean by itself, and then follows all commands and all
 * queries together, so that shared code is read once. Not thread-safe.
 */
@NullMarked
public final class ApplicationAnalysis {

    /**
     * A call that a command makes on another bean, and so through its proxy if it has one.
     *
     * @param receiver the type that the call names
     * @param method the method that runs
     * @param external whether that method can do I/O, publish Spring events or run unknown code
     * @param shared whether that method can use an unreplicated object that may not be thread-safe
     * @param place null if only {@code @Deterministic} methods make the call
     */
    public record NestedCall(
            Class<?> receiver, Method method, boolean external, boolean shared, Finding.@Nullable Place place) {}

    private final ClassFiles files;
    private final Class<?> ownForm;
    private final Findings findings = new Findings();
    private final Set<String> inspectedValues = new HashSet<>();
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

    /** Inspects the bean's own packages, and those of its values that no earlier bean has. */
    public Inspection inspect(Class<?> bean) {
        Inspection inspection = Inspection.of(files, bean, ownForm, inspectedValues::add);
        findings.addBasic(bean, inspection.findingsByKey());
        doubtfulCommands.addAll(inspection.doubtfulCommands());
        return inspection;
    }

    /** Follows the commands and queries through the whole application. */
    public void follow(Application application) {
        try {
            ApplicationCode code = new ApplicationCode(application.replicatedBeans().stream()
                    .<Class<?>>map(Application.Bean::type)
                    .toList());
            StateFields state = new StateFields(application.replicatedBeans(), code, ownForm);
            findings.attribute(state.users());
            Collaborators collaborators = new Collaborators(files, application, code, state, unread::add);
            Map<Signature, Method> entries = entries(application, Application.Bean::commands);
            Reach commands = collaborators.reachOf(Stream.concat(entries.keySet().stream(), constructors(state))
                    .toList());
            Settings settings = new Settings(commands, application, code);
            InputRule inputs = new InputRule(commands, application, code, state, settings, findings);
            commands.sites().forEach(inputs::check);
            commands.sites().forEach(new WriteRule(commands, state, findings)::checkInCommand);
            doubtfulCommands.addAll(commandsWith(commands, entries, Cause.values()));
            erraticCommands.addAll(commandsWith(commands, entries, Cause.CLOCK, Cause.IDENTITY, Cause.ORDER));
            randomCommands.addAll(commandsWith(commands, entries, Cause.RANDOM, Cause.KOTLIN_RANDOM, Cause.UUID));
            Set<Node> external = commands.leadingTo(inputs.externalCalls());
            Set<Node> sharing = commands.leadingTo(inputs.sharedUses());
            commands.sites()
                    .filter(Call.class::isInstance)
                    .forEach(call -> addNestedCalls(commands, (Call) call, application, external, sharing));

            Reach queries = collaborators.reachOf(Stream.concat(
                            entries(application, Application.Bean::queries).keySet().stream(),
                            state.implicitMethods()
                                    .map(method -> new Signature(
                                            method.getDeclaringClass(),
                                            method.getName(),
                                            Type.getMethodDescriptor(method),
                                            false)))
                    .toList());
            WriteRule writes = new WriteRule(queries, state, findings);
            queries.sites().forEach(site -> writes.checkInQuery(site, commands));
            Stream.of(commands, queries)
                    .forEach(reach -> reach.sites().forEach(new ConstantRule(reach, state, findings)::check));
            checkDerivedFields(state, commands, queries);
            settingValues = new SettingValues(files, commands, application, code, state, settings).read();
            if (unread.isEmpty() && !inputs.leavesTheCallGraph()) {
                fieldsOfOtherCode = unusedFields(commands.objects(), application, code);
            }
        } catch (RuntimeException | LinkageError unreadable) {
            unread.add(Collaborators.describe(unreadable));
        }
    }

    /** The commands that run code with a finding of these causes. */
    private List<Method> commandsWith(Reach commands, Map<Signature, Method> entries, Cause... causes) {
        return commands.leadingTo(findings.sitesOf(causes)).stream()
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

    private void checkDerivedFields(StateFields state, Reach commands, Reach queries) {
        DerivedRule rule = new DerivedRule(commands, state, findings);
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

    private Stream<Signature> constructors(StateFields state) {
        return state.constructedClasses()
                .flatMap(type -> Stream.ofNullable(files.find(Type.getInternalName(type), type))
                        .flatMap(Program::deserializing)
                        .filter(method -> method.name.equals("<init>"))
                        .map(method -> new Signature(type, method.name, method.desc, false)));
    }

    private void addNestedCalls(
            Reach commands, Call call, Application application, Set<Node> external, Set<Node> sharing) {
        Signature named = commands.signature(call);
        if (named == null
                || !call.isVirtual()
                || call.code().isThis(call.receiver())
                || application.beansOf(named.owner()).isEmpty()) {
            return;
        }
        Signature entry = commands.entryTo(call);
        for (Body body : commands.bodies(call)) {
            for (Method method : body.owner().getDeclaredMethods()) {
                if (method.getName().equals(call.name())
                        && Type.getMethodDescriptor(method).equals(call.descriptor())) {
                    nestedCalls.add(new NestedCall(
                            named.owner(),
                            method,
                            external.contains(body),
                            sharing.contains(body)
                                    || !Stream.of(method.getParameterTypes()).allMatch(InputRule::isThreadSafe),
                            entry == null ? null : findings.placeOf(entry, call)));
                }
            }
        }
    }

    public List<Finding> findings() {
        return findings.all();
    }

    /** The findings about changes that a restart loses. */
    public List<Finding> unreplicatedWrites() {
        return findings.unreplicatedWrites();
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
