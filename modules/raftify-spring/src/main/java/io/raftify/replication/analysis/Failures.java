package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.Summary.Failure;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Walk;
import io.raftify.replication.stored.RangeMap;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the exceptions of one instruction, apart from those of the application's methods that it calls. A {@code throw}, an assertion,
 * {@code orElseThrow} and a failed future are on purpose. Any other exception is an accident.
 */
@NullMarked
final class Failures {

    /** Matches the internal name of a class, a space and the name of a method. */
    private static final Pattern ASSERTION = Pattern.compile(
            "java/util/Objects requireNonNull"
                    + "|java/util/Optional(Int|Long|Double)? orElseThrow"
                    + "|(org/springframework/util/Assert|org/apache/commons/lang3?/Validate|com/google/common/base/(Preconditions|Verify)) \\w+");

    /** Compilers throw these for the default of an exhaustive switch, and for a property that is not set. */
    static final Set<String> GENERATED_TYPES = Set.of(
            "java.lang.MatchException",
            "java.lang.IncompatibleClassChangeError",
            "kotlin.NoWhenBranchMatchedException",
            "kotlin.UninitializedPropertyAccessException",
            "kotlin.KotlinNothingValueException");

    private static final Pattern GENERATED_MESSAGE = Pattern.compile(
            "call to 'resume' before|Super calls with default arguments|null cannot be cast to non-null type");

    private static final Pattern NEEDS_PRESENCE = Pattern.compile(
            "requireNonNull|orElseThrow|isTrue|state|validState|notNull|check(Argument|State|NotNull)|verify(NotNull)?");

    private static final Pattern FAILS_FUTURE = Pattern.compile(
            "java/util/concurrent/CompletableFuture (failedFuture|failedStage|completeExceptionally)\\(|reactor/core/publisher/Mono error\\(");

    /** Matches the methods of an atomic holder that run a callback. Only that callback can fail. */
    static final String UPDATES_BY_FUNCTION = "(update|accumulate)AndGet|getAnd(Update|Accumulate)";

    private static final Pattern CANNOT_FAIL =
            Pattern.compile("\\S+ (size|isEmpty|hasNext|isPresent|iterator|clear)\\(\\)"
                    + "|java/lang/(Object <init>|Record <init>|StringBuilder |String valueOf|invoke/StringConcatFactory |Math (min|max|abs)\\()"
                    + "|java/lang/\\w+ valueOf\\([ZBCSIJFD]\\)|java/\\S+ <init>\\(\\)|\\S+(Exception|Error) <init>"
                    + "|java/util/(Optional (ofNullable|empty)|concurrent/CompletableFuture completed)"
                    + "|java/util/concurrent/atomic/\\w+ (?!" + UPDATES_BY_FUNCTION + ")"
                    + "|\\S+/(Log|Logger) |io/raftify/annotation/CommandContext (time|index|term|commandId|proposer)"
                    + "|kotlin/(jvm/internal/Intrinsics |ResultKt |coroutines/)");

    private static final Pattern NEVER_RETURNS_NULL = Pattern.compile(
            "java/(lang/(invoke/|String|Boolean |Integer |Long |Double )|math/|time/)|java/\\S+ (of|copyOf|toList|collect|merge)\\(");

    private static final Pattern CALCULATES = Pattern.compile("java/(lang/(Strict)?Math|math/\\w+) (?!<init>)");
    private static final Pattern UNBOXES = Pattern.compile("java/lang/\\w+ \\w+Value\\(\\)");
    private static final Pattern USES_COLLECTION = Pattern.compile(
            "java/util/(concurrent/)?\\w*(Collection|List|Set|Map|Map\\$Entry|Queue|Deque|Iterator|Optional) ");

    private static final Pattern MAY_RETURN_NULL = Pattern.compile("java/util/\\S+ (get|remove|poll\\w*|peek\\w*)\\(");
    private static final Pattern TAKES_RANGE = Pattern.compile("java/util/\\S+ sub(Map|Set|List)\\(");
    private static final Pattern INSERTS = Pattern.compile("java/util/\\S+ (add|push|put|merge|compute|replace)");

    private final Reach reach;
    private final Map<Signature, List<Failure>> accidents = new HashMap<>();

    Failures(Reach reach) {
        this.reach = reach;
    }

