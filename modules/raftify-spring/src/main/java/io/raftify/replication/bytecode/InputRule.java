package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.CallGraph.Signature;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.text.DateFormat;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Value;

/** A command may depend only on the state, its arguments and its context. */
@NullMarked
final class InputRule {

    /** Calls of libraries that {@link Cause} does not list. They never fail a start with {@code check=fail}. */
    private static final Map<Cause, Pattern> FURTHER_CALLS = new EnumMap<>(
            Map.of(
                    Cause.CLOCK,
                    Pattern.compile(
                            "org/joda/time/(\\S+ (now|currentTimeMillis|is\\w+Now)|(\\w*Date\\w*|LocalTime|Instant|YearMonth) <init>\\((Lorg/joda/time/DateTimeZone;)?\\))"),
                    Cause.RANDOM,
                    Pattern.compile(
                            "org/apache/commons/\\S+/Random(String)?Utils (random|next)(?!\\S*/Random;)|org/springframework/security/crypto/\\S+ (encode\\(Ljava/lang/CharSequence|generateKey|gensalt)"),
                    Cause.UUID,
                    Pattern.compile("com/fasterxml/uuid/\\S+ generate\\(\\)"),
                    Cause.IO,
                    Pattern.compile(
                            "(?!\\S+Exception )(org/(jooq|jdbi|mybatis|apache/ibatis|springframework/(transaction|messaging/(core|simp)))|com/querydsl/(jpa|sql))/"),
                    Cause.EVENT,
                    Pattern.compile("org/springframework/context/event/ApplicationEventMulticaster multicast"),
                    Cause.REFLECTION,
                    Pattern.compile(
                            "java/lang/(reflect/Method|invoke/MethodHandle) invoke|java/lang/reflect/Constructor newInstance|java/util/ServiceLoader load|kotlin/reflect/KCallable call"
                                    + "|org/springframework/(util/ReflectionUtils invokeMethod|expression/Expression getValue)"),
                    Cause.THREAD_VALUE,
                    Pattern.compile("org/springframework/\\S+ContextHolder (get|current)|org/slf4j/MDC get"),
                    Cause.CACHE,
                    Pattern.compile(
                            "(org/springframework|com/google/common|com/github/benmanes/caffeine)/cache/\\w*Cache (get|asMap)")));

    private static final Set<Cause> VARYING_VALUES = Set.of(Cause.CLOCK, Cause.RANDOM, Cause.UUID);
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
    private final Application application;
    private final ApplicationCode code;
    private final StateFields state;
    private final Findings findings;
    private final Settings settings;
    private final OwnCode own;
    private final Map<Signature, Optional<Cause>> causes = new HashMap<>();
    private final List<Site> external = new ArrayList<>();

    InputRule(
            Reach reach,
            Application application,
            ApplicationCode code,
            StateFields state,
            Settings settings,
            Findings findings) {
        this.reach = reach;
        this.application = application;
        this.code = code;
        this.state = state;
        this.findings = findings;
        this.settings = settings;
        this.own = new OwnCode(reach, state);
    }

