package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.kotlin.KotlinTypes;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Deserialization finds a constant only in a final field of its class, a supertype or the enclosing class. */
@NullMarked
record ConstantRule(Reach reach, Findings findings) {

    void check(Site use) {
        usedAsAWhole(use).stream()
                .flatMap(reach::sources)
                .filter(read -> read.opcode() == Opcodes.GETSTATIC)
                .forEach(read -> {
                    Field field = reach.field(read);
                    if (field == null || !reach.state().users().containsKey(field.getType())) {
                        return;
                    }
                    if ((use.opcode() == Opcodes.IF_ACMPEQ || use.opcode() == Opcodes.IF_ACMPNE)
                            && becomesEqualCopy(field)
                            && !alsoCallsEquals(use.code(), field)) {
                        findings.add(Cause.VALUE_IDENTITY, read, WriteRule.nameOf(field));
                    } else if (losesIdentity(field, false)) {
                        findings.add(Cause.LOOSE_CONSTANT, read, WriteRule.nameOf(field));
                    }
                });
    }

    /** Only heap state keeps the identity of a constant whose class has {@code equals}. */
    private boolean becomesEqualCopy(Field constant) {
        Class<?> type = constant.getType();
        return type.isRecord()
                || (Classes.hasEquals(type)
                        && !type.isEnum()
                        && !KotlinTypes.isObject(type)
                        && (reach.state().isInTrees(type) || losesIdentity(constant, true)));
    }

    /** The comparison of identities is then only a shortcut. */
    private boolean alsoCallsEquals(Code method, Field constant) {
        return method.calls()
                .filter(call -> call.name().equals("equals"))
                .flatMap(call -> call.arguments().stream())
                .flatMap(reach::sources)
                .anyMatch(read -> constant.equals(reach.field(read)));
    }

    /** The values that the instruction compares or passes on. Reading the content of a constant is harmless. */
    private static List<SourceValue> usedAsAWhole(Site site) {
        if (site instanceof Call call) {
            return call.name().equals("equals") ? call.arguments() : call.passed();
        }
        return switch (site.opcode()) {
            case Opcodes.IF_ACMPEQ, Opcodes.IF_ACMPNE -> List.of(site.operand(0), site.operand(1));
            case Opcodes.PUTFIELD, Opcodes.ARETURN, Opcodes.AASTORE -> List.of(site.operand(0));
            default -> List.of();
        };
    }

    /** A field that only repeats another constant is as good as that one. */
    private boolean losesIdentity(Field field, boolean withEquals) {
        Class<?> holder = field.getDeclaringClass();
        return !holder.isEnum()
                && reach.assignedValues(field)
                        .filter(value -> value.opcode() != Opcodes.GETSTATIC)
                        .<Class<?>>map(value -> value.instruction() instanceof TypeInsnNode created
                                ? Classes.load(holder, created.desc)
                                : field.getType())
                        .filter(type -> !type.isInterface() && Classes.hasEquals(type) == withEquals)
                        .anyMatch(type -> !Modifier.isFinal(field.getModifiers())
                                || !(holder.isAssignableFrom(type) || holder == type.getDeclaringClass()));
    }
}
