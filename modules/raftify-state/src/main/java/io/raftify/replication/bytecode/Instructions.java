package io.raftify.replication.bytecode;

import io.raftify.asm.Handle;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import java.lang.reflect.Field;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.asm.Type;

/** Recognizes single instructions, for the analyses that do not need to know where values come from. */
@NullMarked
public final class Instructions {

    private Instructions() {}

    public static Stream<AbstractInsnNode> of(MethodNode method) {
        return Stream.of(method.instructions.toArray());
    }

    /** The methods of the class itself whose name and descriptor begin with this text. */
    public static Stream<MethodNode> methods(ClassNode owner, String beginning) {
        return owner.methods.stream()
                .filter(method -> beginning.startsWith(method.name) || method.name.startsWith(beginning))
                .filter(method -> (method.name + method.desc).startsWith(beginning));
    }

    /** The method that a call names, or those that a lambda or a method reference names. */
    public static Stream<Handle> targets(AbstractInsnNode instruction) {
        if (instruction instanceof InvokeDynamicInsnNode dynamic) {
            return Stream.of(dynamic.bsmArgs).filter(Handle.class::isInstance).map(Handle.class::cast);
        }
        return instruction instanceof MethodInsnNode call ? Stream.of(target(call)) : Stream.empty();
    }

    public static Handle target(MethodInsnNode call) {
        int kind = switch (call.getOpcode()) {
            case Opcodes.INVOKESTATIC -> Opcodes.H_INVOKESTATIC;
            case Opcodes.INVOKESPECIAL -> Opcodes.H_INVOKESPECIAL;
            default -> Opcodes.H_INVOKEVIRTUAL;
        };
        return new Handle(kind, call.owner, call.name, call.desc, call.itf);
    }

    public static boolean isAssignment(AbstractInsnNode instruction) {
        return instruction.getOpcode() == Opcodes.PUTFIELD || instruction.getOpcode() == Opcodes.PUTSTATIC;
    }

    /** Whether the instruction assigns the field, and names the class that declares it. */
    public static boolean assigns(AbstractInsnNode instruction, Field field) {
        return instruction instanceof FieldInsnNode write
                && isAssignment(write)
                && write.name.equals(field.getName())
                && write.owner.equals(Type.getInternalName(field.getDeclaringClass()));
    }

    /** Whether it is the body that the compiler generates for a method of a record, such as {@code equals}. */
    static boolean isOfGeneratedMethod(AbstractInsnNode instruction) {
        return instruction instanceof InvokeDynamicInsnNode call
                && call.bsm.getOwner().equals("java/lang/runtime/ObjectMethods");
    }

    /** The methods of these classes that the method calls by the name of one of them. */
    static Stream<MethodNode> calledBy(MethodNode method, List<ClassNode> levels) {
        return of(method)
                .filter(MethodInsnNode.class::isInstance)
                .map(MethodInsnNode.class::cast)
                .filter(call -> levels.stream().anyMatch(level -> level.name.equals(call.owner)))
                .flatMap(call -> levels.stream()
                        .filter(level -> level.name.equals(call.owner) || !call.name.equals("<init>"))
                        .flatMap(level -> methods(level, call.name + call.desc)));
    }
}
