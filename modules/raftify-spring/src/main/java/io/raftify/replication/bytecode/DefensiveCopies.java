package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether a record's constructor makes a collection unmodifiable. */
@NullMarked
public final class DefensiveCopies {

    private static final Logger log = LoggerFactory.getLogger(DefensiveCopies.class);

    private static final Pattern UNMODIFIABLE = Pattern.compile(
            "java/util/((List|Set|Map) (copyOf|of|ofEntries)|Collections empty(List|Set|Map)|stream/Stream toList)");

    private DefensiveCopies() {}

    /** Whether the field is only assigned null or an unmodifiable copy. Assumed, with a warning, without a readable class file. */
    public static boolean protect(Field component) {
        Class<?> type = component.getDeclaringClass();
        ClassNode node;
        try {
            node = ClassFiles.withoutLines(type);
        } catch (IOException | IllegalArgumentException unreadable) {
            log.warn(
                    "{} is not checked for immutability, because its class file cannot be read: {}. Make sure that its constructor copies '{}' with copyOf.",
                    type.getName(),
                    unreadable.toString(),
                    component.getName());
            return true;
        }
        return node.methods.stream()
                .filter(method -> method.name.equals("<init>"))
                .allMatch(constructor -> assignsCopies(node, constructor, component.getName()));
    }

    private static boolean assignsCopies(ClassNode type, MethodNode constructor, String field) {
        Code code = new Code(type, constructor, new HashMap<>());
        return code.sites().stream()
                .filter(site -> site.opcode() == Opcodes.PUTFIELD
                        && site.instruction() instanceof FieldInsnNode put
                        && put.owner.equals(type.name)
                        && put.name.equals(field))
                .flatMap(site -> site.operand(0).insns.stream())
                .allMatch(DefensiveCopies::isUnmodifiable);
    }

    private static boolean isUnmodifiable(AbstractInsnNode source) {
        return source.getOpcode() == Opcodes.ACONST_NULL
                || (source instanceof MethodInsnNode call
                        && UNMODIFIABLE.matcher(call.owner + " " + call.name).matches());
    }
}
