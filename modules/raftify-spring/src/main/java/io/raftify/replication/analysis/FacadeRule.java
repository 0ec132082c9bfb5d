package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** During a command, a generated subclass can stand in for a JDK collection of the state. Its identity and its class would show that. */
@NullMarked
record FacadeRule(Reach reach, StateWrites writes, Findings findings) {

    private static final Pattern GETS_ELEMENT =
            Pattern.compile("(java/util|kotlin/collections)/\\S+ (get|getValue|getOrDefault|computeIfAbsent)\\(");

    void check(Site site) {
        if (site.opcode() == Opcodes.IF_ACMPEQ || site.opcode() == Opcodes.IF_ACMPNE) {
            if (isCollection(site.operand(0))
                    && isCollection(site.operand(1))
                    && !alsoCallsEquals(site.code())
                    && writes.mayBeState(site.operand(0))
                    && writes.mayBeState(site.operand(1))) {
                findings.add(Cause.COLLECTION_IDENTITY, site, "==");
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

    /** The comparison of identities is then only a shortcut. */
    private boolean alsoCallsEquals(Code method) {
        return method.calls()
                .anyMatch(call -> call.name().matches("equals|areEqual")
                        && !call.arguments().isEmpty()
                        && isCollection(call.arguments().get(0)));
    }

    private boolean isCollection(SourceValue value) {
        return reach.sources(value).anyMatch(this::yieldsCollection);
    }

    private boolean yieldsCollection(Site source) {
        if (source instanceof Call call && !call.arguments().isEmpty() && call.is(GETS_ELEMENT)) {
            SourceValue container = call.arguments().get(0);
            if (reach.fields(reach.sources(container)).anyMatch(FacadeRule::holdsCollections)) {
                return true;
            }
        }
        return declaredTypesOf(source)
                .filter(type ->
                        type.getSort() == Type.OBJECT && type.getInternalName().startsWith("java/util/"))
                .flatMap(type -> reach.load(source.code(), type.getInternalName()).stream())
                .anyMatch(FacadeRule::isJdkCollection);
    }

    /** A generic method declares {@code Object}, and the cast that follows it has the type. */
    private static Stream<Type> declaredTypesOf(Site source) {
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
        return instruction instanceof VarInsnNode argument
                ? Stream.of(source.code().typeOfArgument(argument.var))
                : Stream.empty();
    }

    private static boolean holdsCollections(Field field) {
        ResolvableType type = ResolvableType.forField(field);
        ResolvableType element = Map.class.isAssignableFrom(field.getType())
                ? type.asMap().getGeneric(1)
                : type.asCollection().getGeneric(0);
        return isJdkCollection(element.toClass());
    }

    private static boolean isJdkCollection(Class<?> type) {
        return type.getName().startsWith("java.util.")
                && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
    }
}
