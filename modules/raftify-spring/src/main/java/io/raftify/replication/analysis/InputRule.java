package io.raftify.replication.analysis;

import io.raftify.asm.Handle;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Instructions;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.text.DateFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Value;

/** A command may depend only on the state, its arguments and its context. */
@NullMarked
final class InputRule {

    private static final Set<Cause> VARYING_VALUES = Set.of(Cause.CLOCK, Cause.RANDOM, Cause.UUID);
    private static final Set<Cause> INITIAL_VALUES =
            Set.of(Cause.CLOCK, Cause.RANDOM, Cause.KOTLIN_RANDOM, Cause.UUID, Cause.DEFAULT_ZONE, Cause.LOCALE);
    private static final Set<Cause> SETTINGS = Set.of(Cause.PROPERTY, Cause.COPIED_SETTING);
    private static final Set<Cause> EXTERNAL = Set.of(Cause.IO, Cause.EVENT, Cause.GENERATED);
    private static final Pattern IO_IN_PREVIEW_5 = Pattern.compile(
            "org/springframework/(core/io/\\S*Resource(Loader|PatternResolver)|context/ApplicationEventPublisher) ");
    private static final String KOTLIN_RANDOM = "kotlin/random/Random";

    /** Calls on a clock or generator. One that the command has created is as good as its inputs; one in a field restarts with the process. */
    private static final Pattern OF_SOURCE =
            Pattern.compile("java/time/(\\S+ now\\(Ljava/time/Clock;|\\S+ (instant|millis))"
                    + "|java/(util|security)/\\S*Random\\S* (next|ints|longs|doubles)");

    private static final Pattern READS_TIME =
            Pattern.compile("java/time/\\S+ now\\(Ljava/time/Clock;|\\S+ (instant|millis)\\(");
    private static final Pattern FORMATS = Pattern.compile("java/lang/String format");
    private static final Pattern USES_DATE_FORMAT = Pattern.compile("java/text/(Simple)?DateFormat (format|parse)");
    private static final Pattern WITHOUT_LOCALE = Pattern.compile("%(\\d+\\$)?-?\\d*[sbcx%]");
    private static final Pattern TAKES_A_MESSAGE = Pattern.compile("\\S+(Exception|Error) <init>|\\S+/(Log|Logger) ");

    private final Reach reach;
    private final Findings findings;
    private final Settings settings;
    private final SettingValues settingValues;
    private final OwnCode own;
    private final ExceptionHashes exceptionHashes;
    private final Map<Signature, Optional<Cause>> causes = new HashMap<>();
    private final List<Site> external = new ArrayList<>();

    InputRule(Reach reach, Settings settings, Findings findings) {
        this.reach = reach;
        this.findings = findings;
        this.settings = settings;
        this.settingValues = new SettingValues(reach, settings);
        this.own = findings.own();
        this.exceptionHashes = new ExceptionHashes(reach);
    }

    /** The checked calls that do I/O or run unknown code, also those in {@code @Deterministic} methods. */
    List<Site> externalCalls() {
        return external;
    }

    /**
     * The calls that preview 5 took for external ones. It judged a call by all supertypes of its receiver, and so included methods such
     * as {@code ApplicationContext.getBean}.
     */
    List<Site> externalCallsOfPreview5() {
        Map<Signature, Optional<Cause>> known = new HashMap<>();
        List<Site> found = new ArrayList<>(external);
        for (Call call : reach.calls().toList()) {
            Signature signature = reach.signature(call);
            if (signature != null && !call.name().equals("<init>")) {
                known.computeIfAbsent(signature, this::causeInPreview5)
                        .filter(cause -> EXTERNAL.contains(cause) && !isHarmless(cause, call))
                        .ifPresent(cause -> found.add(call));
            }
        }
        return found;
    }

    private Optional<Cause> causeInPreview5(Signature call) {
        return keysOf(call, Classes.withSupertypes(call.owner()))
                .flatMap(key -> IO_IN_PREVIEW_5.matcher(key).lookingAt() ? Stream.of(Cause.IO) : Cause.of(key))
                .findFirst();
    }

