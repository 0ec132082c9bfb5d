package io.raftify.replication.bytecode;

import io.raftify.annotation.Derived;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A command may change only replicated state, and a query nothing that a command depends on. */
@NullMarked
final class WriteRule {

    private static final Pattern CHANGES_ARGUMENT =
            Pattern.compile("java/util/(Collections|Arrays) (addAll|fill|rotate|reverse|shuffle|sort|swap)\\(");

    /** The mutators of well-known libraries, whose code is not read. */
    private static final Pattern CHANGES_LIBRARY_OBJECT = Pattern.compile(
            "(com/google/common/(collect/(?!Immutable|Fluent)|util/concurrent/Atomic)|org/apache/commons/(lang3/mutable|collections4)/|it/unimi/|org/eclipse/collections/"
                    + "|org/json/|\\S+/jackson/databind/node/|org/springframework/util/\\w*Map)\\S* (add|clear|compute|decrement|forcePut|getAnd|increment|insert|merge|put|remove|replace|retain|set|subtract|update)");

    private static final Pattern ADVANCES = Pattern.compile(
            "(java/util|kotlin/collections)/(\\S*Iterator\\S*|Enumeration|Scanner) (next|previous)(?!Index)");

    private static final Pattern LOOKS_UP =
            Pattern.compile("java/\\S+(Map|List|ThreadLocal|Reference) (get|computeIfAbsent)");

    private final Reach reach;
    private final StateFields state;
    private final Findings findings;
    private final OwnCode own;
    private final DefaultTexts texts;

    WriteRule(Reach reach, StateFields state, Findings findings) {
        this.own = new OwnCode(reach, state);
        this.texts = new DefaultTexts(reach, state);
        this.reach = reach;
        this.state = state;
        this.findings = findings;
    }

    void checkInCommand(Site site) {
        Write write = writeAt(site);
        storedBy(site, write)
                .forEach(value -> texts.in(value)
                        .forEach((conversion, type) -> findings.add(reach, Cause.DEFAULT_TEXT, conversion, type)));
        if (write == null) {
            return;
        }
        write.roots().stream()
                .filter(root -> !isState(root) && !state.isStreamed(root))
                .findFirst()
                .ifPresent(root -> {
                    boolean basic = write.direct()
                            && (site.opcode() == Opcodes.PUTSTATIC || state.isOfABean(root))
                            && own.contains(site);
                    if (state.isOfABean(root) && state.isOfABean(site.code())) {
                        findings.add(reach, Cause.UNREPLICATED_FIELD, site, write.describe(root.getName()), basic);
                    } else {
                        findings.add(reach, Cause.UNREPLICATED_OBJECT, site, write.describe(nameOf(root)), basic);
                    }
                });
        if (write.captured()) {
            findings.add(reach, Cause.UNREPLICATED_OBJECT, site, "a variable of a lambda, " + write.how());
        }
    }

    /** The values that the instruction puts into the state, or into an object of a class that the state has. */
    private List<SourceValue> storedBy(Site site, @Nullable Write write) {
        if (site instanceof Call call) {
            return write != null && write.roots().stream().anyMatch(this::isState) ? call.passed() : List.of();
        }
        Field field = reach.field(site);
        return site.opcode() == Opcodes.PUTFIELD && field != null && state.isStored(field)
                ? List.of(site.operand(0))
                : List.of();
    }

