package io.raftify.replication.bytecode;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;

/** Parses class files without their debug information and frames. */
@NullMarked
final class ClassFile {

    private ClassFile() {}

    static ClassNode of(Class<?> type) throws IOException {
        return named(Type.getInternalName(type), type);
    }

    /** @param user a class whose loader finds the file */
    static ClassNode named(String internalName, Class<?> user) throws IOException {
        try (InputStream in = user.getResourceAsStream("/" + internalName + ".class")) {
            ClassNode node = new ClassNode();
            new ClassReader(in).accept(node, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return node;
        }
    }
}