    /** Whether the checked calls can lead to code that the analysis does not follow, such as the listeners of a Spring event. */
    boolean leavesTheCallGraph() {
        return causes.containsValue(Optional.of(Cause.EVENT)) || causes.containsValue(Optional.of(Cause.REFLECTION));
    }

    void check(Site site) {
        Field field = reach.field(site);
        if (site instanceof Call call) {
            checkCall(call);
            checkValidation(call);
            checkThreadLocal(call);
            checkKotlinGenerator(call);
            if (call.is(USES_DATE_FORMAT) && !isOnlyAMessage(call) && hasDefaultZone(call)) {
                findings.add(Cause.DEFAULT_ZONE, call, call.describe());
            }
            if (isInAccessOrder(call)) {
                findings.add(Cause.ACCESS_ORDER, call, call.describe());
            }
            settings.copierOf(call)
                    .ifPresent(copier -> report(Cause.COPIED_SETTING, call, "a variable of a lambda", false));
            HashOrder.seenBy(call, reach).forEach(seen -> checkOrder(call, seen));
        } else if (field != null && !reach.state().contains(field) && !site.isAssignment()) {
            checkRead(site, field);
            checkInitialMap(site, field);
        }
    }

    private void checkCall(Call call) {
        Signature signature = reach.signature(call);
        Cause cause = signature == null
                ? null
                : causes.computeIfAbsent(signature, this::causeOf).orElse(null);
        if (signature == null || cause == null || isHarmless(cause, call)) {
            return;
        }
        boolean common = keysOf(signature).anyMatch(cause::has)
                && (!call.is(OF_SOURCE) || fieldsBehind(call.arguments().get(0)).anyMatch(reach.state()::isOfABean))
                && own.contains(call);
        if (!printsToConsole(call)) {
            report(cause, call, call.describe(), common);
        }
        if (EXTERNAL.contains(cause)) {
            external.add(call);
        }
    }

    private void report(Cause cause, Site site, String detail, boolean common) {
        if (SETTINGS.contains(cause) && settingValues.isDeployable(site)) {
            // The value is a part of the build.
            return;
        }
        if (INITIAL_VALUES.contains(cause) && site instanceof Call call) {
            if (reach.entryTo(call, cause.kind()) == null
                    || OverwrittenValues.isOverwritten(reach, call, cause.kind())) {
                findings.addIfCreatedByCommand(cause, call, detail);
            } else {
                findings.add(cause, call, detail, common);
            }
        } else {
            findings.add(cause, site, detail, common);
        }
    }

    /** Like a log line, that changes nothing that members compare. */
    private boolean printsToConsole(Call call) {
        return !call.receiver().insns.isEmpty()
                && call.receiver().insns.stream()
                        .allMatch(source -> source instanceof FieldInsnNode stream
                                && stream.owner.equals("java/lang/System")
                                && !stream.name.equals("in"));
    }

    /** Reports {@code Random.Default} and a generator in a property, but not one that the command has seeded. */
    private void checkKotlinGenerator(Call call) {
        if (!call.key().contains(KOTLIN_RANDOM)
                || call.owner().equals("kotlin/jvm/internal/Intrinsics")
                || !reach.bodies(call).isEmpty()) {
            return;
        }

        boolean outlivesTheCommand = Stream.concat(
                        Stream.of(call.receiver()).filter(unused -> call.owner().startsWith(KOTLIN_RANDOM)),
                        call.passedAs(KOTLIN_RANDOM::equals))
                .flatMap(generator ->
                        new Trace(reach, generator).origins(lazy -> lazy.owner().equals("kotlin/Lazy")).stream())
                .anyMatch(origin -> origin.opcode() == Opcodes.GETSTATIC
                        || Stream.ofNullable(reach.field(origin)).anyMatch(reach::isLongLived));
        if (outlivesTheCommand && !LoggedValues.isOnlyLogged(reach, call)) {
            report(Cause.KOTLIN_RANDOM, call, call.describe(), own.contains(call));
        }
    }

