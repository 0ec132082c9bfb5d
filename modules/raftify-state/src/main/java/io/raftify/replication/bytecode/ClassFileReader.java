package io.raftify.replication.bytecode;

import io.raftify.asm.ClassReader;
import io.raftify.asm.Type;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.MethodNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads and parses class files. It keeps nothing. */
@NullMarked
public final class ClassFileReader {

    private static final int CONSTANT_CLASS = 7;
    private static final int MAJOR_VERSION_OFFSET = 6;
    private static final int MAJOR_VERSION_OF_JAVA_0 = 44;

    private ClassFileReader() {}

    /** Throws {@link UnknownReachException} if the class has no readable file. */
    public static ClassNode require(String internalName, Supplier<Optional<ClassNode>> reading) {
        String problem = internalName.replace('/', '.') + " has no readable class file";
        try {
            return reading.get().orElseThrow(() -> new UnknownReachException(problem));
        } catch (UncheckedIOException | IllegalArgumentException unreadable) {
            throw new UnknownReachException(problem + " (" + unreadable.getMessage() + ")");
        }
    }

    /** The class as the loader of {@code user} finds it, with its line numbers; empty if it has no file. */
    public static Optional<ClassNode> withLines(String internalName, Class<?> user) {
        return read(internalName, user, ClassReader.SKIP_FRAMES);
    }

    /** For example {@code Order.java}; the name of the class if its file does not tell. */
    public static String sourceFileOf(Class<?> type) {
        try {
            return read(Type.getInternalName(type), type, ClassReader.SKIP_CODE)
                    .map(node -> node.sourceFile)
                    .orElse(type.getName());
        } catch (UncheckedIOException | IllegalArgumentException unreadable) {
            return type.getName();
        }
    }

    /** For a check that matches exact sequences of instructions. Throws {@link UnknownReachException} if the class has no readable file. */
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
        return fromLoader(internalName, user).map(bytes -> {
            ClassNode node = new ClassNode();
            readerOf(internalName, bytes).accept(node, options);
            return node;
        });
    }

    /** The file as the loader of {@code user} finds it. */
    static Optional<byte[]> fromLoader(String internalName, Class<?> user) {
        ClassLoader loader = user.getClassLoader();
        String file = internalName + ".class";
        return bytes(loader != null ? loader.getResourceAsStream(file) : user.getResourceAsStream("/" + file));
    }

    /** The file as the module of {@code user} finds it. */
    public static Optional<byte[]> bytes(String internalName, Class<?> user) {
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
    public static IntStream constants(ClassReader file, int tag) {
        return IntStream.range(1, file.getItemCount())
                .map(file::getItem)
                .filter(offset -> offset > 0 && file.readByte(offset - 1) == tag);
    }

    /** The internal names of the classes in the constant pool. */
    public static Stream<String> classesNamedIn(ClassReader file) {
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
