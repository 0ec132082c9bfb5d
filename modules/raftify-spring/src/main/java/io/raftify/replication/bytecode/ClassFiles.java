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
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;

/** The parsed class files that the analyses of one application context share while it starts. Thread-safe. */
@NullMarked
public final class ClassFiles implements AopInfrastructureBean {

    private static final int CONSTANT_CLASS = 7;
    private static final int MAJOR_VERSION_OFFSET = 6;
    private static final int MAJOR_VERSION_OF_JAVA_0 = 44;

    private record Key(@Nullable ClassLoader loader, String name) {}

    private final Map<Key, Optional<ClassNode>> parsed = new ConcurrentHashMap<>();
    private final Map<MethodNode, Code> codes = new ConcurrentHashMap<>();
    private final Map<AbstractInsnNode, Site> sites = new ConcurrentHashMap<>();
    private final Map<Class<?>, Inspection> inspections = new ConcurrentHashMap<>();
    private final Map<Code, List<Program>> programs = new ConcurrentHashMap<>();
    private volatile boolean released;

    /** Frees the memory, at the end of the start. */
    public void release() {
        released = true;
        parsed.clear();
        codes.clear();
        sites.clear();
        inspections.clear();
        programs.clear();
    }

    /** The cache for one analysis: this one during the start, and a temporary one later. */
    ClassFiles open() {
        return released ? new ClassFiles() : this;
    }

    /** The class as the loader of {@code user} finds it; null if it has no file. */
    @Nullable ClassNode find(String internalName, Class<?> user) {
        Key key = new Key(user.getClassLoader(), internalName);
        return parsed.computeIfAbsent(key, unused -> read(internalName, user, ClassReader.SKIP_FRAMES))
                .orElse(null);
    }

    /** Throws {@link UnknownReachException} if the class has no readable file. */
    ClassNode of(Class<?> type) {
        String name = Type.getInternalName(type);
        return require(name, () -> Optional.ofNullable(find(name, type)));
    }

    private static ClassNode require(String internalName, Supplier<Optional<ClassNode>> reading) {
        String problem = internalName.replace('/', '.') + " has no readable class file";
        try {
            return reading.get().orElseThrow(() -> new UnknownReachException(problem));
        } catch (UncheckedIOException | IllegalArgumentException unreadable) {
            throw new UnknownReachException(problem + " (" + unreadable.getMessage() + ")");
        }
    }

    /** The method with the sources of its values. All checks share it, so each method is analyzed once. */
    Code code(ClassNode owner, MethodNode method) {
        return codes.computeIfAbsent(method, unused -> new Code(owner, method, sites));
    }

    /** Empty if the method's class has no file. */
    Stream<Code> code(Method method) {
        Class<?> owner = method.getDeclaringClass();
        return Stream.ofNullable(find(Type.getInternalName(owner), owner))
                .flatMap(file ->
                        Instructions.methods(file, Classes.signature(method)).map(each -> code(file, each)));
    }

    /** The instructions and arguments that a value comes from in its own method. */
    Stream<Site> sources(SourceValue value) {
        return value.insns.stream().map(sites::get).filter(Objects::nonNull);
    }

    /** Keeps the program of an inspected bean for the analysis of the whole application. */
    void add(Program program) {
        program.codes()
                .forEach(code -> programs.computeIfAbsent(code, none -> new CopyOnWriteArrayList<>())
                        .add(program));
    }

    Stream<Program> programsWith(Code method) {
        return programs.getOrDefault(method, List.of()).stream();
    }

    Inspection inspection(Class<?> bean, Supplier<Inspection> inspect) {
        return inspections.computeIfAbsent(bean, unused -> inspect.get());
    }

    /** Like {@link #of}, but without the cache, for a check that matches exact sequences of instructions. */
    static ClassNode withoutLines(Class<?> type) {
        return withoutLines(Type.getInternalName(type), type);
    }

    static ClassNode withoutLines(String internalName, Class<?> user) {
        return require(internalName, () -> read(internalName, user, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES));
    }

    /** The methods {@linkplain #withoutLines(Class) without lines}; empty if the class has no readable file. */
    static Stream<MethodNode> readableMethods(Class<?> type) {
        try {
            return withoutLines(type).methods.stream();
        } catch (UnknownReachException unreadable) {
            return Stream.empty();
        }
    }

    private static Optional<ClassNode> read(String internalName, Class<?> user, int options) {
        ClassLoader loader = user.getClassLoader();
        String file = internalName + ".class";
        return bytes(loader != null ? loader.getResourceAsStream(file) : user.getResourceAsStream("/" + file))
                .map(bytes -> {
                    ClassNode node = new ClassNode();
                    readerOf(internalName, bytes).accept(node, options);
                    return node;
                });
    }

    /** The file as the module of {@code user} finds it. */
    static Optional<byte[]> bytes(String internalName, Class<?> user) {
        return bytes(user.getResourceAsStream("/" + internalName + ".class"));
    }

    private static Optional<byte[]> bytes(@Nullable InputStream file) {
        try (file) {
            return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
        } catch (IOException unreadable) {
            throw new UncheckedIOException("A class file cannot be read: " + unreadable, unreadable);
        }
    }

    /** The offsets of the entries with this tag in the constant pool. */
    static IntStream constants(ClassReader file, int tag) {
        return IntStream.range(1, file.getItemCount())
                .map(file::getItem)
                .filter(offset -> offset > 0 && file.readByte(offset - 1) == tag);
    }

    /** The internal names of the classes in the constant pool. */
    static Stream<String> classesNamedIn(ClassReader file) {
        char[] buffer = new char[file.getMaxStringLength()];
        return constants(file, CONSTANT_CLASS).mapToObj(offset -> file.readUTF8(offset, buffer));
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