    /** Takes the internal name of the method's class. */
    static boolean isAssertion(String owner, String method) {
        return ASSERTION.matcher(owner + " " + method).matches();
    }

    /** The value of the first argument with which an assertion passes, as in {@link Summary.Ending#result()}. Null if unknown. */
    static @Nullable Boolean passesOn(Call call) {
        boolean needsPresence = NEEDS_PRESENCE.matcher(call.name()).matches();
        boolean tests = needsPresence || call.name().equals("isNull");
        return (tests && isAssertion(call.owner(), call.name())) ? needsPresence : null;
    }

    /** Whether javac has generated the call, as it does for the receiver of a method reference and for the subject of a switch. */
    static boolean isGeneratedNullCheck(Call call) {
        AbstractInsnNode previous = call.instruction().getPrevious();
        AbstractInsnNode next = call.instruction().getNext();
        return call.name().equals("requireNonNull")
                && previous != null
                && previous.getOpcode() == Opcodes.DUP
                && next != null
                && next.getOpcode() == Opcodes.POP;
    }

    /** Whether a handler of the type can take the exception. A library throws no exception class of the application by accident. */
    static boolean mayBeTaken(Failure failure, Class<?> taken, Reach reach) {
        return taken.isAssignableFrom(failure.type())
                || (!failure.exact()
                        && failure.type().isAssignableFrom(taken)
                        && (failure.onPurpose() || !reach.applicationCode().contains(taken)));
    }

    /** Whether the library's method neither fails nor runs a callback in ordinary use. */
    static boolean isHarmless(Call call) {
        return call.is(CANNOT_FAIL);
    }

    /** The failures of the application's code that the call can run, if that code is unknown. */
    static Summary ofUnknownCode(Call call) {
        return Summary.failing(new Failure(Throwable.class, false, true, false), call);
    }

    /** The instructions that yield the exception which the site throws, supplies or puts into a future. */
    Stream<Site> creationsFor(Site site) {
        if (site.opcode() == Opcodes.ATHROW) {
            return creations(reach.sources(site.operand(0)));
        }
        boolean takesException = site instanceof Call call
                && !call.passed().isEmpty()
                && (call.name().equals("orElseThrow") || call.is(FAILS_FUTURE));
        return takesException ? creations(reach.sources(((Call) site).passed().get(0))) : Stream.empty();
    }

    /** The failures of an instruction that is no call. */
    Summary of(Site site) {
        return switch (site.opcode()) {
            case Opcodes.ATHROW -> thrown(reach.sources(site.operand(0)), site);
            case Opcodes.IDIV, Opcodes.LDIV, Opcodes.IREM, Opcodes.LREM ->
                Summary.failing(accident(ArithmeticException.class), site);
            case Opcodes.GETFIELD, Opcodes.PUTFIELD -> ofReceiver(site);
            default ->
                usesElement(site)
                        ? Summary.failing(accident(ArrayIndexOutOfBoundsException.class), site)
                        : Summary.NEVER;
        };
    }

    /** The arrays that a method fills for variable arguments do not count. */
    private static boolean usesElement(Site site) {
        int opcode = site.opcode();
        return (opcode >= Opcodes.IALOAD && opcode <= Opcodes.SALOAD)
                || (opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE && !StateWrites.fillsNewArray(site));
    }

    /** The failure of an instruction whose receiver may be null. */
    Summary ofReceiver(Site site) {
        boolean present = site.code().isThis(site.receiver())
                || reach.sources(site.receiver()).allMatch(this::isNeverNull);
        return present ? Summary.NEVER : Summary.failing(accident(NullPointerException.class), site);
    }

    private boolean isNeverNull(Site source) {
        Field field = reach.field(source);
        return source.opcode() == Opcodes.NEW || (field != null && reach.isLongLived(field));
    }

    /** Whether the function that is the call's last argument may return null. One that returns its own argument does not count. */
    boolean suppliesNull(Call call) {
        List<Site> functions =
                reach.sources(call.passed().get(call.passed().size() - 1)).toList();
        return !functions.stream().allMatch(Callbacks::isLambda)
                || !creations(functions.stream()).allMatch(this::yieldsObject);
    }

