package io.raftify.replication.bytecode;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.AnnotationNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.Analyzer;
import io.raftify.asm.tree.analysis.AnalyzerException;
import io.raftify.asm.tree.analysis.Frame;
import io.raftify.asm.tree.analysis.SourceInterpreter;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One method. */
final class Code {

    private static final String DETERMINISTIC = Type.getDescriptor(Deterministic.class);

    private final ClassNode owner;
    private final MethodNode method;
    private final boolean own;
    private final boolean kotlin;
    private final List<Site> sites = new ArrayList<>();

    /** @param own whether the class is the bean's own or one that it inherits from, so that 'this' is the bean */
    Code(ClassNode owner, MethodNode method, boolean own) {
        this.owner = owner;
        this.method = method;
        this.own = own;
        this.kotlin = KotlinCode.isKotlin(owner);
    }

    /** Finds out where the values in the method come from: to be done before anything is asked of its instructions. */
    void analyze(Map<AbstractInsnNode, Site> known) {
        try {
            Frame<SourceValue>[] frames = new Analyzer<>(new Sources(known)).analyze(owner.name, method);
            for (int i = 0; i < frames.length; i++) {
                if (frames[i] != null && method.instructions.get(i).getOpcode() >= 0) {
                    sites.add(Call.of(this, method.instructions.get(i), frames[i]));
                }
            }
        } catch (AnalyzerException malformed) {
            throw new IllegalStateException(malformed);
        }
        sites.forEach(each -> known.put(each.instruction(), each));
    }

    /** Looks through copies and casts. An argument's source is a load of its number that is not in the code. */
    private final class Sources extends SourceInterpreter {

        private final Map<AbstractInsnNode, Site> known;
        private int arguments;

        Sources(Map<AbstractInsnNode, Site> known) {
            super(Opcodes.ASM9);
            this.known = known;
        }

        @Override
        public SourceValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
            AbstractInsnNode argument = new VarInsnNode(Opcodes.ALOAD, arguments++);
            known.put(argument, new Site.Other(Code.this, argument, new Frame<>(0, 0)));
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

    ClassNode owner() {
        return owner;
    }

    boolean isOwn() {
        return own;
    }

    boolean isKotlin() {
        return kotlin;
    }

    /** The names of the local variables whose scope begins at the label. */
    Stream<String> variablesFrom(AbstractInsnNode label) {
        return Stream.ofNullable(method.localVariables)
                .flatMap(List::stream)
                .filter(variable -> variable.start.equals(label))
                .map(variable -> variable.name);
    }

    boolean is(int flag) {
        return (method.access & flag) != 0;
    }

    boolean isStatic() {
        return is(Opcodes.ACC_STATIC);
    }

    /** Whether a value in this method can only be its receiver. */
    boolean isThis(SourceValue value) {
        return !isStatic()
                && value.insns.size() == 1
                && value.insns.iterator().next() instanceof VarInsnNode argument
                && argument.var == 0;
    }

    /** The receiver counts as the first argument. */
    boolean isArgumentAnnotated(int argument, String descriptor) {
        int parameter = isStatic() ? argument : argument - 1;
        return parameter >= 0
                && (BeanClasses.isAnnotated(annotations(), descriptor)
                        || (method.visibleParameterAnnotations != null
                                && BeanClasses.isAnnotated(method.visibleParameterAnnotations[parameter], descriptor)));
    }

    String name() {
        return method.name;
    }

    String signature() {
        return method.name + method.desc;
    }

    List<AnnotationNode> annotations() {
        return method.visibleAnnotations != null ? method.visibleAnnotations : List.of();
    }

    /** The instructions that can be reached. */
    List<Site> sites() {
        return sites;
    }

    Stream<Call> calls() {
        return sites.stream().filter(Call.class::isInstance).map(Call.class::cast);
    }

    /** Whether a person has found that the method is deterministic, and says why. */
    boolean isReviewed() {
        return annotations().stream()
                .anyMatch(each -> each.desc.equals(DETERMINISTIC)
                        && !each.values.get(1).toString().isBlank());
    }

    String className() {
        return owner.name.substring(owner.name.lastIndexOf('/') + 1).replace('$', '.');
    }

    boolean isLambda() {
        return is(Opcodes.ACC_SYNTHETIC) && method.name.startsWith("lambda$");
    }

    /** For example {@code reserve(String, int)}; with the class, if it is not the bean's. */
    String describe() {
        if (isLambda()) {
            String creator = method.name.split("\\$")[1];
            return "a lambda in " + (creator.equals("new") ? "a constructor or initialiser" : creator);
        }
        if (kotlin && method.name.contains("$lambda$")) {
            String creator = method.name.substring(0, method.name.indexOf("$lambda$"));
            return "a lambda in " + (creator.startsWith("_init_") ? "a constructor or initialiser" : creator);
        }
        if (KotlinCode.isAnonymous(owner)) {
            return "a lambda or object expression";
        }
        if (kotlin && method.name.endsWith(KotlinCode.SUSPEND_BODY)) {
            return method.name.replace(KotlinCode.SUSPEND_BODY, "")
                    + parameters(method.desc.replaceFirst("L[^;]+;", ""));
        }
        if (kotlin && method.name.endsWith(KotlinCode.DEFAULTS)) {
            return "a default argument of " + method.name.replace(KotlinCode.DEFAULTS, "");
        }
        return switch (method.name) {
            case "<init>" -> "the constructor of " + className();
            case "<clinit>" -> "the static initialiser of " + className();
            default -> method.name + parameters(method.desc) + (own ? "" : " of " + className());
        };
    }

    static String parameters(String descriptor) {
        return Arrays.stream(Type.getArgumentTypes(descriptor))
                .filter(each -> !each.getClassName().equals("kotlin.coroutines.Continuation"))
                .map(each -> each.getClassName().replaceAll(".*[.$]", ""))
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
