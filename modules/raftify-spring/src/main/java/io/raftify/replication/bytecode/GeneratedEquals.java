package io.raftify.replication.bytecode;

import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the {@code equals} method that the compiler generates for a record from a handwritten one, which reflection cannot.
 *
 * @since 0.1.0
 */
@NullMarked
public final class GeneratedEquals {

    private GeneratedEquals() {}

    /** False also if the class file cannot be read. */
    public static boolean isIn(Class<?> record) {
        ClassNode node;
        try {
            node = ClassFiles.withoutLines(record);
        } catch (IOException | IllegalArgumentException unreadable) {
            return false;
        }
        return node.methods.stream()
                .filter(method -> method.name.equals("equals"))
                .flatMap(method -> Arrays.stream(method.instructions.toArray()))
                .anyMatch(instruction -> instruction instanceof InvokeDynamicInsnNode call
                        && call.bsm.getOwner().equals("java/lang/runtime/ObjectMethods"));
    }
}
