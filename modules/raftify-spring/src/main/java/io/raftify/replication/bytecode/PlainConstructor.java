package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.IincInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.VarInsnNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the canonical constructor of a record keeps its arguments as they are. It may check them.
 *
 * @since 0.1.0
 */
@NullMarked
public final class PlainConstructor {

    private PlainConstructor() {}

    /**
     * The first field that may get another value than its argument; null if there is none.
     *
     * @param fields of the class itself, in the order of the constructor's parameters
     * @throws IOException if the class file cannot be read
     */
    public static @Nullable String changedField(Class<?> record, List<Field> fields) throws IOException {
        Map<Integer, String> bySlot = new HashMap<>();
        int slot = 1;
        for (Field component : fields) {
            bySlot.put(slot, component.getName());
            slot += Type.getType(component.getType()).getSize();
        }
        for (AbstractInsnNode instruction : canonical(record, fields).instructions) {
            String changed = changedBy(instruction, bySlot, Type.getInternalName(record));
            if (changed != null) {
                return changed;
            }
        }
        return null;
    }

    private static @Nullable String changedBy(AbstractInsnNode instruction, Map<Integer, String> bySlot, String owner) {
        if (instruction instanceof IincInsnNode increment) {
            return bySlot.get(increment.var);
        }
        if (instruction instanceof VarInsnNode store && store.getOpcode() >= Opcodes.ISTORE) {
            return bySlot.get(store.var);
        }
        if (instruction instanceof FieldInsnNode field
                && field.getOpcode() == Opcodes.PUTFIELD
                && field.owner.equals(owner)) {
            // Without debug information, a label in between is the target of a jump.
            boolean plain = field.getPrevious() instanceof VarInsnNode load && field.name.equals(bySlot.get(load.var));
            return plain ? null : field.name;
        }
        return null;
    }

    private static MethodNode canonical(Class<?> record, List<Field> fields) throws IOException {
        ClassNode node;
        try {
            node = ClassFiles.withoutLines(record);
        } catch (IllegalArgumentException unreadable) {
            throw new IOException(unreadable);
        }
        String descriptor = Type.getMethodDescriptor(
                Type.VOID_TYPE,
                fields.stream()
                        .map(component -> Type.getType(component.getType()))
                        .toArray(Type[]::new));
        return node.methods.stream()
                .filter(method -> method.name.equals("<init>") && method.desc.equals(descriptor))
                .findFirst()
                .orElseThrow(() -> new IOException("It has no canonical constructor"));
    }
}
