package io.raftify.replication.analysis;

import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds the statements that give a field its content. A statement begins where the operand stack is empty. */
@NullMarked
final class FieldStatements {

    private FieldStatements() {}

    /** The instructions of the statements that assign the field or, in a constructor, call a method on it. */
    static List<AbstractInsnNode> filling(Field field, Code method) {
        List<Site> all = method.sites();
        List<AbstractInsnNode> found = new ArrayList<>();
        for (int at = 0; at < all.size(); at++) {
            Site site = all.get(at);
            boolean assigns = site.isAssignment();
            // With only its owner on the stack, the field is the receiver of the call.
            if (uses(site.instruction(), field)
                    && (assigns
                            || (method.name().equals("<init>") && site.before().getStackSize() == 1))) {
                all.subList(boundary(all, at, -1), boundary(all, at, 1)).forEach(each -> found.add(each.instruction()));
            }
        }
        return found;
    }

    static boolean uses(AbstractInsnNode instruction, Field field) {
        return instruction instanceof FieldInsnNode access && access.name.equals(field.getName());
    }

    private static int boundary(List<Site> sites, int from, int step) {
        int at = from;
        while (at > 0 && at < sites.size() && sites.get(at).before().getStackSize() > 0) {
            at += step;
        }
        return at;
    }
}
