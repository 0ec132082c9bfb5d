package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The class that the code shows for a value. The object may have a subclass. */
@NullMarked
final class DeclaredClasses {

    private DeclaredClasses() {}

    /** {@code Object} if the instruction shows none. */
    static Class<?> of(Site source, Reach reach) {
        Type type = source.instruction() instanceof LdcInsnNode constant
                ? Type.getType(constant.cst.getClass())
                : DefaultTexts.typeOf(source);
        return type.getSort() == Type.OBJECT
                ? reach.load(source.code(), type.getInternalName()).orElse(Object.class)
                : Object.class;
    }

    /** The class to which the last operand of the instruction was cast. The variable of a pattern has such a cast. */
    static Optional<Class<?>> castBefore(Site user, Reach reach) {
        AbstractInsnNode last = user.instruction().getPrevious();
        if (last instanceof VarInsnNode load) {
            last = Stream.iterate(last, Objects::nonNull, AbstractInsnNode::getPrevious)
                    .filter(each -> each.getOpcode() == Opcodes.ASTORE && ((VarInsnNode) each).var == load.var)
                    .findFirst()
                    .map(AbstractInsnNode::getPrevious)
                    .orElse(null);
        }
        return last instanceof TypeInsnNode cast && cast.getOpcode() == Opcodes.CHECKCAST
                ? reach.load(user.code(), cast.desc)
                : Optional.empty();
    }
}