    private boolean yieldsObject(Site source) {
        if (source instanceof Call call) {
            int result = Type.getReturnType(call.descriptor()).getSort();
            return result < Type.ARRAY || call.is(NEVER_RETURNS_NULL);
        }
        boolean readsObject = source.instruction() instanceof FieldInsnNode field
                ? field.desc.length() > 1 && source.opcode() == Opcodes.GETFIELD
                : source.opcode() == Opcodes.AALOAD;
        return !readsObject && source.opcode() != Opcodes.ACONST_NULL;
    }

    /** The failures of a library's method. */
    Summary ofLibrary(Call call) {
        if (isGeneratedNullCheck(call)) {
            return Summary.failing(accident(NullPointerException.class), call);
        }
        if (isAssertion(call.owner(), call.name())) {
            boolean hasSupplier =
                    call.name().equals("orElseThrow") && !call.passed().isEmpty();
            return hasSupplier
                    ? thrown(reach.sources(call.passed().get(0)), call)
                    : Summary.failing(new Failure(typeOfAssertion(call), true, true, false), call);
        }
        if (call.is(FAILS_FUTURE)) {
            return thrown(reach.sources(call.passed().get(0)), call).intoFuture();
        }
        Signature called = reach.signature(call);
        Summary failures = mayBeAbsent(call.receiver()) ? suppliedTo(call).or(ofReceiver(call)) : suppliedTo(call);
        if (called != null) {
            for (Failure failure : accidents.computeIfAbsent(called, unused -> accidentsOf(call, called))) {
                failures = failures.or(Summary.failing(failure, call));
            }
        }
        return refusalsOf(call)
                .map(type -> Summary.failing(accident(type), call))
                .reduce(failures, Summary::or);
    }

    private boolean mayBeAbsent(SourceValue value) {
        return reach.sources(value).anyMatch(source -> source instanceof Call lookup && lookup.is(MAY_RETURN_NULL));
    }

    /** The exceptions with which a collection refuses a range or an element. The interface through which the code calls it can hide that. */
    private Stream<Class<?>> refusalsOf(Call call) {
        if (call.is(TAKES_RANGE)) {
            boolean beginsAtZero =
                    reach.sources(call.passed().getFirst()).allMatch(start -> start.opcode() == Opcodes.ICONST_0);
            return beginsAtZero ? Stream.empty() : Stream.of(IllegalArgumentException.class);
        } else if (!call.is(INSERTS)) {
            return Stream.empty();
        }
        return Trace.fields(reach, call.receiver(), _ -> false)
                .flatMap(field -> reach.state().marked().getOrDefault(field, List.of()).stream())
                .flatMap(value -> switch (value) {
                    case RangeMap<?, ?> _ -> Stream.of(IllegalArgumentException.class);
                    case BlockingQueue<?> queue
                    when (long) queue.size() + queue.remainingCapacity() < Integer.MAX_VALUE ->
                        Stream.of(IllegalStateException.class);
                    default -> Stream.empty();
                });
    }

    /** A library may throw the exception that a lambda supplies to it, as {@code Errors.failOnError} does. */
    private Summary suppliedTo(Call call) {
        if (call.owner().startsWith("java/") || isHarmless(call)) {
            return Summary.NEVER;
        }
        Summary supplied = creations(
                        call.passed().stream().flatMap(reach::sources).filter(Callbacks::isLambda))
                .map(this::failureFrom)
                .filter(failure -> failure.type() != Throwable.class)
                .map(failure -> Summary.failing(failure, call))
                .reduce(Summary.NEVER, Summary::or);
        return Catches.returnsFuture(call) ? supplied.intoFuture() : supplied;
    }

    private Class<?> typeOfAssertion(Call call) {
        if (call.name().equals("orElseThrow")) {
            return NoSuchElementException.class;
        }
        if (call.name().startsWith("verify")) {
            return reach.load(call.code(), "com/google/common/base/VerifyException")
                    .orElse(RuntimeException.class);
        }
        if (call.name().matches("state|checkState|validState")) {
            return IllegalStateException.class;
        }
        if (call.name().matches("\\w+Index(es)?")) {
            return IndexOutOfBoundsException.class;
        }
        boolean rejectsNull = call.name().matches("requireNonNull|checkNotNull")
                || (call.name().equals("notNull") && call.owner().endsWith("lang3/Validate"));
        return rejectsNull ? NullPointerException.class : IllegalArgumentException.class;
    }

