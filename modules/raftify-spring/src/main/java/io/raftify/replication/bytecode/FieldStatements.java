package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.analysis.Analyzer;
import io.raftify.asm.tree.analysis.AnalyzerException;
import io.raftify.asm.tree.analysis.BasicInterpreter;
import io.raftify.asm.tree.analysis.Frame;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the statements that give a field its content. A statement begins where the operand stack is empty. */
@NullMarked
final class FieldStatements {

    private FieldStatements() {}

    /** The instructions of the statements that assign the field or, in a constructor, call a method on it. */
    static List<AbstractInsnNode> filling(Field field, MethodNode method) {
        List<AbstractInsnNode> all = List.of(method.instructions.toArray());
        List<AbstractInsnNode> found = new ArrayList<>();
        @Nullable Frame<?>[] frames = null;
        for (int at = 0; at < all.size(); at++) {
            if (!(all.get(at) instanceof FieldInsnNode access) || !access.name.equals(field.getName())) {
                continue;
            }
            boolean assigns = access.getOpcode() == Opcodes.PUTFIELD || access.getOpcode() == Opcodes.PUTSTATIC;
            if (!assigns && !method.name.equals("<init>")) {
                continue;
            }
            frames = frames == null ? analyze(field.getDeclaringClass(), method) : frames;
            // With only its owner on the stack, the field is the receiver of the call.
            if (assigns || depth(frames[at]) == 1) {
                found.addAll(all.subList(boundary(frames, at, -1), boundary(frames, at, 1)));
            }
        }
        return found;
    }

    private static int boundary(@Nullable Frame<?>[] frames, int from, int step) {
        int at = from;
        while (at > 0 && at < frames.length && depth(frames[at]) > 0) {
            at += step;
        }
        return at;
    }

    /** Unreachable code has no frame. */
    private static int depth(@Nullable Frame<?> frame) {
        return frame == null ? 0 : frame.getStackSize();
    }

    private static @Nullable Frame<?>[] analyze(Class<?> owner, MethodNode method) {
        try {
            return new Analyzer<>(new BasicInterpreter()).analyze(Type.getInternalName(owner), method);
        } catch (AnalyzerException malformed) {
            throw new UnknownReachException(owner.getName() + "." + method.name + " cannot be analyzed");
        }
    }
}
