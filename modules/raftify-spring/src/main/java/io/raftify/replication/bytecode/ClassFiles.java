package io.raftify.replication.bytecode;

import io.raftify.asm.ClassReader;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The parsed class files that the analyses of one application context share while it starts. Thread-safe. */
@NullMarked
public final class ClassFiles {

    private static final int MAJOR_VERSION_OFFSET = 6;
    private static final int MAJOR_VERSION_OF_JAVA_0 = 44;

    private record Key(@Nullable ClassLoader loader, String name) {}

    private final Map<Key, Optional<ClassNode>> parsed = new ConcurrentHashMap<>();
    private final Map<MethodNode, Code> codes = new ConcurrentHashMap<>();
    private final Map<AbstractInsnNode, Site> sites = new ConcurrentHashMap<>();
    private final Map<Class<?>, Inspection> inspections = new ConcurrentHashMap<>();
    private volatile boolean released;

    /** Frees the memory, at the end of the start. */
    public void release() {
        released = true;
        parsed.clear();
        codes.clear();
        sites.clear();
        inspections.clear();
    }

    /** The cache for one analysis: this one during the start, and a temporary one later. */
    ClassFiles open() {
        return released ? new ClassFiles() : this;
    }

    /** The class as the loader of {@code user} finds it; null if it has no file. */
    @Nullable ClassNode find(String internalName, Class<?> user) {
        return parsed.computeIfAbsent(new Key(user.getClassLoader(), internalName), key -> {
                    try {
                        return read(internalName, user, ClassReader.SKIP_FRAMES);
                    } catch (IOException unreadable) {
                        throw new UncheckedIOException(unreadable);
                    }
                })
                .orElse(null);
    }

    /** Throws {@link UnknownReachException} if the class has no readable file. */
    ClassNode of(Class<?> type) {
        String problem = "";
        try {
            ClassNode node = find(Type.getInternalName(type), type);
            if (node != null) {
                return node;
            }
        } catch (UncheckedIOException | IllegalArgumentException unreadable) {
            problem = " (" + unreadable.getMessage() + ")";
        }
        throw new UnknownReachException(type.getName() + " has no readable class file" + problem);
    }

    /** The method with the sources of its values. All checks share it, so each method is analyzed once. */
    Code code(ClassNode owner, MethodNode method) {
        return codes.computeIfAbsent(method, unused -> new Code(owner, method, sites));
    }

    /** The instructions and arguments that a value comes from in its own method. */
    Stream<Site> sources(SourceValue value) {
        return value.insns.stream().map(sites::get).filter(Objects::nonNull);
    }

    Inspection inspection(Class<?> bean, Supplier<Inspection> inspect) {
        return inspections.computeIfAbsent(bean, unused -> inspect.get());
    }

    /** Parses a file without caching it, for a check that matches exact sequences of instructions. */
    static ClassNode withoutLines(Class<?> type) throws IOException {
        return withoutLines(Type.getInternalName(type), type);
    }

    static ClassNode withoutLines(String internalName, Class<?> user) throws IOException {
        return read(internalName, user, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES)
                .orElseThrow(() -> new IOException("Class not found"));
    }

    private static Optional<ClassNode> read(String internalName, Class<?> user, int options) throws IOException {
        ClassLoader loader = user.getClassLoader();
        String file = internalName + ".class";
        try (InputStream in =
                loader != null ? loader.getResourceAsStream(file) : user.getResourceAsStream("/" + file)) {
            if (in == null) {
                return Optional.empty();
            }
            ClassNode node = new ClassNode();
            readerOf(internalName, in.readAllBytes()).accept(node, options);
            return Optional.of(node);
        }
    }

    /** ASM's own message names neither the class nor the Java release, and the class may belong to the JDK. */
    private static ClassReader readerOf(String internalName, byte[] file) {
        try {
            return new ClassReader(file);
        } catch (IllegalArgumentException unreadable) {
            if (!String.valueOf(unreadable.getMessage()).startsWith("Unsupported class file")) {
                throw unreadable;
            }
            int release = ByteBuffer.wrap(file).getShort(MAJOR_VERSION_OFFSET) - MAJOR_VERSION_OF_JAVA_0;
            throw new IllegalArgumentException(
                    unreadable.getMessage() + ". " + internalName.replace('/', '.') + " is compiled for Java " + release
                            + ", which is newer than this version of raftify. Upgrade raftify, or build and run with an older Java",
                    unreadable);
        }
    }
}
