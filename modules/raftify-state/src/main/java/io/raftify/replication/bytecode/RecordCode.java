package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.analysis.Frame;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.Type;

/**
 * What the class file of a record tells about its constructor and its {@code equals} method, and reflection does not.
 *
 * @since 0.1.0
 */
@NullMarked
public final class RecordCode {

    private static final Logger log = LoggerFactory.getLogger(RecordCode.class);

    private static final Pattern UNMODIFIABLE = Pattern.compile(
            "java/util/((List|Set|Map) (copyOf|of|ofEntries)|Collections empty(List|Set|Map)|stream/Stream toList)");

    private RecordCode() {}

    /** False for a handwritten method, and if the class file cannot be read. */
    public static boolean hasGeneratedEquals(Class<?> record) {
        return ClassFileReader.readableMethods(record)
                .filter(method -> method.name.equals("equals"))
                .flatMap(Instructions::of)
                .anyMatch(Instructions::isOfGeneratedMethod);
    }

    /** Whether the field is only assigned null or an unmodifiable copy. Assumed, with a warning, without a readable class file. */
    public static boolean copiesDefensively(Field component) {
        try {
            return valuesOf(component, "<init>").allMatch(RecordCode::isUnmodifiable);
        } catch (UnknownReachException unreadable) {
            log.warn(
                    "{} is not checked for immutability, because its class file cannot be read: {}. Make sure that its constructor copies '{}' with copyOf.",
                    component.getDeclaringClass().getName(),
                    unreadable.getMessage(),
                    component.getName());
            return true;
        }
    }

    private static boolean isUnmodifiable(AbstractInsnNode source) {
        return source.getOpcode() == Opcodes.ACONST_NULL
                || (source instanceof MethodInsnNode call
                        && UNMODIFIABLE.matcher(call.owner + " " + call.name).matches());
    }

    /**
     * The first field to which the canonical constructor may assign another value than its argument; null if there is none.
     *
     * @param fields in the order of the constructor's parameters
     * @throws UnknownReachException if the class file cannot be read
     */
    public static @Nullable String changedField(List<Field> fields) {
        String canonical = fields.stream()
                .map(field -> Type.getDescriptor(field.getType()))
                .collect(Collectors.joining("", "<init>(", ")V"));
        for (int i = 0; i < fields.size(); i++) {
            if (!valuesOf(fields.get(i), canonical).allMatch(ValueSources.argument(i + 1))) {
                return fields.get(i).getName();
            }
        }
        return null;
    }

    /** The sources of the values that the constructors whose signature begins with this text assign to the field. */
    private static Stream<AbstractInsnNode> valuesOf(Field field, String constructor) {
        ClassNode owner = ClassFileReader.withoutLines(field.getDeclaringClass());
        if (Instructions.methods(owner, constructor).findAny().isEmpty()) {
            throw new UnknownReachException("it has no canonical constructor");
        }
        return Instructions.methods(owner, constructor).flatMap(method -> valuesOf(field, owner, method));
    }

    private static Stream<AbstractInsnNode> valuesOf(Field field, ClassNode owner, MethodNode constructor) {
        Frame<SourceValue>[] frames = ValueSources.framesOf(owner, constructor, argument -> {});
        return IntStream.range(0, frames.length)
                .filter(i -> frames[i] != null && Instructions.assigns(constructor.instructions.get(i), field))
                .mapToObj(i -> frames[i].getStack(frames[i].getStackSize() - 1))
                .flatMap(value -> value.insns.stream());
    }
}
