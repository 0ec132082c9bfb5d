package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.IincInsnNode;
import io.raftify.asm.tree.LineNumberNode;
import io.raftify.asm.tree.analysis.AnalyzerException;
import io.raftify.asm.tree.analysis.Frame;
import io.raftify.asm.tree.analysis.SourceInterpreter;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Instructions;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An instruction in its method, or an argument of the method: all that a value can come from. */
interface Site {

    Code code();

    AbstractInsnNode instruction();

    /** What is on the stack before it. */
    Frame<SourceValue> before();

    /** Any but a {@link Call}. */
    record Other(Code code, AbstractInsnNode instruction, Frame<SourceValue> before) implements Site {}

    /** Whether it assigns a field. */
    default boolean isAssignment() {
        return Instructions.isAssignment(instruction());
    }

    default int opcode() {
        return instruction().getOpcode();
    }

    /** What the instruction takes from the stack: 0 is what was put there last. */
    default SourceValue operand(int depth) {
        return before().getStack(before().getStackSize() - 1 - depth);
    }

    /** The object whose field the instruction reads or assigns. */
    default SourceValue receiver() {
        return operand(opcode() == Opcodes.PUTFIELD ? 1 : 0);
    }

    /** The calls in the same method whose receiver may be the result of the instruction. */
    default Stream<Call> callsOnResult() {
        return code().calls().filter(call -> call.receiver().insns.contains(instruction()));
    }

    /** All values that an instruction computes with. Loads, stores and copies have none. */
    default List<SourceValue> operands() {
        int opcode = opcode();
        if (opcode == Opcodes.IINC) {
            return List.of(before().getLocal(((IincInsnNode) instruction()).var));
        }
        if (opcode < Opcodes.IALOAD
                || (opcode >= Opcodes.ISTORE && opcode <= Opcodes.ASTORE)
                || (opcode >= Opcodes.POP && opcode <= Opcodes.SWAP)) {
            return List.of();
        }
        Frame<SourceValue> after = new Frame<>(before());
        try {
            after.execute(instruction(), new SourceInterpreter());
        } catch (AnalyzerException malformed) {
            throw new IllegalStateException(malformed);
        }
        int top = after.getStackSize() - 1;
        int kept = top >= 0 && after.getStack(top).insns.equals(Set.of(instruction())) ? top : top + 1;
        return IntStream.range(kept, before().getStackSize())
                .mapToObj(before()::getStack)
                .toList();
    }

    /** For example {@code Inventory.java:42}. */
    default String place() {
        AbstractInsnNode each = instruction();
        while (each != null && !(each instanceof LineNumberNode)) {
            each = each.getPrevious();
        }
        String file = code().owner().sourceFile != null ? code().owner().sourceFile : code().className();
        return each instanceof LineNumberNode number ? KotlinCode.place(code().owner(), file, number.line) : file;
    }
}
