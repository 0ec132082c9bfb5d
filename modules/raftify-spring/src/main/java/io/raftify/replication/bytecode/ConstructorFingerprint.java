package io.raftify.replication.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Hashes the code that decides what a stored record is deserialized to: its constructors, and everything outside the JDK that they
 * reach through calls, lambdas, new objects and static fields.
 */
public final class ConstructorFingerprint {

    /** Bounds the time at startup. Nearer methods come first. */
    private static final int MAX_METHODS = 5_000;

    private static final String CONSTRUCTOR = "<init>";

    private final Class<?> type;
    private final CRC32C checksum = new CRC32C();
    private final Map<String, Optional<ClassNode>> classes = new HashMap<>();
    private final Set<MethodNode> seen = new HashSet<>();
    private final Deque<MethodNode> pending = new ArrayDeque<>();

    private ConstructorFingerprint(Class<?> type) {
        this.type = type;
    }

    /** The fingerprint, which ignores line numbers and methods that no constructor reaches. */
    public static long of(Class<?> type) {
        return new ConstructorFingerprint(type).compute(CONSTRUCTOR);
    }

    /** The same for the {@code init} blocks of a Kotlin value class. */
    public static long ofValueClass(Class<?> type) {
        return new ConstructorFingerprint(type).compute("constructor-impl");
    }

    private long compute(String constructor) {
        reach(Type.getInternalName(type), method -> method.name.equals(constructor));
        for (MethodNode method = pending.poll(); method != null; method = pending.poll()) {
            ClassWriter alone = new ClassWriter(0);
            alone.visit(Opcodes.V17, 0, "Method", null, null, null);
            method.accept(alone);
            checksum.update(alone.toByteArray());
            method.instructions.forEach(this::follow);
        }
        return checksum.getValue();
    }

    private void follow(AbstractInsnNode instruction) {
        if (instruction instanceof MethodInsnNode call) {
            call(call.owner, call.name, call.desc);
        } else if (instruction instanceof FieldInsnNode field && field.getOpcode() == Opcodes.GETSTATIC) {
            reach(field.owner, method -> method.name.equals("<clinit>"));
        } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
            for (Object argument : lambda.bsmArgs) {
                if (argument instanceof Handle target) {
                    call(target.getOwner(), target.getName(), target.getDesc());
                }
            }
        }
    }

    private void call(String owner, String name, String descriptor) {
        // Any method of a new object may be called through an interface or a superclass.
        boolean creates = name.equals(CONSTRUCTOR) && !owner.equals(Type.getInternalName(type));
        reach(owner, method -> creates || (method.name.equals(name) && method.desc.equals(descriptor)));
    }

    /** Adds the matching methods of a class and of its supertypes. */
    private void reach(@Nullable String owner, Predicate<MethodNode> wanted) {
        ClassNode node = owner == null
                ? null
                : classes.computeIfAbsent(owner, this::read).orElse(null);
        if (node == null) {
            return;
        }
        for (MethodNode method : node.methods) {
            if (seen.size() < MAX_METHODS && wanted.test(method) && seen.add(method)) {
                pending.add(method);
            }
        }
        reach(node.superName, wanted);
        node.interfaces.forEach(each -> reach(each, wanted));
    }

    /** Empty for a class of the JDK, and for one that cannot be parsed, whose whole file is hashed instead. */
    private Optional<ClassNode> read(String name) {
        String file = name + ".class";
        if (name.startsWith("java/") || ClassLoader.getPlatformClassLoader().getResource(file) != null) {
            return Optional.empty();
        }
        byte[] bytes = {};
        try (InputStream in = type.getResourceAsStream("/" + file)) {
            if (in == null) {
                return Optional.empty();
            }
            bytes = in.readAllBytes();
            ClassNode node = new ClassNode();
            new ClassReader(bytes).accept(node, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return Optional.of(node);
        } catch (IOException | IllegalArgumentException unreadable) {
            checksum.update(bytes);
            return Optional.empty();
        }
    }
}
