package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Walk;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.ClassUtils;

/** Finds a command that computes a hash which includes that of an enum constant. A hash table may use one, because it hides the number. */
@NullMarked
record EnumHashRule(Reach reach, Findings findings) {

    private static final Pattern OF_RECEIVER = Pattern.compile("\\S+ hashCode\\(\\)I");
    private static final Pattern OF_ARGUMENT = Pattern.compile("java/util/Objects hashCode\\(");
    private static final Pattern OF_ARGUMENTS = Pattern.compile("java/util/Objects hash\\(");
    private static final Set<String> METHODS_OF_OBJECT = Set.of("hashCode", "equals", "toString");

    void check(Call call) {
        // InputRule reports the call on the constant itself.
        Stream<Class<?>> hashed = typesHashedBy(call).filter(type -> !(type.isEnum() && call.is(OF_RECEIVER)));
        if (Walk.<Class<?>>stream(hashed, this::partsOfHash).anyMatch(Class::isEnum)
                && !servesMethodOfObject(call.code())
                && !LoggedValues.isOnlyLogged(reach, call)) {
            findings.add(Cause.IDENTITY, call, call.describe() + ", which includes the hash code of an enum constant");
        }
    }

    private boolean servesMethodOfObject(Code method) {
        return METHODS_OF_OBJECT.contains(method.name())
                || reach.callers(method).stream()
                        .map(caller -> METHODS_OF_OBJECT.contains(caller.code().name()))
                        .reduce(Boolean::logicalAnd)
                        .orElse(false);
    }

    private Stream<Class<?>> typesHashedBy(Call call) {
        return valuesHashedBy(call).flatMap(this::typesOf);
    }

    private Stream<Class<?>> typesOf(SourceValue value) {
        Stream<Class<?>> created = reach.sources(value)
                .filter(source -> source.opcode() == Opcodes.NEW)
                .flatMap(source -> reach.load(source.code(), ((TypeInsnNode) source.instruction()).desc).stream());
        return Stream.concat(created, DeclaredTypes.of(reach, value));
    }

    private static Stream<SourceValue> valuesHashedBy(Call call) {
        if (call.is(OF_ARGUMENTS)) {
            return call.code().sites().stream()
                    .filter(store -> store.opcode() == Opcodes.AASTORE)
                    .filter(store -> store.operand(2).insns.equals(call.passed().getFirst().insns))
                    .map(store -> store.operand(0));
        }
        return call.is(OF_RECEIVER) || call.is(OF_ARGUMENT)
                ? call.arguments().stream().limit(1)
                : Stream.empty();
    }

    /** The compiler makes the method of a record final. A method that is written by hand may use only some of the fields. */
    private Stream<Class<?>> partsOfHash(Class<?> type) {
        if (!reach.applicationCode().contains(type) || type.isInterface()) {
            return Stream.empty();
        }
        Method hashCode = ClassUtils.getMethod(type, "hashCode");
        if (type.isRecord() && Modifier.isFinal(hashCode.getModifiers())) {
            return ClassModel.of(type).instanceFields().stream().flatMap(ApplicationCode::classesIn);
        }
        Stream<Code> body = reach.applicationCode().contains(hashCode.getDeclaringClass())
                ? reach.files().code(hashCode)
                : Stream.empty();
        return Walk.<Code>stream(body, this::helpersOf).flatMap(Code::calls).flatMap(this::typesHashedBy);
    }

    private Stream<Code> helpersOf(Code method) {
        return method.calls()
                .filter(call -> call.owner().equals(method.owner().name))
                .flatMap(call -> reach.targets(call).stream());
    }
}
