package io.raftify.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/** Finds the replicated beans among class files, and writes their subclasses, without loading a class. */
final class BeanClassFiles {

    private static final Pattern ANNOTATION =
            Pattern.compile("Lio/raftify/\\w+/(Replicated(Command|Query|State|Timer)|LeaderEffect);");

    private BeanClassFiles() {}

    /** Returns the names of the beans in the directory, and writes an empty subclass beside each. */
    static List<String> findAndExtend(Path directory) throws IOException {
        Map<String, byte[]> files = Archives.read(directory, name -> name.endsWith(".class"));
        List<String> beans = new ArrayList<>();
        for (byte[] file : files.values()) {
            ClassReader type = new ClassReader(file);
            if ((type.getAccess() & Opcodes.ACC_ABSTRACT) == 0 && isAnnotated(type.getClassName(), files)) {
                beans.add(type.getClassName().replace('/', '.'));
                Files.write(directory.resolve(type.getClassName() + BeanStarter.HEIR + ".class"), heirOf(type));
            }
        }
        return beans;
    }

    private static boolean isAnnotated(String name, Map<String, byte[]> files) {
        byte[] file = files.get(name + ".class");
        if (file == null) {
            return false;
        }
        ClassReader type = new ClassReader(file);
        return ANNOTATION.matcher(new String(file, ISO_8859_1)).find()
                || Stream.concat(Stream.of(type.getSuperName()), Stream.of(type.getInterfaces()))
                        .anyMatch(parent -> isAnnotated(parent, files));
    }

    private static byte[] heirOf(ClassReader bean) {
        ClassWriter heir = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        String parent = bean.getClassName();
        heir.visit(Opcodes.V17, Opcodes.ACC_PUBLIC, parent + BeanStarter.HEIR, null, parent, null);
        ClassVisitor constructors = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public @Nullable MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                if (name.equals("<init>")) {
                    callSuper(heir.visitMethod(access, name, descriptor, signature, exceptions), parent, descriptor);
                }
                return null;
            }
        };
        bean.accept(constructors, ClassReader.SKIP_CODE);
        return heir.toByteArray();
    }

    private static void callSuper(MethodVisitor constructor, String parent, String descriptor) {
        constructor.visitVarInsn(Opcodes.ALOAD, 0);
        int slot = 1;
        for (Type parameter : Type.getArgumentTypes(descriptor)) {
            constructor.visitVarInsn(parameter.getOpcode(Opcodes.ILOAD), slot);
            slot += parameter.getSize();
        }
        constructor.visitMethodInsn(Opcodes.INVOKESPECIAL, parent, "<init>", descriptor, false);
        constructor.visitInsn(Opcodes.RETURN);
        constructor.visitMaxs(0, 0);
    }
}