    /** The constructor of an entity may have run before any command. */
    private void checkInitialMap(Site read, Field field) {
        if (Map.class.isAssignableFrom(field.getType())
                && settings.initialValues(field)
                        .flatMap(reach::sources)
                        .flatMap(Site::callsOnResult)
                        .anyMatch(this::isInAccessOrder)) {
            findings.add(Cause.ACCESS_ORDER, read, WriteRule.nameOf(field));
        }
    }

    /** The caller's value, such as its user or tenant, does not reach the thread that applies the command. */
    private void checkThreadLocal(Call call) {
        threadLocalsOf(call, "get")
                .filter(field -> !LoggedValues.isOnlyLogged(reach, call))
                .filter(field -> reach.assignedValues(field)
                        .anyMatch(value -> value.instruction() instanceof TypeInsnNode created
                                && created.desc.endsWith("ThreadLocal")))
                .filter(field -> reach.calls()
                        .flatMap(other -> threadLocalsOf(other, "set"))
                        .noneMatch(field::equals))
                .forEach(
                        field -> findings.add(Cause.THREAD_VALUE, call, "the thread local " + WriteRule.nameOf(field)));
    }

    private Stream<Field> threadLocalsOf(Call call, String method) {
        return call.owner().endsWith("ThreadLocal") && call.name().equals(method)
                ? fieldsBehind(call.receiver())
                : Stream.empty();
    }

    /** Whether the code that a date format passes through creates one, and never sets a zone. */
    private boolean hasDefaultZone(Call use) {
        List<Site> origins = new Trace(reach, use.receiver()).origins(call -> !call.isStatic());
        Stream<String> inClasses =
                origins.stream().map(site -> site.code().owner()).distinct().flatMap(InputRule::dateFormatCalls);
        List<String> called = Stream.concat(
                        inClasses, reach.fields(origins.stream()).flatMap(this::callsBeforeInjection))
                .toList();
        return createsFormat(called) && !called.contains("setTimeZone") && !called.contains("setCalendar");
    }

    /** A configuration may have several formats, so its other methods count only if the {@code @Bean} method creates none itself. */
    private Stream<String> callsBeforeInjection(Field field) {
        return reach.objects().valuesOf(field).stream()
                .filter(DateFormat.class::isInstance)
                .flatMap(format ->
                        settings.suppliersOf(field, reach.application().factoryMethodOf(format)))
                .flatMap(factory -> {
                    List<String> own = Stream.concat(Stream.of(factory), reach.helpersOf(factory))
                            .filter(method -> !method.name().equals("<clinit>"))
                            .flatMap(Code::calls)
                            .filter(call -> call.owner().endsWith("DateFormat"))
                            .map(Call::name)
                            .toList();
                    return createsFormat(own) ? own.stream() : dateFormatCalls(factory.owner());
                });
    }

    private static Stream<String> dateFormatCalls(ClassNode owner) {
        return owner.methods.stream()
                .flatMap(Instructions::of)
                .flatMap(Instructions::targets)
                .filter(target -> target.getOwner().endsWith("DateFormat"))
                .map(Handle::getName);
    }

    private static boolean createsFormat(List<String> called) {
        return called.stream().anyMatch(name -> name.matches("<init>|get\\w*Instance"));
    }

    private boolean isInAccessOrder(Call call) {
        return call.owner().equals("java/util/LinkedHashMap")
                && call.descriptor().equals("(IFZ)V")
                && reach.sources(call.passed().get(2)).anyMatch(flag -> flag.opcode() != Opcodes.ICONST_0);
    }

    /** A validator that the code calls itself has this member's clock. */
    private void checkValidation(Call call) {
        if (call.owner().equals("jakarta/validation/Validator") && call.name().startsWith("validate")) {
            reach.state()
                    .valueClasses()
                    .flatMap(type -> Stream.of(type.getDeclaredFields()))
                    .filter(field -> Stream.of(field.getAnnotations())
                            .anyMatch(constraint -> constraint
                                    .annotationType()
                                    .getName()
                                    .matches("jakarta\\.validation\\.constraints\\.(Future|Past).*")))
                    .findFirst()
                    .ifPresent(field -> findings.add(
                            Cause.CLOCK, call, call.describe() + ", for the constraint on " + WriteRule.nameOf(field)));
        }
    }

