package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** During a command, a generated subclass can stand in for a JDK collection of the state. Its identity and its class would show that. */
@NullMarked
record FacadeRule(Reach reach, StateWrites writes, Findings findings) {

    private static final Pattern TAKES_KEY = Pattern.compile(
            "java/util/\\w*(Map|Set) (add|compute\\w*|contains(Key)?|get\\w*|merge|put\\w*|remove)\\(Ljava/lang/Object;");

    void check(Site site) {
        if (site.opcode() == Opcodes.IF_ACMPEQ || site.opcode() == Opcodes.IF_ACMPNE) {
            if (comparesCollections(site.operand(0), site.operand(1)) && !alsoCallsEquals(site)) {
                findings.add(Cause.COLLECTION_IDENTITY, site, "==");
            }
        } else if (site instanceof Call call && call.is(TAKES_KEY)) {
            SourceValue key = call.passed().getFirst();
            if (isCollection(key) && isIdentityMap(call.receiver()) && writes.mayBeState(key)) {
                findings.add(Cause.COLLECTION_IDENTITY, site, "the keys of an IdentityHashMap");
            }
        } else if (site instanceof Call call
                && call.name().equals("getClass")
                && call.passed().isEmpty()
                && isCollection(call.receiver())
                && !LoggedValues.isOnlyLogged(reach, call)
                && writes.mayBeState(call.receiver())) {
            findings.add(Cause.COLLECTION_CLASS, site, "getClass()");
        }
    }

    /** A generic method declares its operands as {@code Object}. It compares collections if a caller passes one. */
    private boolean comparesCollections(SourceValue one, SourceValue other) {
        return mayBeCollection(one)
                && mayBeCollection(other)
                && (getsCollection(one) || getsCollection(other))
                && writes.mayBeState(one)
                && writes.mayBeState(other);
    }

    /** The comparison of identities is then only a shortcut. */
    private boolean alsoCallsEquals(Site comparison) {
        Set<Set<Object>> compared = namesOf(List.of(comparison.operand(0), comparison.operand(1)));
        return comparison
                .code()
                .calls()
                .anyMatch(call -> call.name().matches("equals|areEqual")
                        && namesOf(call.arguments()).equals(compared));
    }

    /** Two reads of one field, and two calls of one getter, have the same name. */
    private Set<Set<Object>> namesOf(List<SourceValue> values) {
        return values.stream()
                .map(value -> reach.sources(value).map(this::nameOf).collect(Collectors.toSet()))
                .collect(Collectors.toSet());
    }

    private Object nameOf(Site source) {
        Object field = reach.field(source);
        if (field != null) {
            return field;
        }
        return source instanceof Call call ? call.key() : source.instruction();
    }

    private boolean isIdentityMap(SourceValue map) {
        return new Trace(reach, map)
                .origins(call -> call.owner().equals("java/util/Collections")).stream()
                        .anyMatch(origin -> origin.instruction() instanceof TypeInsnNode created
                                && created.desc.equals("java/util/IdentityHashMap"));
    }

    private boolean isCollection(SourceValue value) {
        return DeclaredTypes.of(reach, value).anyMatch(FacadeRule::isJdkCollection);
    }

    private boolean mayBeCollection(SourceValue value) {
        return isCollection(value)
                || DeclaredTypes.of(reach, value).anyMatch(type -> type == Object.class || type == Iterable.class);
    }

    private boolean getsCollection(SourceValue value) {
        Trace trace = new Trace(reach, value);
        for (Trace.Step step = trace.next(); step != null; step = trace.next()) {
            if (isCollection(new SourceValue(1, step.site().instruction()))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isJdkCollection(Class<?> type) {
        return type.getName().startsWith("java.util.")
                && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
    }
}