    /** The checked calls that do I/O or run unknown code, also those in {@code @Deterministic} methods. */
    List<Site> externalCalls() {
        return external;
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
                findings.add(reach, Cause.DEFAULT_ZONE, call, call.describe());
            }
            if (isInAccessOrder(call)) {
                findings.add(reach, Cause.ACCESS_ORDER, call, call.describe());
            }
            settings.copierOf(call)
                    .ifPresent(copier -> findings.add(reach, Cause.COPIED_SETTING, call, "a variable of a lambda"));
            HashOrder.seenBy(call, reach::sources).forEach(seen -> checkOrder(call, seen));
        } else if (field != null
                && !state.contains(field)
                && (site.opcode() == Opcodes.GETFIELD || site.opcode() == Opcodes.GETSTATIC)) {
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
        boolean basic = keysOf(signature).anyMatch(cause::has)
                && (!call.is(OF_SOURCE) || fieldsBehind(call.arguments().get(0)).anyMatch(state::isOfABean))
                && own.contains(call);
        if (!printsToConsole(call)) {
            findings.add(reach, cause, call, call.describe(), basic);
        }
        if (cause == Cause.IO || cause == Cause.EVENT || cause == Cause.GENERATED) {
            external.add(call);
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
        Type[] types = Type.getArgumentTypes(call.descriptor());
        boolean outlivesTheCommand = Stream.concat(
                        Stream.of(call.receiver()).filter(unused -> call.owner().startsWith(KOTLIN_RANDOM)),
                        IntStream.range(0, types.length)
                                .filter(i -> types[i].getInternalName().equals(KOTLIN_RANDOM))
                                .mapToObj(call.passed()::get))
                .flatMap(generator -> Trace.origins(
                        reach,
                        generator,
                        site -> site instanceof Call lazy && lazy.owner().equals("kotlin/Lazy")
                                ? lazy.arguments()
                                : null)
                        .stream())
                .anyMatch(origin -> origin.opcode() == Opcodes.GETSTATIC
                        || Stream.ofNullable(reach.field(origin)).anyMatch(reach::isLongLived));
        if (outlivesTheCommand && !LoggedValues.isOnlyLogged(reach, call)) {
            findings.add(reach, Cause.KOTLIN_RANDOM, call, call.describe(), own.contains(call));
        }
    }

    /** The constructor of an entity may have run before any command. */
    private void checkInitialMap(Site read, Field field) {
        if (Map.class.isAssignableFrom(field.getType())
                && reach.assignments(field).stream()
                        .filter(reach::isOutside)
                        .anyMatch(assignment -> assignment
                                .code()
                                .calls()
                                .anyMatch(call -> isInAccessOrder(call)
                                        && call.receiver().insns.equals(assignment.operand(0).insns)))) {
            findings.add(reach, Cause.ACCESS_ORDER, read, WriteRule.nameOf(field));
        }
    }

    /** The caller's value, such as its user or tenant, does not reach the thread that applies the command. */
    private void checkThreadLocal(Call call) {
        threadLocalsOf(call, "get")
                .filter(field -> reach.assignments(field).stream()
                        .flatMap(assignment -> reach.sources(assignment.operand(0)))
                        .anyMatch(value -> value.instruction() instanceof TypeInsnNode created
                                && created.desc.endsWith("ThreadLocal")))
                .filter(field -> reach.sites()
                        .flatMap(site -> threadLocalsOf(site, "set"))
                        .noneMatch(field::equals))
                .forEach(field ->
                        findings.add(reach, Cause.THREAD_VALUE, call, "the thread local " + WriteRule.nameOf(field)));
    }

    private Stream<Field> threadLocalsOf(Site site, String method) {
        return site instanceof Call call
                        && call.owner().endsWith("ThreadLocal")
                        && call.name().equals(method)
                ? fieldsBehind(call.receiver())
                : Stream.empty();
    }

    /** Whether the code that a date format passes through creates one, and never sets a zone. */
    private boolean hasDefaultZone(Call use) {
        List<Site> origins = Trace.origins(
                reach, use.receiver(), site -> site instanceof Call call ? List.of(call.receiver()) : null);
        List<String> called = Stream.concat(
                        origins.stream()
                                .map(site -> site.code().owner())
                                .distinct()
                                .flatMap(owner -> dateFormatCalls(owner.methods.stream())),
                        origins.stream()
                                .flatMap(origin -> Stream.ofNullable(reach.field(origin)))
                                .flatMap(this::callsBeforeInjection))
                .toList();
        return createsFormat(called) && !called.contains("setTimeZone") && !called.contains("setCalendar");
    }

    /** A configuration may have several formats, so its other methods count only if the {@code @Bean} method creates none itself. */
    private Stream<String> callsBeforeInjection(Field field) {
        return reach.objects().valuesOf(field).stream()
                .filter(DateFormat.class::isInstance)
                .flatMap(format -> settings.suppliersOf(field, application.factoryMethodOf(format)))
                .flatMap(factory -> {
                    List<MethodNode> all = factory.owner().methods;
                    Set<String> run = Stream.concat(
                                    Stream.of(factory.signature()),
                                    factory.calls()
                                            .filter(call -> call.owner().equals(factory.owner().name))
                                            .map(call -> call.name() + call.descriptor()))
                            .collect(Collectors.toSet());
                    List<String> own = dateFormatCalls(
                                    all.stream().filter(method -> run.contains(method.name + method.desc)))
                            .toList();
                    return createsFormat(own) ? own.stream() : dateFormatCalls(all.stream());
                });
    }

    private static Stream<String> dateFormatCalls(Stream<MethodNode> methods) {
        return methods.flatMap(method -> Stream.of(method.instructions.toArray()))
                .flatMap(each -> each instanceof MethodInsnNode call && call.owner.endsWith("DateFormat")
                        ? Stream.of(call.name)
                        : Stream.empty());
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
            state.valueClasses()
                    .flatMap(type -> Stream.of(type.getDeclaredFields()))
                    .filter(field -> Stream.of(field.getAnnotations())
                            .anyMatch(constraint -> constraint
                                    .annotationType()
                                    .getName()
                                    .matches("jakarta\\.validation\\.constraints\\.(Future|Past).*")))
                    .findFirst()
                    .ifPresent(field -> findings.add(
                            reach,
                            Cause.CLOCK,
                            call,
                            call.describe() + ", for the constraint on " + WriteRule.nameOf(field)));
        }
    }

    private Optional<Cause> causeOf(Signature call) {
        Class<?> owner = call.owner();
        return keysOf(call)
                .flatMap(InputRule::causesOf)
                .findFirst()
                .or(() -> Optional.of(Cause.GENERATED)
                        .filter(unused -> owner.isInterface()
                                && code.contains(owner)
                                && reach.objects().graph().successors(call).isEmpty()
                                && application.beansOf(owner).stream()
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
                : BeanClasses.withSupertypes(call.owner())
                        .filter(type -> CallGraph.declares(type, call.name() + call.descriptor()));
        return Stream.concat(Stream.of(call.owner()), declaring.flatMap(BeanClasses::withSupertypes))
                .distinct()
                .filter(type -> !code.contains(type))
                .map(type -> Type.getInternalName(type) + " " + call.name() + call.descriptor());
    }

    private static Stream<Cause> causesOf(String key) {
        return Stream.of(Cause.values())
                .filter(cause -> cause.has(key)
                        || (FURTHER_CALLS.containsKey(cause)
                                && FURTHER_CALLS.get(cause).matcher(key).lookingAt()));
    }

    private boolean isHarmless(Cause cause, Call call) {
        if (call.owner().equals("io/raftify/node/ClusterClock")
                || (cause == Cause.IO && isImplemented(call))
                || (code.contains(Objects.requireNonNull(reach.signature(call)).owner())
                        && !reach.bodies(call).isEmpty())) {
            return true;
        }
        if (VARYING_VALUES.contains(cause) && LoggedValues.isOnlyLogged(reach, call)) {
            return true;
        }
        if (call.is(OF_SOURCE)) {
            return fieldsBehind(call.arguments().get(0))
                    .allMatch(field -> !reach.isLongLived(field)
                            || (call.is(READS_TIME) && reach.holdsOnly(field, this::isReplicatedClock)));
        }
        if (cause == Cause.IDENTITY) {
            // A generated hashCode calls that of each field. The order of hash tables has its own rule.
            return call.code().name().startsWith("hashCode") && call.isVirtual();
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
                        .allMatch(field ->
                                reach.holdsOnly(field, bean -> code.contains(AopProxyUtils.ultimateTargetClass(bean))));
    }

    /** The code of the application's own clock is checked like any other. */
    private boolean isReplicatedClock(Object clock) {
        return application.isClusterTime(clock) || code.contains(clock.getClass());
    }

    private Stream<Field> fieldsBehind(SourceValue value) {
        return Trace.origins(
                        reach,
                        value,
                        site -> site instanceof Call call && call.name().matches("withZone|offset|tick")
                                ? call.arguments().stream().limit(1).toList()
                                : null)
                .stream()
                .flatMap(origin -> Stream.ofNullable(reach.field(origin)));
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
        List<Site> origins = Trace.origins(reach, seen, this::orderOf);
        for (Site creation : origins) {
            String table = HashOrder.madeBy(creation).findFirst().orElse(null);
            if (table == null) {
                continue;
            }
            String field = origins.stream()
                    .flatMap(origin -> Stream.ofNullable(reach.field(origin)))
                    .map(each -> "'" + each.getName() + "', ")
                    .findFirst()
                    .orElse("");
            boolean madeNearby =
                    own.contains(creation) || state.isOfABean(creation.code()) || state.isOfAValue(creation.code());
            findings.add(
                    reach,
                    Cause.ORDER,
                    call,
                    field + table + ", by " + call.describe(),
                    madeNearby && own.contains(call));
            return;
        }
    }

    /** The values from which an instruction takes its order. A lambda's result counts, as in {@code computeIfAbsent}. */
    private @Nullable List<SourceValue> orderOf(Site site) {
        if (!(site instanceof Call lambda && lambda.isLater() && own.contains(lambda))) {
            return HashOrder.handedOn(site);
        }
        return reach.targets(lambda).stream().flatMap(Code::results).toList();
    }

    /** Whether the first use of a copy sorts it in natural order. A comparator often has ties, which keep the order of the table. */
    private static boolean isSortedNext(Call copy) {
        Set<AbstractInsnNode> list = copy.name().equals("<init>") ? copy.receiver().insns : Set.of(copy.instruction());
        return copy.code()
                .calls()
                .filter(user ->
                        !user.equals(copy) && user.arguments().stream().anyMatch(value -> value.insns.equals(list)))
                .findFirst()
                .filter(user -> user.key().equals("java/util/Collections sort(Ljava/util/List;)V"))
                .isPresent();
    }

    /** A field of a bean, or a constant, may have got its value from this member's settings or clock. */
    private void checkRead(Site read, Field field) {
        if (!reach.isLongLived(field) || field.isSynthetic()) {
            return;
        }
        // A meter may have a property in its name, and gives a command nothing.
        Optional<Code> copier = settings.copierOf(field)
                .filter(unused -> !state.isStreamed(field)
                        && (code.contains(field.getType()) || field.getType().getClassLoader() == null));
        if (settings.isProperty(field)) {
            boolean basic = field.isAnnotationPresent(Value.class) && state.isOfABean(field) && own.contains(read);
            findings.add(reach, Cause.PROPERTY, read, "the property in the field '" + field.getName() + "'", basic);
        } else if (copier.isPresent()) {
            findings.add(
                    reach,
                    Cause.COPIED_SETTING,
                    read,
                    WriteRule.nameOf(field) + ", copied in " + copier.get().describe(false));
        } else if (BeanUtils.isSimpleValueType(field.getType()) && !state.isStreamed(field)) {
            reach.assignments(field).stream()
                    .filter(reach::isOutside)
                    .flatMap(assignment -> Trace.origins(
                            reach, assignment.operand(0), site -> site instanceof Call call ? call.arguments() : null)
                            .stream())
                    .filter(Call.class::isInstance)
                    .map(Call.class::cast)
                    .filter(call -> !call.is(FORMATS) && !call.is(OF_SOURCE))
                    .forEach(call -> causesOf(call.key())
                            .forEach(cause -> findings.add(
                                    reach, cause, read, call.describe() + ", kept in " + WriteRule.nameOf(field))));
        }
    }
}
