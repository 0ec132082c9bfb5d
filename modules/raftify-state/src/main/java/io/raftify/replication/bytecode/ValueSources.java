package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.Analyzer;
import io.raftify.asm.tree.analysis.AnalyzerException;
import io.raftify.asm.tree.analysis.Frame;
import io.raftify.asm.tree.analysis.SourceInterpreter;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the instructions that the values of a method come from. It looks through copies and casts. An argument's source is a load of its
 * number that is not in the code.
 */
@NullMarked
public final class ValueSources extends SourceInterpreter {

    private final Consumer<AbstractInsnNode> onArgument;
    private int arguments;

    private ValueSources(Consumer<AbstractInsnNode> onArgument) {
        super(Opcodes.ASM9);
        this.onArgument = onArgument;
    }

    /**
     * The frame before each instruction, or null for an instruction that cannot be reached.
     *
     * @param onArgument receives the source of each argument
     * @throws UnknownReachException if the method is malformed
     */
    public static Frame<SourceValue>[] framesOf(
            ClassNode owner, MethodNode method, Consumer<AbstractInsnNode> onArgument) {
        try {
            return new Analyzer<>(new ValueSources(onArgument)).analyze(owner.name, method);
        } catch (AnalyzerException malformed) {
            throw new UnknownReachException(owner.name.replace('/', '.') + "." + method.name + " cannot be analyzed: "
                    + malformed.getMessage());
        }
    }

    /** Recognizes the source of an argument. The receiver counts as the first. */
    public static Predicate<AbstractInsnNode> argument(int position) {
        return source -> source instanceof VarInsnNode argument && argument.var == position;
    }

    @Override
    public SourceValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
        AbstractInsnNode argument = new VarInsnNode(Opcodes.ALOAD, arguments++);
        onArgument.accept(argument);
        return new SourceValue(type.getSize(), argument);
    }

    @Override
    public SourceValue copyOperation(AbstractInsnNode instruction, SourceValue value) {
        return value;
    }

    @Override
    public SourceValue unaryOperation(AbstractInsnNode instruction, SourceValue value) {
        return instruction.getOpcode() == Opcodes.CHECKCAST ? value : super.unaryOperation(instruction, value);
    }

    @Override
    public SourceValue naryOperation(AbstractInsnNode instruction, List<? extends SourceValue> values) {
        boolean kotlinCast = instruction instanceof MethodInsnNode call
                && call.owner.equals("kotlin/jvm/internal/TypeIntrinsics")
                && call.name.startsWith("asMutable");
        return kotlinCast ? values.get(0) : super.naryOperation(instruction, values);
    }
}