    private Optional<Cause> causeOf(Signature call) {
        Class<?> owner = call.owner();
        return keysOf(call)
                .flatMap(Cause::of)
                .findFirst()
                .or(() -> Optional.of(Cause.GENERATED)
                        .filter(unused -> owner.isInterface()
                                && reach.applicationCode().contains(owner)
                                && reach.objects().graph().successors(call).isEmpty()
                                && reach.application().beansOf(owner).stream()
                                        .anyMatch(bean -> bean instanceof Class<?> product
                                                ? product.isInterface()
                                                : Proxy.isProxyClass(bean.getClass()))));
    }

    /**
     * The call as a method of each library type that says something about it. A repository does I/O because of what it extends, but
     * {@code ApplicationContext.getBean} comes from {@code BeanFactory}, which is unrelated to the context's other supertypes.
     */
    private Stream<String> keysOf(Signature call) {
        Stream<Class<?>> declaring = call.name().equals("<init>")
                ? Stream.empty()
                : Classes.withSupertypes(call.owner())
                        .filter(type -> Classes.declaresInstanceMethod(type, call.name() + call.descriptor()));
        return keysOf(call, declaring.flatMap(Classes::withSupertypes));
    }

    private Stream<String> keysOf(Signature call, Stream<Class<?>> supertypes) {
        return Stream.concat(Stream.of(call.owner()), supertypes)
                .distinct()
                .filter(type -> !reach.applicationCode().contains(type))
                .map(type -> Type.getInternalName(type) + " " + call.name() + call.descriptor());
    }

    private boolean isHarmless(Cause cause, Call call) {
        if (call.owner().equals("io/raftify/node/ClusterClock")
                || (cause == Cause.IO && isImplemented(call))
                || (reach.applicationCode()
                                .contains(Objects.requireNonNull(reach.signature(call))
                                        .owner())
                        && !reach.bodies(call).isEmpty())) {
            return true;
        }
        if (VARYING_VALUES.contains(cause) && LoggedValues.isOnlyLogged(reach, call)) {
            return true;
        }
        if (cause == Cause.ARITHMETIC) {
            return Squares.isSquare(reach, call);
        }
        if (call.is(OF_SOURCE)) {
            return fieldsBehind(call.arguments().get(0))
                    .allMatch(field -> !reach.isLongLived(field)
                            || (call.is(READS_TIME) && reach.holdsOnly(field, this::isReplicatedClock)));
        }
        if (cause == Cause.IDENTITY) {
            // A generated hashCode calls that of each field. The order of hash tables has its own rule.
            return (call.code().name().startsWith("hashCode") && call.isVirtual()) || exceptionHashes.neverRuns(call);
        }
        return call.is(FORMATS)
                && (isOnlyAMessage(call)
                        || reach.sources(call.arguments().get(0))
                                .allMatch(format -> format.instruction() instanceof LdcInsnNode constant
                                        && !WITHOUT_LOCALE
                                                .matcher(constant.cst.toString())
                                                .replaceAll("")
                                                .contains("%")));
    }

    /** Whether the application itself implements a library's interface, as a replicated repository may. */
    private boolean isImplemented(Call call) {
        return !reach.bodies(call).isEmpty()
                && fieldsBehind(call.receiver())
                        .allMatch(field -> reach.holdsOnly(
                                field,
                                bean -> reach.applicationCode().contains(AopProxyUtils.ultimateTargetClass(bean))));
    }

    /** The code of the application's own clock is checked like any other. */
    private boolean isReplicatedClock(Object clock) {
        return reach.application().isClusterTime(clock)
                || reach.applicationCode().contains(clock.getClass());
    }

    private Stream<Field> fieldsBehind(SourceValue value) {
        return Trace.fields(reach, value, call -> call.name().matches("withZone|offset|tick"));
    }

