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

    private ComparedClasses() {}

    static Stream<Class<?>> in(Reach reach) {
        return reach.sites()
                .flatMap(site -> comparedAt(site).stream())
                .flatMap(value -> DeclaredTypes.of(reach, value))
                .distinct()
                .filter(type -> reach.state().users().containsKey(type) && losesEquality(type));
    }

    private static List<SourceValue> comparedAt(Site site) {
        if (site.opcode() == Opcodes.IF_ACMPEQ || site.opcode() == Opcodes.IF_ACMPNE) {
            return site.operands();
        } else if (site instanceof Call call && call.is(COMPARES_OPERANDS)) {
            return call.arguments();
        }
        return site instanceof Call call && call.is(LOOKS_UP) ? call.passed().subList(0, 1) : List.of();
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
