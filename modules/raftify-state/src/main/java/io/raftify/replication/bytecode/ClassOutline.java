package io.raftify.replication.bytecode;

import io.raftify.asm.ClassReader;
import io.raftify.asm.ClassVisitor;
import io.raftify.asm.FieldVisitor;
import io.raftify.asm.Opcodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a class file refers to, by internal names. It neither loads the class nor parses its code. Not thread-safe. */
@NullMarked
public final class ClassOutline {

    private static final int CONSTANT_METHOD = 10;
    private static final int CONSTANT_INTERFACE_METHOD = 11;

    /** A method that the code calls, or uses as a method reference. */
    public record Call(String owner, String name, String descriptor) {}

    private final ClassReader file;

    private ClassOutline(byte[] bytes) {
        this.file = new ClassReader(bytes);
    }

    /** The class as the loader of {@code user} finds it; empty if it has no file. */
    public static Optional<ClassOutline> of(String internalName, Class<?> user) {
        return ClassFileReader.fromLoader(internalName, user).map(ClassOutline::new);
    }

    public List<String> directSupertypes() {
        List<String> supertypes = new ArrayList<>(List.of(file.getInterfaces()));
        if (file.getSuperName() != null) {
            supertypes.add(file.getSuperName());
        }
        return supertypes;
    }

    /** Includes the supertypes, the nested classes, and the owner of each field or method that the code uses. */
    public List<String> namedClasses() {
        return ClassFileReader.classesNamedIn(file).toList();
    }

    public List<Call> calls() {
        char[] buffer = new char[file.getMaxStringLength()];
        List<Call> calls = new ArrayList<>();
        for (int tag : List.of(CONSTANT_METHOD, CONSTANT_INTERFACE_METHOD)) {
            ClassFileReader.constants(file, tag).forEach(offset -> {
                int nameAndType = file.getItem(file.readUnsignedShort(offset + Short.BYTES));
                calls.add(new Call(
                        file.readClass(offset, buffer),
                        file.readUTF8(nameAndType, buffer),
                        file.readUTF8(nameAndType + Short.BYTES, buffer)));
            });
        }
        return calls;
    }

    /** Whether the class declares a static field that is not final, and is not primitive. */
    public boolean hasStaticVariables() {
        StaticVariables variables = new StaticVariables();
        file.accept(variables, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
        return variables.found;
    }

    private static final class StaticVariables extends ClassVisitor {

        private boolean found;

        StaticVariables() {
            super(Opcodes.ASM9);
        }

        @Override
        public @Nullable FieldVisitor visitField(
                int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
            found |= (access & (Opcodes.ACC_STATIC | Opcodes.ACC_FINAL)) == Opcodes.ACC_STATIC
                    && descriptor.endsWith(";");
            return null;
        }
    }
}