    private static List<Failure> accidentsOf(Call call, Signature called) {
        if (isHarmless(call) || call.name().matches(UPDATES_BY_FUNCTION)) {
            return List.of();
        }
        if (call.is(CALCULATES)) {
            return call.isStatic()
                    ? List.of(accident(ArithmeticException.class))
                    : List.of(accident(ArithmeticException.class), accident(NullPointerException.class));
        }
        if (call.is(UNBOXES)) {
            return List.of(accident(NullPointerException.class));
        }
        if (call.is(USES_COLLECTION)) {
            return List.of(
                    accident(NullPointerException.class),
                    accident(IndexOutOfBoundsException.class),
                    accident(NoSuchElementException.class),
                    accident(UnsupportedOperationException.class),
                    accident(ClassCastException.class),
                    accident(ConcurrentModificationException.class));
        }
        List<Failure> failures = new ArrayList<>(List.of(new Failure(RuntimeException.class, false, false, false)));
        if (called.owner() == CompletableFuture.class && call.name().matches("join|getNow")) {
            failures.add(accident(CompletionException.class));
        }
        Stream<Executable> constructors = call.name().equals("<init>")
                ? Stream.of(called.owner().getDeclaredConstructors())
                        .filter(each -> Type.getConstructorDescriptor(each).equals(call.descriptor()))
                        .map(Executable.class::cast)
                : Stream.empty();
        Stream.concat(
                        constructors,
                        Classes.hierarchy(called.owner())
                                .flatMap(type -> Classes.declared(type, call.name() + call.descriptor())))
                .limit(1)
                .flatMap(method -> Stream.of(method.getExceptionTypes()))
                .forEach(declared -> failures.add(new Failure(declared, false, false, false)));
        return List.copyOf(failures);
    }

    private static Failure accident(Class<?> type) {
        return new Failure(type, true, false, false);
    }

    /** @param sources of an exception, or of a lambda that supplies one */
    private Summary thrown(Stream<Site> sources, Site site) {
        Summary thrown = creations(sources)
                .map(source -> Summary.failing(failureFrom(source), site))
                .reduce(Summary.NEVER, Summary::or);
        return thrown.endings().isEmpty()
                ? Summary.failing(new Failure(Throwable.class, false, true, false), site)
                : thrown;
    }

    private Stream<Site> creations(Stream<Site> sources) {
        return Walk.stream(sources, this::resultsOf)
                .filter(source -> resultsOf(source).findAny().isEmpty());
    }

    private Stream<Site> resultsOf(Site source) {
        return source instanceof Call factory
                ? reach.targets(factory).stream().flatMap(Code::results).flatMap(reach::sources)
                : Stream.empty();
    }

    private Failure failureFrom(Site source) {
        String created = null;
        if (source.opcode() == Opcodes.NEW && source.instruction() instanceof TypeInsnNode instruction) {
            created = instruction.desc;
        } else if (source instanceof Call reference && reference.name().equals("<init>")) {
            created = reference.owner();
        }
        Class<?> type = reach.load(source.code(), created != null ? created : declaredTypeOf(source))
                .filter(Throwable.class::isAssignableFrom)
                .orElse(Throwable.class);
        return new Failure(type, created != null && type != Throwable.class, !isGenerated(type, source), false);
    }

    private static String declaredTypeOf(Site source) {
        if (source instanceof Call call) {
            return Type.getReturnType(call.descriptor()).getInternalName();
        }
        if (source.instruction() instanceof FieldInsnNode field) {
            return Type.getType(field.desc).getInternalName();
        }
        return source.instruction() instanceof VarInsnNode argument
                ? source.code().typeOfArgument(argument.var).getInternalName()
                : "java/lang/Throwable";
    }

    private static boolean isGenerated(Class<?> type, Site creation) {
        return GENERATED_TYPES.contains(type.getName())
                || (creation.code().isKotlin()
                        && creation.callsOnResult()
                                .flatMap(constructor -> constructor.passed().stream())
                                .anyMatch(Failures::isGeneratedMessage));
    }

    private static boolean isGeneratedMessage(SourceValue message) {
        return message.insns.stream()
                .anyMatch(source -> source instanceof LdcInsnNode constant
                        && GENERATED_MESSAGE.matcher(constant.cst.toString()).lookingAt());
    }
}
