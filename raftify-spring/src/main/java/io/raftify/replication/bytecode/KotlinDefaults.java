package io.raftify.replication.bytecode;

import java.lang.reflect.Constructor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Checks the default arguments of a Kotlin constructor by the rules for commands. Kotlin evaluates them in a generated constructor,
 * each in a block that one bit of a mask guards.
 */
public final class KotlinDefaults {

    private static final String MARKER = "Lkotlin/jvm/internal/DefaultConstructorMarker;)V";

    private final Program program;

    private KotlinDefaults(Program program) {
        this.program = program;
    }

    /**
     * Finds out why members could get different values for a default. It follows calls into the package of the class.
     *
     * @param constructor as declared, not the generated one
     * @return the first cause, such as {@code Instant.now() at Order.kt:12}; empty if there is none, or no default
     * @throws RuntimeException if the class files cannot be read
     */
    public static Optional<String> nondeterminism(Constructor<?> constructor, int parameter) {
        Program program =
                new Program(new BeanClasses(constructor.getDeclaringClass(), Void.class)).withStaticInitializers();
        int count = constructor.getParameterCount();
        String masks = "I".repeat((count + Integer.SIZE - 1) / Integer.SIZE);
        Code generated = program.run(
                "<init>" + Type.getConstructorDescriptor(constructor).replace(")V", masks + MARKER));
        if (generated == null) {
            return Optional.empty();
        }
        KotlinDefaults defaults = new KotlinDefaults(program);
        return defaults.firstCause(
                defaults.block(generated, 1 + count + parameter / Integer.SIZE, 1 << (parameter % Integer.SIZE)));
    }

    /** The instructions that run if the bit is set in the argument with that number. */
    private List<Site> block(Code generated, int mask, int bit) {
        List<Site> sites = generated.sites();
        for (int i = 2; i < sites.size(); i++) {
            Site and = sites.get(i - 1);
            if (sites.get(i).instruction() instanceof JumpInsnNode skip
                    && and.opcode() == Opcodes.IAND
                    && Integer.valueOf(bit).equals(constant(sites.get(i - 2).instruction()))
                    && program.sources(and.operand(1))
                            .anyMatch(source ->
                                    source.instruction() instanceof VarInsnNode argument && argument.var == mask)) {
                Set<AbstractInsnNode> guarded = new HashSet<>();
                for (AbstractInsnNode next = skip; next != null && !next.equals(skip.label); next = next.getNext()) {
                    guarded.add(next);
                }
                return sites.stream()
                        .filter(site -> guarded.contains(site.instruction()))
                        .toList();
            }
        }
        return List.of();
    }

    private static @Nullable Object constant(AbstractInsnNode instruction) {
        if (instruction instanceof LdcInsnNode large) {
            return large.cst;
        }
        return instruction instanceof IntInsnNode small ? small.operand : instruction.getOpcode() - Opcodes.ICONST_0;
    }

    private Optional<String> firstCause(List<Site> block) {
        Set<Site> visited = new HashSet<>();
        Deque<Site> open = new ArrayDeque<>(block);
        for (Site site = open.poll(); site != null; site = open.poll()) {
            if (!visited.add(site) || site.code().isReviewed()) {
                continue;
            }
            String cause = causeAt(site);
            if (cause != null) {
                return Optional.of(cause + " at " + site.place());
            }
            next(site).forEach(open::add);
        }
        return Optional.empty();
    }

    private @Nullable String causeAt(Site site) {
        if (site instanceof Call call) {
            return program.callee(call) == null
                            && Cause.of(call, program.classes()).isPresent()
                    ? call.describe()
                    : null;
        }
        if (site.opcode() != Opcodes.GETSTATIC) {
            return null;
        }
        FieldInsnNode read = (FieldInsnNode) site.instruction();
        if (read.desc.startsWith("Lkotlin/random/Random") || read.desc.startsWith("Ljava/util/concurrent/atomic/")) {
            return "the shared object '" + read.name + "'";
        }
        FieldNode field = program.classes().field(read);
        return field != null && (field.access & Opcodes.ACC_FINAL) == 0 ? "the variable '" + read.name + "'" : null;
    }

    /** The code that a call runs, or that initializes the constant that is read. */
    private Stream<Site> next(Site site) {
        if (site instanceof Call call) {
            return Stream.ofNullable(program.callee(call)).flatMap(code -> code.sites().stream());
        }
        return site.opcode() == Opcodes.GETSTATIC
                ? program.initialValue((FieldInsnNode) site.instruction())
                : Stream.empty();
    }
}
