package io.raftify.replication.bytecode;

import io.raftify.asm.ClassWriter;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the code that decides what a stored record is deserialized to: its constructors, and everything outside the JDK that they
 * reach through calls, lambdas, new objects and static fields.
 */
public final class ConstructorFingerprint {

    /** Bounds the time at startup. Nearer methods come first. */
    private static final int MAX_METHODS = 5_000;

    private static final String CONSTRUCTOR = "<init>";

    /** A call of a library that can run any overriding method of an object, such as {@code toString} or {@code compareTo}. */
    private static final Pattern CALLS_BACK = Pattern.compile(
            "(?!\\S+ (requireNonNull|check|getClass|equals|contains)|java/util/\\w+ copyOf|\\S+Exception )(java|kotlin)/"
                    + "(\\S+ (sort|min\\(L|max\\(L)|util/\\S+ (toString|hashCode)|\\S+ [^(]+\\([^)]*L(?!java/(lang/(String|CharSequence);|math/|time/|util/Locale)))");

    private final Map<MethodNode, String> owners = new LinkedHashMap<>();
    private final Class<?> type;
    private final CRC32C checksum = new CRC32C();
    private final Map<String, Optional<ClassNode>> classes = new HashMap<>();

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

    /**
     * Hashes the further code that the constructors reach through the objects that they are given: the initializers of enum constants
     * whose fields they read, and overriding methods. It is separate because releases store {@link #of}.
     *
     * @param parts the classes of those objects, at any depth
     * @param isEnumLike whether stored objects of a class follow the edits of its constants
     * @return zero if there is no such code
     */
    public static long ofArguments(Class<?> type, Collection<Class<?>> parts, Predicate<Class<?>> isEnumLike) {
        ConstructorFingerprint code = new ConstructorFingerprint(type);
        code.compute(CONSTRUCTOR);
        code.checksum.reset();
        int followed = 0;
        while (followed < code.owners.size()) {
            List<MethodNode> methods =
                    code.owners.keySet().stream().skip(followed).toList();
            followed += methods.size();
            methods.stream()
                    .filter(method -> !code.owners.getOrDefault(method, "").startsWith("kotlin/"))
                    .flatMap(Instructions::of)
                    .forEach(instruction -> code.followInto(parts, isEnumLike, instruction));
            code.hashPending();
        }
        return code.checksum.getValue();
    }

    private void followInto(Collection<Class<?>> parts, Predicate<Class<?>> isEnumLike, AbstractInsnNode instruction) {
        if (instruction instanceof FieldInsnNode field && field.getOpcode() == Opcodes.GETFIELD) {
            subtypesOf(field.owner, parts).filter(isEnumLike).forEach(this::reachConstants);
        } else if (instruction instanceof MethodInsnNode call && call.getOpcode() != Opcodes.INVOKESPECIAL) {
            callOn(parts, call.owner, call.name, call.desc);
        } else if (instruction instanceof MethodInsnNode created && created.owner.startsWith("java/util/Tree")) {
            parts.forEach(this::reachCallbacks);
        } else if (instruction instanceof InvokeDynamicInsnNode dynamic) {
            callOn(parts, dynamic.bsm.getOwner(), dynamic.name, dynamic.desc);
            Instructions.targets(dynamic)
                    .forEach(target -> callOn(parts, target.getOwner(), target.getName(), target.getDesc()));
        }
    }

    private void callOn(Collection<Class<?>> parts, String owner, String name, String descriptor) {
        subtypesOf(owner, parts).forEach(part -> {
            if (part.isEnum() && name.matches("ordinal|compareTo")) {
                reachConstants(part);
            }
            withConstantBodies(part)
                    .forEach(each -> reach(each, method -> method.name.equals(name) && method.desc.equals(descriptor)));
        });
        if (CALLS_BACK.matcher(owner + " " + name + descriptor).lookingAt()) {
            parts.forEach(this::reachCallbacks);
        }
    }

    private void reachConstants(Class<?> enumType) {
        if (!enumType.isEnum() && enumType.getDeclaringClass() != null) {
            reachConstants(enumType.getDeclaringClass());
        }
        reach(Type.getInternalName(enumType), method -> method.name.equals("<clinit>"));
    }

    /** The generated methods of a record follow from its components. */
    private void reachCallbacks(Class<?> part) {
        Predicate<MethodNode> isCallback = method -> method.name.matches("toString|hashCode|equals|compareTo")
                && Instructions.of(method).noneMatch(Instructions::isOfGeneratedMethod);
        withConstantBodies(part).forEach(each -> reach(each, isCallback));
    }

    private static Stream<Class<?>> subtypesOf(String owner, Collection<Class<?>> parts) {
        return parts.stream()
                .filter(part ->
                        Classes.hierarchy(part).map(Type::getInternalName).anyMatch(owner::equals));
    }

    private static Stream<String> withConstantBodies(Class<?> part) {
        return part.isEnum()
                ? Stream.of(part.getEnumConstants())
                        .map(constant -> Type.getInternalName(constant.getClass()))
                        .distinct()
                : Stream.of(Type.getInternalName(part));
    }

    private long compute(String constructor) {
        reach(Type.getInternalName(type), method -> method.name.equals(constructor));
        return hashPending();
    }

    private long hashPending() {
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
        if (instruction instanceof FieldInsnNode field && field.getOpcode() == Opcodes.GETSTATIC) {
            reach(field.owner, method -> method.name.equals("<clinit>"));
        }
        Instructions.targets(instruction)
                .forEach(target -> call(target.getOwner(), target.getName(), target.getDesc()));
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
            if (owners.size() < MAX_METHODS && wanted.test(method) && owners.putIfAbsent(method, node.name) == null) {
                pending.add(method);
            }
        }
        reach(node.superName, wanted);
        node.interfaces.forEach(each -> reach(each, wanted));
    }

    /** Empty for a class of the JDK, and for one that cannot be parsed, whose whole file is hashed instead. */
    private Optional<ClassNode> read(String name) {

        if (name.startsWith("java/") || ClassLoader.getPlatformClassLoader().getResource(name + ".class") != null) {
            return Optional.empty();
        }
        try {
            return Optional.of(ClassFileReader.withoutLines(name, type));
        } catch (UnknownReachException unreadable) {
            ClassFileReader.bytes(name, type).ifPresent(checksum::update);
            return Optional.empty();
        }
    }
}