    void checkInQuery(Site site, Reach commands) {
        Write write = writeAt(site);
        if (write == null) {
            return;
        }
        Field assigned = reach.field(site);
        for (Field root : write.roots()) {
            if (isState(root)) {
                findings.add(
                        reach,
                        Cause.QUERY_WRITE,
                        site,
                        write.describe(nameOf(root)),
                        write.direct() && isMadeByABean(site));
            } else if (root.equals(assigned) && commands.reads(root)) {
                findings.add(reach, Cause.QUERY_INPUT, site, write.describe(nameOf(root)));
            }
        }
        // Where the trace is lost, as in a callback: an entity that no query creates or receives must be from the
        // state.
        if (assigned != null
                && write.roots().isEmpty()
                && (state.isImplicit(assigned.getDeclaringClass(), site.code().name())
                        || (state.isOnlyInState(assigned.getDeclaringClass())
                                && !reach.objects().graph().isInstantiated(assigned.getDeclaringClass())))
                && site.code().isThis(site.operand(1))
                && !site.code().name().startsWith("set")) {
            findings.add(reach, Cause.QUERY_WRITE, site, nameOf(assigned));
        }
    }

    /** Whether a bean's own method has the instruction, or calls the setter that has it. */
    private boolean isMadeByABean(Site write) {
        Code method = write.code();
        return state.isOfABean(method)
                || (method.name().startsWith("set")
                        && reach.callers(method).stream().anyMatch(call -> state.isOfABean(call.code())));
    }

    /** @param direct whether an assignment or a collection's own method changes a part of the root. Only that fails a start with {@code check=fail} */
    private record Write(Set<Field> roots, boolean captured, boolean direct, String how) {

        String describe(String root) {
            return root + (how.isEmpty() ? "" : ", " + how);
        }
    }

    private @Nullable Write writeAt(Site site) {
        Field field = reach.field(site);
        if (field != null && (site.opcode() == Opcodes.PUTFIELD || site.opcode() == Opcodes.PUTSTATIC)) {
            if (field.isAnnotationPresent(Derived.class)
                    || field.isSynthetic()
                    || (site.opcode() == Opcodes.PUTFIELD
                            && site.code().name().equals("<init>")
                            && site.code().isThis(site.operand(1)))) {
                return null;
            }
            return site.opcode() == Opcodes.PUTSTATIC || state.isOfABean(field) || state.contains(field)
                    ? new Write(Set.of(field), false, true, "")
                    : into(site.operand(1), "by assigning " + nameOf(field), true);
        }
        if (site.opcode() >= Opcodes.IASTORE && site.opcode() <= Opcodes.SASTORE) {
            return into(site.operand(2), "by assigning an element", true);
        }
        if (site instanceof Call call && call.is(ADVANCES)) {
            // Only an iterator that is kept in a field outlives the call.
            return new Write(
                    Trace.origins(
                                    reach,
                                    call.receiver(),
                                    origin -> origin instanceof Call lookup && lookup.is(LOOKS_UP)
                                            ? List.of(lookup.receiver())
                                            : null)
                            .stream()
                            .flatMap(read -> Stream.ofNullable(reach.field(read)))
                            .filter(reach::isLongLived)
                            .collect(Collectors.toSet()),
                    false,
                    false,
                    "by " + call.name() + "()");
        }
        if (!(site instanceof Call call)) {
            return null;
        }
        boolean ofCollection = (!call.isStatic() && call.is(LocalRule.CHANGE)) || call.is(LocalRule.KOTLIN_CHANGE);
        return ofCollection || (!call.isStatic() && call.is(CHANGES_LIBRARY_OBJECT)) || call.is(CHANGES_ARGUMENT)
                ? into(call.arguments().get(0), "by " + call.name() + "()", ofCollection && !call.isLater())
                : null;
    }

    private Write into(SourceValue object, String how, boolean direct) {
        Ownership ownership = new Ownership(reach, object, field -> state.isOfABean(field) || isState(field));
        Set<Field> roots = new LinkedHashSet<>(ownership.roots());
        // Coverage tools keep their probes in such a field.
        roots.removeIf(Field::isSynthetic);
        return new Write(roots, ownership.isCaptured(), direct && !ownership.isIndirect(), how);
    }

    private boolean isState(Field field) {
        return state.contains(field) || reach.objects().valuesOf(field).stream().anyMatch(state::holds);
    }

    static String nameOf(Field field) {
        return field.getDeclaringClass().getSimpleName() + "." + field.getName();
    }
}
