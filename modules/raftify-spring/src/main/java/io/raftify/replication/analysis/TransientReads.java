package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.replication.bytecode.Instructions;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds the transient fields in which commands expect a value that other code has set. */
@NullMarked
record TransientReads(Reach commands) {

    /** Each field with the first place that reads it. */
    Map<Field, String> find() {
        Map<Field, String> found = new HashMap<>();
        for (Site read : commands.sites()
                .filter(site -> site.opcode() == Opcodes.GETFIELD)
                .toList()) {
            Field field = commands.field(read);
            if (field != null
                    && Modifier.isTransient(field.getModifiers())
                    && !field.isAnnotationPresent(Derived.class)) {
                if (!isCache(field, read.code()) && !isCreatedAgain(field) && !isContent(field)) {
                    found.putIfAbsent(field, read.place() + ", " + read.code().describe(false));
                }
            }
        }
        return found;
    }

    /** Whether the method also fills the field. Erasing it with null or zero does not count. */
    private boolean isCache(Field field, Code reader) {
        return commands.writes(field).stream()
                .filter(write -> write.code().equals(reader))
                .flatMap(write -> commands.sources(write.operand(0)))
                .anyMatch(value -> !DerivedRule.EMPTY.contains(value.opcode()));
    }

    /** Whether every constructor gives the field a new lock or a logger, which holds no data of the caller. */
    private static boolean isCreatedAgain(Field field) {
        return Modifier.isFinal(field.getModifiers())
                && field.getType().getName().matches("java\\.lang\\.Object|.*(Lock|Logger)");
    }

    /** A value is sent with the transient fields that its {@code equals} or its own serialization uses. */
    private boolean isContent(Field field) {
        return commands.state()
                .valueClasses()
                .filter(field.getDeclaringClass()::isAssignableFrom)
                .flatMap(type -> Stream.ofNullable(commands.files().find(Type.getInternalName(type), type)))
                .flatMap(file -> file.methods.stream())
                .filter(method -> method.name.matches("equals|writeObject|writeExternal"))
                .flatMap(Instructions::of)
                .anyMatch(instruction -> instruction instanceof FieldInsnNode use && use.name.equals(field.getName()));
    }
}
