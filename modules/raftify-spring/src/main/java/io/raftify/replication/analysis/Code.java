package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.AnnotationNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.TryCatchBlockNode;
import io.raftify.asm.tree.analysis.Frame;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.ValueSources;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One method. */
final class Code {

    private static final String DETERMINISTIC = Type.getDescriptor(Deterministic.class);

    private final ClassNode owner;
    private final MethodNode method;

    private final boolean kotlin;
    private final List<Site> sites = new ArrayList<>();

    /** @param known receives the site of each instruction and argument */
    Code(ClassNode owner, MethodNode method, Map<AbstractInsnNode, Site> known) {
        this.owner = owner;
        this.method = method;
        this.kotlin = KotlinCode.isKotlin(owner);
        Frame<SourceValue>[] frames = ValueSources.framesOf(
                owner, method, argument -> known.put(argument, new Site.Other(this, argument, new Frame<>(0, 0))));
        for (int i = 0; i < frames.length; i++) {
            if (frames[i] != null && method.instructions.get(i).getOpcode() >= 0) {
                sites.add(Call.of(this, method.instructions.get(i), frames[i]));
            }
        }
        sites.forEach(each -> known.put(each.instruction(), each));
    }

    ClassNode owner() {
        return owner;
    }

    MethodNode node() {
        return method;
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
        return !isStatic() && value.insns.size() == 1 && value.insns.stream().allMatch(ValueSources.argument(0));
    }

    /** The receiver counts as the first argument. */
    boolean isArgumentAnnotated(int argument, String descriptor) {
        int parameter = isStatic() ? argument : argument - 1;
        return parameter >= 0
                && (BeanClasses.isAnnotated(annotations(), descriptor)
                        || (method.visibleParameterAnnotations != null
                                && BeanClasses.isAnnotated(method.visibleParameterAnnotations[parameter], descriptor)));
    }

    /** The receiver counts as the first argument. */
    Type typeOfArgument(int argument) {
        int parameter = isStatic() ? argument : argument - 1;
        return parameter < 0 ? Type.getObjectType(owner.name) : Type.getArgumentTypes(method.desc)[parameter];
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

    /** Whether the test accepts every instruction that computes with the value, given the value's position among its operands. */
    boolean acceptsAllUses(Predicate<AbstractInsnNode> isValue, BiPredicate<Site, Integer> test) {
        for (Site user : sites) {
            List<SourceValue> operands = user.operands();
            for (int i = 0; i < operands.size(); i++) {
                if (operands.get(i).insns.stream().anyMatch(isValue) && !test.test(user, i)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** The exception handlers whose range contains the instruction. */
    Stream<TryCatchBlockNode> handlersAround(AbstractInsnNode instruction) {
        int index = method.instructions.indexOf(instruction);
        return method.tryCatchBlocks.stream()
                .filter(block -> method.instructions.indexOf(block.start) <= index
                        && index < method.instructions.indexOf(block.end));
    }

    boolean hasHandlers() {
        return !method.tryCatchBlocks.isEmpty();
    }

    /** The objects that the method returns. */
    Stream<SourceValue> results() {
        return sites.stream().filter(site -> site.opcode() == Opcodes.ARETURN).map(site -> site.operand(0));
    }

    Stream<Call> calls() {
        return sites.stream().filter(Call.class::isInstance).map(Call.class::cast);
    }

    /** Whether {@link Deterministic} on the method or its class suppresses all findings in the method. */
    boolean isReviewed() {
        return Stream.concat(reviews(method.visibleAnnotations), reviews(owner.visibleAnnotations))
                .anyMatch(List::isEmpty);
    }

    boolean isReviewed(Deterministic.Kind kind) {
        return isReviewed(method.visibleAnnotations, kind) || isReviewed(owner.visibleAnnotations, kind);
    }

    static boolean isReviewed(@Nullable List<AnnotationNode> annotations, Deterministic.Kind kind) {
        return reviews(annotations)
                .anyMatch(kinds ->
                        kinds.isEmpty() || kinds.stream().anyMatch(each -> ((String[]) each)[1].equals(kind.name())));
    }

    /** The kinds that each {@link Deterministic} with a reason names. ASM gives an enum constant as its type and its name. */
    private static Stream<List<?>> reviews(@Nullable List<AnnotationNode> annotations) {
        return Stream.ofNullable(annotations)
                .flatMap(List::stream)
                .filter(each -> each.desc.equals(DETERMINISTIC)
                        && !attribute(each, "value", "").toString().isBlank())
                .map(each -> (List<?>) attribute(each, "ignore", List.of()));
    }

    private static Object attribute(AnnotationNode annotation, String name, Object absent) {
        for (int i = 0; i < annotation.values.size(); i += 2) {
            if (annotation.values.get(i).equals(name)) {
                return annotation.values.get(i + 1);
            }
        }
        return absent;
    }

    String className() {
        return Classes.simpleName(owner.name);
    }

    /** For example {@code reserve(String, int)}; with the class, unless it is {@code own}. */
    String describe(boolean own) {
        boolean javaLambda = is(Opcodes.ACC_SYNTHETIC) && method.name.startsWith("lambda$");
        if (javaLambda || (kotlin && method.name.contains("$lambda$"))) {
            String creator =
                    javaLambda ? method.name.split("\\$")[1] : method.name.split("\\$lambda\\$")[0];
            return "a lambda in " + (creator.matches("new|_init_.*") ? "a constructor or initialiser" : creator);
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