    /** Members do not compare log lines or the messages of exceptions. */
    private static boolean isOnlyAMessage(Call text) {
        AbstractInsnNode next = text.instruction().getNext();
        while (next != null && next.getOpcode() < 0) {
            next = next.getNext();
        }
        return next instanceof MethodInsnNode user
                && TAKES_A_MESSAGE.matcher(user.owner + " " + user.name).lookingAt();
    }

    private void checkOrder(Call call, SourceValue seen) {
        if (isOnlyAMessage(call) || isSortedNext(call)) {

            return;
        }
        List<Site> nearby = own.originsOfOrder(call, seen);
        List<Site> origins = new ArrayList<>(new Trace(reach, seen).originsBy(this::orderOf));
        origins.addAll(nearby);
        for (Site creation : origins) {
            String table = HashOrder.madeBy(creation).findFirst().orElse(null);
            if (table != null) {
                if (hidesOrder(call)
                        || reach.fields(origins.stream())
                                .anyMatch(each -> reach.state().isReviewed(each, Cause.ORDER.kind()))) {
                    return;
                }
                String field = reach.fields(origins.stream())
                        .map(each -> "'" + each.getName() + "', ")
                        .findFirst()
                        .orElse("");
                boolean common = own.contains(call)
                        && (nearby.contains(creation)
                                || own.contains(creation)
                                || reach.state().isOfABeanOrValue(creation.code()));
                findings.add(Cause.ORDER, call, field + table + ", by " + call.describe(), common);
                return;
            }
        }
    }

    private boolean hidesOrder(Call call) {
        return new Pipelines(reach).findsUniqueExtreme(call) || UnorderedCopies.isUnorderedCopy(reach, call);
    }

    /** The values from which an instruction takes its order. A lambda's result counts, as in {@code computeIfAbsent}. */
    private List<SourceValue> orderOf(Call call) {
        return call.isLater() && own.contains(call)
                ? reach.targets(call).stream().flatMap(Code::results).toList()
                : HashOrder.handedOn(call);
    }

    /** Whether the first use of a copy sorts it in natural order. A comparator often has ties, which keep the order of the table. */
    private boolean isSortedNext(Call copy) {
        Set<AbstractInsnNode> list = copy.name().equals("<init>") ? copy.receiver().insns : Set.of(copy.instruction());
        return copy.code()
                .calls()
                .filter(user ->
                        !user.equals(copy) && user.arguments().stream().anyMatch(value -> value.insns.equals(list)))
                .findFirst()
                .filter(new Pipelines(reach)::sortsInNaturalOrder)
                .isPresent();
    }

    /** A field of a bean, or a constant, may have got its value from this member's settings or clock. */
    private void checkRead(Site read, Field field) {
        if (!reach.isLongLived(field) || field.isSynthetic()) {
            return;
        }
        // A meter may have a property in its name, and gives a command nothing.
        Optional<Code> copier = settings.copierOf(field)
                .filter(unused -> !reach.state().isStreamed(field)
                        && (reach.applicationCode().contains(field.getType())
                                || field.getType().getClassLoader() == null));
        if (settings.isProperty(field)) {
            boolean common =
                    field.isAnnotationPresent(Value.class) && reach.state().isOfABean(field) && own.contains(read);
            report(Cause.PROPERTY, read, "the property in the field '" + field.getName() + "'", common);
        } else if (copier.isPresent()) {
            report(
                    Cause.COPIED_SETTING,
                    read,
                    WriteRule.nameOf(field) + ", copied in " + copier.get().describe(false),
                    false);
        } else if (BeanUtils.isSimpleValueType(field.getType())
                && !reach.state().isStreamed(field)) {
            settings.initialValues(field)
                    .flatMap(value -> new Trace(reach, value).originsBy(Call::arguments).stream())
                    .filter(Call.class::isInstance)
                    .map(Call.class::cast)
                    .filter(call -> !call.is(FORMATS) && !call.is(OF_SOURCE) && !Squares.isSquare(reach, call))
                    .forEach(call -> Cause.of(call.key())
                            .forEach(cause -> findings.add(
                                    cause, read, call.describe() + ", kept in " + WriteRule.nameOf(field))));
        }
    }
}
