package io.raftify.replication.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;

/** Hashes the constructors of a class, which decide what a stored record is deserialized to. */
public final class ConstructorFingerprint {

    private ConstructorFingerprint() {}

    /** The fingerprint, which ignores line numbers; 0 if the class file cannot be read. */
    public static long of(Class<?> type) {
        ClassNode node = new ClassNode();
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            new ClassReader(in).accept(node, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        } catch (IOException | IllegalArgumentException unreadable) {
            return 0;
        }
        ClassWriter constructors = new ClassWriter(0);
        constructors.visit(Opcodes.V17, 0, node.name, null, node.superName, null);
        node.methods.stream()
                .filter(method -> method.name.equals("<init>"))
                .forEach(method -> method.accept(constructors));
        CRC32C checksum = new CRC32C();
        checksum.update(constructors.toByteArray());
        return checksum.getValue();
    }
}
