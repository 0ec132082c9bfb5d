package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.KotlinInitializer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Kotlin evaluates default arguments in a synthetic method. Each caller passes a constant mask with a bit for each argument that it omits,
 * and the method evaluates a default under {@code if ((mask & bit) != 0)}.
 */
@NullMarked
final class KotlinDefaults {

    private KotlinDefaults() {}

    /** Whether the instruction belongs to the default of an argument that all callers pass. */
    static boolean isNeverEvaluated(Reach reach, Site site) {
        Code method = site.code();
        if (!method.isKotlin() || !method.is(Opcodes.ACC_SYNTHETIC) || !reach.isOnlyCalledDirectly(site)) {
            return false;
        }
        List<Call> callers = reach.callers(method);
        return !callers.isEmpty()
                && method.sites().stream()
                        .filter(test -> test.opcode() == Opcodes.IAND && guards(test, site))
                        .anyMatch(test -> callers.stream().allMatch(call -> clearsBit(call, test)));
    }

    private static boolean guards(Site test, Site site) {
        if (test.instruction().getNext() instanceof JumpInsnNode skip && skip.getOpcode() == Opcodes.IFEQ) {
            for (AbstractInsnNode each = skip; each != null && !each.equals(skip.label); each = each.getNext()) {
                if (each.equals(site.instruction())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean clearsBit(Call call, Site test) {
        return test.operand(1).insns.stream()
                .allMatch(source -> source instanceof VarInsnNode mask
                        && (possibleBits(call.arguments().get(mask.var)) & possibleBits(test.operand(0))) == 0);
    }

    /** A value that is not a constant may have any bit set. */
    private static int possibleBits(SourceValue value) {
        return value.insns.stream()
                .mapToInt(source -> KotlinInitializer.literal(source) instanceof Integer constant ? constant : -1)
                .reduce((first, second) -> first | second)
                .orElse(-1);
    }
}
