package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.Constants;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds the classes of the state whose objects the code compares, although a restart turns each into a copy that does not equal it. */
@NullMarked
final class ComparedClasses {

    private static final Pattern COMPARES_OPERANDS = Pattern.compile("\\S+ (equals|areEqual)\\(");
    private static final Pattern LOOKS_UP = Pattern.compile(
            "java/util/(\\S+ (indexOf|lastIndexOf|contains\\w*|remove)|\\S*Map (get|put|merge|compute)\\w*"
                    + "|\\S*Set add)\\(Ljava/lang/Object;");

    private final Reach reach;
    private final Places places;

    ComparedClasses(Reach reach) {
        this.reach = reach;
        this.places = new Places(reach);
    }

    Stream<Class<?>> find() {
        return reach.sites().flatMap(this::comparedAt);
    }

    private Stream<Class<?>> comparedAt(Site site) {
        if (site instanceof Call call && call.is(LOOKS_UP)) {
            // A lookup of what a container of the state has just handed out finds that very object.
            SourceValue sought = call.passed().getFirst();
            return typesOf(List.of(sought)).filter(_ -> isInState(sought) != isInState(call.receiver()));
        }
        boolean compares = site.opcode() == Opcodes.IF_ACMPEQ
                || site.opcode() == Opcodes.IF_ACMPNE
                || (site instanceof Call call && call.is(COMPARES_OPERANDS));
        return compares
                ? typesOf(site.operands()).filter(_ -> site.operands().stream().anyMatch(this::isInState))
                : Stream.empty();
    }

    private Stream<Class<?>> typesOf(List<SourceValue> values) {
        return values.stream()
                .flatMap(value -> DeclaredTypes.of(reach, value))
                .filter(type -> reach.state().users().containsKey(type) && losesEquality(type));
    }

    private boolean isInState(SourceValue value) {
        return places.of(value, List.of()).stream()
                .anyMatch(place -> reach.state().isStored(place.field()));
    }

    /** If the class has constants of its own, a collection is likely to list those, and they keep their identity. */
    private static boolean losesEquality(Class<?> type) {
        return !Modifier.isAbstract(type.getModifiers())
                && !Classes.hasEquals(type)
                && !type.isEnum()
                && !KotlinTypes.isObject(type)
                && !Constants.areDeclaredFor(type);
    }
}
