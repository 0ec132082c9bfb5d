package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A command may change only replicated state, and a query nothing that a command depends on. */
@NullMarked
record WriteRule(Reach reach, Findings findings) {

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

    private static final Pattern ENQUEUES = Pattern.compile("\\S+(Queue|Deque) (add|offer|push|put)");

    void checkInCommand(Site site, DefaultTexts texts, HarmlessWrites harmless) {
        Write write = writeAt(reach, site, field -> isRoot(field) || harmless.allows(field));
        storedBy(site, write).forEach(value -> texts.check(value, findings));
        if (write == null) {
            return;
        }
        write.roots().stream()
                .filter(root -> !isState(root) && !reach.state().isStreamed(root) && !harmless.allows(root))
                .findFirst()
                .ifPresent(root -> {
                    if (site instanceof Call call && call.is(ENQUEUES)) {
                        findings.add(Cause.UNREPLICATED_QUEUE, site, write.describe(nameOf(root)));
                    } else if (site instanceof Call call && SinkRule.emits(call)) {
                        findings.add(Cause.SINK, site, write.describe(nameOf(root)));
                    } else if (reach.state().isOfABean(root) && reach.state().isOfABean(site.code())) {
                        findings.add(Cause.UNREPLICATED_FIELD, site, write.describe(root.getName()));
                    } else {
                        findings.add(Cause.UNREPLICATED_OBJECT, site, write.describe(nameOf(root)));
                    }
                });
        if (write.captured()) {
            findings.add(Cause.UNREPLICATED_OBJECT, site, "a variable of a lambda, " + write.how());
        }
    }

    /** The values that the instruction puts into the state, or into an object of a class that the state has. */
    private List<SourceValue> storedBy(Site site, @Nullable Write write) {
        if (site instanceof Call call) {
            return write != null && write.roots().stream().anyMatch(this::isState) ? call.passed() : List.of();
        }
        Field field = reach.field(site);
        return site.opcode() == Opcodes.PUTFIELD
                        && field != null
                        && reach.state().isStored(field)
                ? List.of(site.operand(0))
                : List.of();
    }

    void checkInQuery(Site site, Reach commands) {
        Write write = writeAt(reach, site, this::isRoot);
        if (write == null) {
            return;
        }
        changedState(site, write).forEach(change -> findings.add(Cause.QUERY_WRITE, site, change));
        Field assigned = reach.field(site);
        if (assigned != null && write.roots().contains(assigned) && !isState(assigned) && commands.reads(assigned)) {
            findings.add(Cause.QUERY_INPUT, site, write.describe(nameOf(assigned)));
        }
    }

    /** Describes each part of the state that the instruction changes, in code that should only read. */
    Stream<String> changedState(Site site) {
        return Stream.ofNullable(writeAt(reach, site, this::isRoot)).flatMap(write -> changedState(site, write));
    }

    private Stream<String> changedState(Site site, Write write) {
        if (write.roots().isEmpty()) {
            return fieldsChangedAt(site)
                    .filter(field -> isOfAnEntityInState(field, site.code().name()))
                    .map(WriteRule::nameOf);
        }
        return write.roots().stream()
                .filter(root -> isState(root) && !reach.state().isReviewed(root, Cause.QUERY_WRITE.kind()))
                .map(root -> write.describe(nameOf(root)));
    }

    /** The field of its own object that the write assigns, or the fields that hold the collection or array which it changes. */
    private Stream<Field> fieldsChangedAt(Site write) {
        if (write.isAssignment()) {
            return reach.fields(Stream.of(write).filter(site -> site.code().isThis(site.receiver())));
        }
        SourceValue container = write instanceof Call call ? call.arguments().getFirst() : write.operand(2);
        Trace trace = Trace.inMethod(reach, container, List.of());
        List<Site> sources = new ArrayList<>();
        for (Trace.Step step = trace.next(); step != null; step = trace.next()) {
            sources.add(step.site());
        }
        return reach.fields(sources.stream())
                .filter(field -> reach.state().isStored(field) && !field.isAnnotationPresent(Derived.class));
    }

