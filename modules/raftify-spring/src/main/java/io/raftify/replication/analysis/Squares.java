package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import org.jspecify.annotations.NullMarked;

/** Recognizes {@code Math.pow(x, 2)}. The JVM computes it as {@code x * x}, which has the same result on every processor. */
@NullMarked
final class Squares {

    private static final Double TWO = 2.0;

    private Squares() {}

    static boolean isSquare(Reach reach, Call call) {
        return call.key().equals("java/lang/Math pow(DD)D")
                && isTwo(reach, call.passed().get(1));
    }

    private static boolean isTwo(Reach reach, SourceValue value) {
        return !value.insns.isEmpty() && reach.sources(value).allMatch(source -> yieldsTwo(reach, source));
    }

    private static boolean yieldsTwo(Reach reach, Site source) {
        return switch (source.opcode()) {
            case Opcodes.ICONST_2 -> true;
            case Opcodes.I2D -> isTwo(reach, source.operand(0));
            default -> source.instruction() instanceof LdcInsnNode constant && TWO.equals(constant.cst);
        };
    }
}
