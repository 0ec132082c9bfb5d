package io.raftify.compatibility;

import static java.util.stream.Collectors.toSet;

import io.raftify.node.RaftNode;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.springframework.util.FileSystemUtils;

/**
 * Connects test code to a version whose internal methods and types are elsewhere. Preview 11 has them in {@code io.raftify.node}, and this
 * version in {@code io.raftify.seam}. Delete this class when the last release has that package too.
 */
@NullMarked
final class SeamLinks {

    private static final String NODE = "io/raftify/node/";
    private static final String SEAM = "io/raftify/seam/";

    private final Map<String, byte[]> seam = new HashMap<>();
    private final Set<String> internalMethods = Stream.of(InternalNode.class.getDeclaredMethods())
            .map(Method::getName)
            .collect(toSet());

    SeamLinks() throws IOException {
        for (Path entry : Jvm.classPath()) {
            if (Jvm.isProduct(entry)) {
                seam.putAll(Archives.read(entry, file -> file.startsWith(SEAM)));
            }
        }
    }

    /** Writes this version's package as a jar. A test double of {@link InternalNode} needs it to load beside the release. */
    Path writeJar(Path jar) throws IOException {
        return Archives.write(jar, seam);
    }

    /**
     * Redirects the release's test classes to the moved methods and types. {@link JavaApiTests} reports those moves as breaks, and they
     * must not hide other breaks in the tests that use them.
     *
     * @return the copy with the redirected classes, or the given directory if no class uses a moved name
     */
    Path redirect(Path classes, Path copy) throws IOException {
        Map<String, byte[]> changed = new HashMap<>();
        for (Map.Entry<String, byte[]> file :
                Archives.read(classes, name -> name.endsWith(".class")).entrySet()) {
            Redirection redirection = new Redirection();
            byte[] redirected = redirection.apply(file.getValue());
            if (redirection.changed) {
                changed.put(file.getKey(), redirected);
            }
        }
        if (changed.isEmpty()) {
            return classes;
        }
        FileSystemUtils.copyRecursively(classes, copy);
        for (Map.Entry<String, byte[]> file : changed.entrySet()) {
            Files.write(copy.resolve(file.getKey()), file.getValue());
        }
        return copy;
    }

    /** Rewrites one class. */
    private final class Redirection extends Remapper {

        private boolean changed;

        Redirection() {
            super(Opcodes.ASM9);
        }

        @Override
        public String map(String name) {
            String moved = name.replace(NODE, SEAM);
            if (!name.startsWith(NODE) || !seam.containsKey(moved + ".class")) {
                return name;
            }
            changed = true;
            return moved;
        }

        byte[] apply(byte[] bytes) {
            ClassNode type = new ClassNode();
            new ClassReader(bytes).accept(new ClassRemapper(type, this), 0);
            for (MethodNode method : type.methods) {
                for (AbstractInsnNode instruction : method.instructions) {
                    if (instruction instanceof MethodInsnNode call
                            && call.owner.equals(Type.getInternalName(RaftNode.class))
                            && internalMethods.contains(call.name)) {
                        // The JVM checks the receiver of an interface method at the call, so no cast is needed.
                        call.owner = Type.getInternalName(InternalNode.class);
                        changed = true;
                    }
                }
            }
            ClassWriter writer = new ClassWriter(0);
            type.accept(writer);
            return writer.toByteArray();
        }
    }
}
