package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Finds the classes that the source code declares for a value, as far as the bytecode shows them. */
@NullMarked
final class DeclaredTypes {

    private static final Pattern GETS_ELEMENT =
            Pattern.compile("((java/util|kotlin/collections)/\\S+|io/raftify/replication/StoredMap) "
                    + "(get|getFirst|getLast|getValue|getOrDefault|computeIfAbsent)\\(");

    private DeclaredTypes() {}

    static Stream<Class<?>> of(Reach reach, SourceValue value) {
        return reach.sources(value).flatMap(source -> Stream.concat(ofElement(reach, source), named(reach, source)));
    }

    /** The element of a container in a field has the type that the field declares. */
    private static Stream<Class<?>> ofElement(Reach reach, Site source) {
        Stream<SourceValue> container = Stream.empty();
        if (source.opcode() == Opcodes.AALOAD) {
            container = Stream.of(source.operand(1));
        } else if (source instanceof Call call && call.is(GETS_ELEMENT)) {
            container = call.arguments().stream().limit(1);
        }
        return reach.fields(container.flatMap(reach::sources))
                .map(field -> elementOf(ResolvableType.forField(field)).toClass());
    }

    /** The elements of a map are its values. */
    static ResolvableType elementOf(ResolvableType type) {
        if (type.isArray()) {
            return type.getComponentType();
        }
        return Map.class.isAssignableFrom(type.toClass())
                ? type.asMap().getGeneric(1)
                : type.asCollection().getGeneric(0);
    }

    private static Stream<Class<?>> named(Reach reach, Site source) {
        return typesOf(source)
                .filter(type -> type.getSort() == Type.OBJECT)
                .flatMap(type -> reach.load(source.code(), type.getInternalName()).stream());
    }

    /** A generic method declares {@code Object}, and the cast that follows it has the type. */
    private static Stream<Type> typesOf(Site source) {
        AbstractInsnNode instruction = source.instruction();
        if (instruction.getNext() instanceof TypeInsnNode cast && cast.getOpcode() == Opcodes.CHECKCAST) {
            return Stream.of(Type.getObjectType(cast.desc));
        }
        if (source instanceof Call call) {
            return Stream.of(Type.getReturnType(call.descriptor()));
        }
        if (instruction instanceof FieldInsnNode field) {
            return Stream.of(Type.getType(field.desc));
        }
        if (instruction instanceof LdcInsnNode constant && constant.cst instanceof String) {
            return Stream.of(Type.getType(String.class));
        }
        return instruction instanceof VarInsnNode argument
                ? Stream.of(source.code().typeOfArgument(argument.var))
                : Stream.empty();
    }
}
