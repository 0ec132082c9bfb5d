package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldNode;
import io.raftify.replication.bytecode.Walk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A method by which calls come into the bean from outside, and all that runs then. A public or package-private method always
 * may be called. A private or protected one is taken for a helper of those that call it; if none does, or an annotation says
 * that Spring does, it is called from outside too.
 */
final class Entry {

    enum Kind {
        COMMAND,
        QUERY,
        /** While nothing else runs: before the application is ready, or when a bean restores its state itself. */
        INITIALISER,
        /** Anything else: it may be called at any time, and on one member alone. */
        PLAIN
    }

    private static final String BEFORE_READY = ".*/(PostConstruct|Inject|Autowired);";
    private static final String BY_SPRING = "Lorg/springframework/(?!lang/).*";

    private final Kind kind;
    private final Code code;
    /** Each method that runs, and the one that called it first. */
    private final Map<Code, Code> callers;

    private final Program program;

    private Entry(Kind kind, Code code, Program program) {
        this.kind = kind;
        this.code = code;
        this.program = program;
        this.callers = Walk.withPredecessors(List.of(code), this::runBy);
    }

    /** What runs the caller runs the target too, except where the target is a command or query in its own right. */
    private Stream<Code> runBy(Code caller) {
        return program.runBy(caller)
                .filter(target -> kind == Kind.COMMAND || program.classes().mark(target) == null);
    }

    static List<Entry> of(Program program) {
        return program.codes().stream()
                .filter(program.classes()::isOwn)
                .flatMap(code -> Stream.ofNullable(kind(code, program)).map(kind -> new Entry(kind, code, program)))
                .toList();
    }

    /** Null if it depends on the callers of the method, or if another method of the bean overrides it. */
    private static @Nullable Kind kind(Code code, Program program) {
        if (code.name().startsWith("<")) {
            return Kind.INITIALISER;
        }
        boolean hidden = code.is(Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE);
        if (code.is(Opcodes.ACC_SYNTHETIC | Opcodes.ACC_BRIDGE) || !hidden && program.run(code.signature()) != code) {
            return null;
        }
        Mark mark = program.classes().mark(code);
        if (mark != null) {
            return mark.isCommand() ? Kind.COMMAND : Kind.QUERY;
        }
        if (BeanClasses.isAnnotated(code.annotations(), BEFORE_READY)
                || code.signature().equals("afterPropertiesSet()V")
                || program.classes().isOfOwnForm(code)) {
            return Kind.INITIALISER;
        }
        // Kotlin also generates methods that nothing calls, for inline functions and for properties.
        boolean generated = code.isKotlin()
                && code.annotations().isEmpty()
                && (hidden || code.name().matches("[gs]et\\p{Lu}.*"));
        boolean helper = code.is(Opcodes.ACC_PRIVATE | Opcodes.ACC_PROTECTED)
                && (generated || program.isCalled(code))
                && !BeanClasses.isAnnotated(code.annotations(), BY_SPRING);
        return helper ? null : Kind.PLAIN;
    }

    Kind kind() {
        return kind;
    }

    Code code() {
        return code;
    }

    /** Whether no caller relies on what it reads. The methods of {@code Object} are usually generated. */
    boolean decidesNothing() {
        return isUnusedHelper()
                || code.signature().matches("toString\\(\\).*|hashCode\\(\\)I|equals\\(Ljava/lang/Object;\\)Z");
    }

    /** Whether it is a helper that this bean does not call, such as one of a base class for other repositories. */
    private boolean isUnusedHelper() {
        boolean inherited =
                !code.owner().name.equals(Type.getInternalName(program.classes().bean()));
        return kind == Kind.PLAIN
                && code.annotations().isEmpty()
                && (code.is(Opcodes.ACC_PRIVATE) || (code.is(Opcodes.ACC_PROTECTED) && inherited));
    }

    Set<Code> reached() {
        return callers.keySet();
    }

    /** The fields of the bean that are used on the way. */
    Stream<FieldNode> fields() {
        return reached().stream().flatMap(each -> program.ownFields(each.sites()));
    }

    /** Whether the method runs though neither it nor one before it is marked {@link io.raftify.annotation.Deterministic}. */
    boolean reachesUnreviewed(Code other, Deterministic.Kind finding) {
        return !other.isReviewed(finding)
                && Walk.<Code>from(List.of(code), each -> each.isReviewed(finding) ? Stream.empty() : runBy(each))
                        .contains(other);
    }

    /** For example {@code , through first(int), second(int)}; nothing if it is the method itself. */
    String through(Code end) {
        Deque<Code> way = new ArrayDeque<>();
        for (Code each = end; each != null && each != code; each = callers.get(each)) {
            if (!each.isKotlin()
                    || !(each.name().endsWith(KotlinCode.SUSPEND_BODY)
                            || each.name().startsWith("access$"))) {
                way.addFirst(each);
            }
        }
        return way.isEmpty()
                ? ""
                : way.stream()
                        .map(program.classes()::describe)
                        .distinct()
                        .collect(Collectors.joining(", ", ", through ", ""));
    }
}
