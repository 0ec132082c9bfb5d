package io.raftify.replication.analysis;

import io.raftify.asm.Handle;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.analysis.Frame;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.Instructions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A call, or a lambda or method reference, which is a call to come.
 *
 * @param kind as in a {@link Handle}
 * @param arguments the receiver first, if there is one; of a call to come nothing is known of those that are not captured
 */
record Call(
        Code code,
        AbstractInsnNode instruction,
        Frame<SourceValue> before,
        int kind,
        String owner,
        String name,
        String descriptor,
        List<SourceValue> arguments)
        implements Site {

    private static final SourceValue UNKNOWN = new SourceValue(1);

    static Site of(Code code, AbstractInsnNode instruction, Frame<SourceValue> before) {
        if (instruction instanceof MethodInsnNode call) {
            return of(new Other(code, call, before), Instructions.target(call), -1);
        }
        if (!(instruction instanceof InvokeDynamicInsnNode dynamic)) {
            return new Other(code, instruction, before);
        }
        String maker = dynamic.bsm.getOwner();
        Handle target = maker.equals("java/lang/invoke/LambdaMetafactory") && dynamic.bsmArgs[1] instanceof Handle body
                ? body
                : new Handle(Opcodes.H_INVOKESTATIC, maker, dynamic.name, dynamic.desc, false);
        return of(new Other(code, dynamic, before), target, Type.getArgumentCount(dynamic.desc));
    }

    /** @param captured how many arguments are on the stack; negative if all are */
    private static Call of(Site site, Handle target, int captured) {
        int count = Type.getArgumentCount(target.getDesc()) + (target.getTag() == Opcodes.H_INVOKESTATIC ? 0 : 1);
        List<SourceValue> arguments = new ArrayList<>();
        for (int i = captured < 0 ? count : captured; i > 0; i--) {
            arguments.add(site.operand(i - 1));
        }
        while (arguments.size() < count) {
            arguments.add(UNKNOWN);
        }
        return new Call(
                site.code(),
                site.instruction(),
                site.before(),
                target.getTag(),
                target.getOwner(),
                target.getName(),
                target.getDesc(),
                arguments);
    }

    @Override
    public List<SourceValue> operands() {
        return arguments;
    }

    boolean isLater() {
        return instruction instanceof InvokeDynamicInsnNode;
    }

    boolean isStatic() {
        return kind == Opcodes.H_INVOKESTATIC;
    }

    /** Whether the method that runs depends on the receiver's class. */
    boolean isVirtual() {
        return kind == Opcodes.H_INVOKEVIRTUAL || kind == Opcodes.H_INVOKEINTERFACE;
    }

    /** The receiver; nothing is known of it if there is none. */
    @Override
    public SourceValue receiver() {
        return isStatic() ? UNKNOWN : arguments.get(0);
    }

    /** The arguments without the receiver. */
    List<SourceValue> passed() {
        return isStatic() ? arguments : arguments.subList(1, arguments.size());
    }

    /** The arguments for the parameters whose declared type has an accepted internal name. */
    Stream<SourceValue> passedAs(Predicate<String> accepted) {
        Type[] types = Type.getArgumentTypes(descriptor);
        return IntStream.range(0, types.length)
                .filter(i -> accepted.test(types[i].getInternalName()))
                .mapToObj(passed()::get);
    }

    /** For regular expressions, such as {@code java/util/List add(Ljava/lang/Object;)Z}. */
    String key() {
        return owner + " " + name + descriptor;
    }

    /** Whether the key begins like that. */
    boolean is(Pattern beginning) {
        return beginning.matcher(key()).lookingAt();
    }

    /** The name of the owner without its package. */
    String type() {
        return Classes.simpleName(owner);
    }

    /** For example {@code Instant.now()}. */
    String describe() {
        return (name.equals("<init>") ? "new " + type() : type() + "." + name) + Code.parameters(descriptor);
    }
}