    /** The trace can be lost, as in a callback. An entity that the code neither creates nor receives must be from the state. */
    private boolean isOfAnEntityInState(Field field, String method) {
        Class<?> entity = field.getDeclaringClass();
        return (reach.state().isImplicit(entity, method)
                        || (reach.state().isOnlyInState(entity)
                                && !reach.objects().graph().isInstantiated(entity)))
                && !method.startsWith("set");
    }

    private record Write(Set<Field> roots, boolean captured, String how) {

        String describe(String root) {
            return root + (how.isEmpty() ? "" : ", " + how);
        }
    }

    /** The static or accepted fields whose content the instruction changes. */
    static Set<Field> rootsChangedAt(Reach reach, Site site, Predicate<Field> isRoot) {
        Write write = writeAt(reach, site, isRoot);
        return write == null ? Set.of() : write.roots();
    }

    private static @Nullable Write writeAt(Reach reach, Site site, Predicate<Field> isRoot) {
        Field field = reach.field(site);
        if (field != null && site.isAssignment()) {
            if (isNoChange(site, field)) {
                return null;
            }
            return isGlobal(field)
                            || reach.state().isOfABean(field)
                            || reach.state().contains(field)
                    ? new Write(Set.of(field), false, "")
                    : into(reach, site.operand(1), isRoot, "by assigning " + nameOf(field));
        }
        if (site.opcode() >= Opcodes.IASTORE && site.opcode() <= Opcodes.SASTORE) {
            return into(reach, site.operand(2), isRoot, "by assigning an element");
        }
        if (site instanceof Call call && call.is(ADVANCES)) {
            // Only an iterator that is kept in a field outlives the call.
            Stream<Field> holders = Trace.fields(reach, call.receiver(), lookup -> lookup.is(LOOKS_UP));
            Set<Field> roots = holders.filter(reach::isLongLived).collect(Collectors.toSet());
            return new Write(roots, false, "by " + call.name() + "()");
        }
        if (site instanceof Call call && changesFirstArgument(call)) {
            return into(reach, call.arguments().get(0), isRoot, "by " + call.name() + "()");
        }
        return null;
    }

    /** Whether the assignment only initializes an object, or sets a field that holds no data. */
    static boolean isNoChange(Site assignment, Field field) {
        return field.isAnnotationPresent(Derived.class)
                || field.isSynthetic()
                || (assignment.opcode() == Opcodes.PUTFIELD
                        && assignment.code().name().equals("<init>")
                        && assignment.code().isThis(assignment.receiver()));
    }

    /** Whether the call is a known mutator of a library. The receiver counts as the first argument. */
    static boolean changesFirstArgument(Call call) {
        return changesCollection(call)
                || (!call.isStatic() && call.is(CHANGES_LIBRARY_OBJECT))
                || call.is(CHANGES_ARGUMENT);
    }

    private static boolean changesCollection(Call call) {
        return (!call.isStatic() && call.is(LocalRule.CHANGE)) || call.is(LocalRule.KOTLIN_CHANGE);
    }

    private static Write into(Reach reach, SourceValue object, Predicate<Field> isRoot, String how) {
        Ownership ownership = new Ownership(reach, object, isRoot);
        Set<Field> roots = new LinkedHashSet<>(ownership.roots());
        // Coverage tools keep their probes in such a field.
        roots.removeIf(Field::isSynthetic);
        return new Write(roots, ownership.isCaptured(), how);
    }

    private boolean isRoot(Field field) {
        return isGlobal(field) || reach.state().isOfABean(field) || isState(field);
    }

    /** Whether the field belongs to the JVM. The state holds only the name of an enum constant, and not its fields. */
    static boolean isGlobal(Field field) {
        return Modifier.isStatic(field.getModifiers()) || Enum.class.isAssignableFrom(field.getDeclaringClass());
    }

    private boolean isState(Field field) {
        return reach.isState(field);
    }

    static String nameOf(Field field) {
        return field.getDeclaringClass().getSimpleName() + "." + field.getName();
    }
}
