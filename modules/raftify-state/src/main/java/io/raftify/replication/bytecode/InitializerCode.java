package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Searches the instructions of an initializer, and the code that they reach, for anything that may differ between members. */
@NullMarked
final class InitializerCode {

    private static final int MAX_METHODS = 2_000;

    /** Judged by name, without reading their code. */
    private static final Pattern PLATFORM = Pattern.compile("\\[|(javax?|jdk|sun|kotlinx?|org/slf4j)/");

    /** An initializer has no context from which it could get a reproducible generator. */
    private static final Pattern STATEFUL =
            Pattern.compile("java/util/concurrent/atomic/|kotlin/random/Random(\\$Default)? |kotlin/Lazy ");

    private final Class<?> type;
    private final boolean certainOnly;
    private final Map<String, ClassNode> classes = new HashMap<>();
    private final Set<String> seen = new HashSet<>();
    private final Deque<AbstractInsnNode> pending = new ArrayDeque<>();
    private @Nullable String found;

    /** @param certainOnly whether only clocks and random values count, and not code that is merely unknown or risky */
    InitializerCode(Class<?> type, boolean certainOnly) {
        this.type = type;
        this.certainOnly = certainOnly;
    }

    /** Without labels. */
    static List<AbstractInsnNode> instructions(MethodNode method) {
        return Instructions.of(method)
                .filter(each -> each.getOpcode() > Opcodes.NOP)
                .toList();
    }

    /** The instructions that lead to each assignment of a field, from after the assignment of the class's previous one. */
    static List<List<AbstractInsnNode>> assignments(List<AbstractInsnNode> body, String owner, String field) {
        List<List<AbstractInsnNode>> statements = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < body.size(); i++) {
            if (body.get(i) instanceof FieldInsnNode store
                    && Instructions.isAssignment(store)
                    && store.owner.equals(owner)) {
                if (store.name.equals(field)) {
                    statements.add(body.subList(start, i + 1));
                }
                start = i + 1;
            }
        }
        return statements;
    }

    ClassNode classOf(String name) {
        return classes.computeIfAbsent(name, unused -> ClassFileReader.withoutLines(name, type));
    }

    void add(List<AbstractInsnNode> instructions) {
        pending.addAll(instructions);
    }

    /** The first such call or field, in words; null if there is none. */
    @Nullable String nondeterminism() {
        while (found == null && !pending.isEmpty()) {
            if (seen.size() > MAX_METHODS) {
                throw new UnknownReachException("it can run more than " + MAX_METHODS + " methods");
            }
            visit(pending.remove());
        }
        return found;
    }

    private void visit(AbstractInsnNode instruction) {
        if (instruction instanceof FieldInsnNode field && field.getOpcode() == Opcodes.GETSTATIC) {
            read(field);
        }
        Instructions.targets(instruction)
                .forEach(target -> call(target.getOwner(), target.getName(), target.getDesc()));
    }

    private void call(String owner, String name, String descriptor) {
        String key = owner + " " + name + descriptor;
        if (!seen.add(key)) {
            return;
        }
        if (mayDiffer(key)) {
            found = Classes.simpleName(owner) + (name.equals("<init>") ? "" : "." + name) + "()";
        } else if (!PLATFORM.matcher(owner).lookingAt()) {
            ClassNode node = classOf(owner);
            MethodNode method =
                    Instructions.methods(node, name + descriptor).findFirst().orElse(null);
            if (method == null) {
                call(node.superName, name, descriptor);
            } else if (method.instructions.size() == 0 && !certainOnly) {
                found = Classes.simpleName(owner) + "." + name + "(), whose implementation is unknown";
            } else {
                add(instructions(method));
            }
        }
    }

    private boolean mayDiffer(String call) {
        return certainOnly
                ? NondeterministicCalls.isClockOrChance(call)
                : STATEFUL.matcher(call).lookingAt()
                        || Stream.of(NondeterministicCalls.values()).anyMatch(calls -> calls.isWellKnown(call));
    }

    private void read(FieldInsnNode field) {
        if (field.owner.equals("kotlin/random/Random")) {
            found = "Random";
        } else if (!PLATFORM.matcher(field.owner).lookingAt() && seen.add(field.owner + " " + field.name)) {
            ClassNode owner = classOf(field.owner);
            if (!certainOnly
                    && owner.fields.stream()
                            .anyMatch(each -> each.name.equals(field.name) && (each.access & Opcodes.ACC_FINAL) == 0)) {
                found = "the variable " + Classes.simpleName(field.owner) + "." + field.name;
            }
            Instructions.methods(owner, "<clinit>")
                    .flatMap(method -> assignments(instructions(method), field.owner, field.name).stream())
                    .forEach(this::add);
        }
    }
}
