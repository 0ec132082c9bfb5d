package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.ClassUtils;

/** Finds the text of an object without {@code toString}, such as {@code Order@4e25154f}, which is another one in every JVM. */
@NullMarked
final class DefaultTexts {

    private static final Pattern CONVERTS = Pattern.compile("java/lang/invoke/StringConcatFactory |\\S+ toString\\(\\)"
            + "|java/(lang/String valueOf|lang/StringBu\\w+ append|util/Objects toString)\\(Ljava/lang/Object;");
    private static final Pattern KEEPS_TEXT = Pattern.compile("java/lang/(invoke/)?String\\w* .*\\)Ljava/lang/String");

    private final Reach reach;

    /** The calls that produce such a text, each with the name of the object's type. */
    private final Map<Site, String> conversions = new HashMap<>();

    DefaultTexts(Reach reach) {
        this.reach = reach;
        for (Call call : reach.calls().filter(each -> each.is(CONVERTS)).toList()) {
            call.arguments().stream()
                    .flatMap(reach::sources)
                    .map(DefaultTexts::typeOf)
                    .filter(this::hasDefaultText)
                    .forEach(type -> conversions.put(call, type.getClassName().replaceAll(".*[.$]", "")));
        }
    }

    /** Reports the calls whose default texts a stored value may contain. */
    void check(SourceValue stored, Findings findings) {
        if (!conversions.isEmpty()) {
            new Trace(reach, stored)
                    .originsBy(call -> call.is(KEEPS_TEXT) ? call.arguments() : List.of()).stream()
                            .filter(conversions::containsKey)
                            .distinct()
                            .forEach(
                                    call -> findings.add(Cause.DEFAULT_TEXT, call, conversions.getOrDefault(call, "")));
        }
    }

    /** The default text contains the hash code, so a class with its own {@code hashCode} has a stable one. */
    private boolean hasDefaultText(Type type) {
        List<Class<?>> classes = reach.state().valueClasses().toList();
        return type.getSort() == Type.ARRAY
                || classes.stream()
                        .filter(declared -> Type.getType(declared).equals(type))
                        .anyMatch(declared -> classes.stream()
                                .filter(declared::isAssignableFrom)
                                .allMatch(DefaultTexts::inheritsTextFromObject));
    }

    private static boolean inheritsTextFromObject(Class<?> type) {
        return !type.isInterface()
                && Stream.of("toString", "hashCode")
                        .allMatch(name -> ClassUtils.getMethod(type, name).getDeclaringClass() == Object.class);
    }

    /** The declared type of the source's value; {@code void} if it is not known. */
    static Type typeOf(Site source) {
        if (source.instruction().getNext() instanceof TypeInsnNode cast && cast.getOpcode() == Opcodes.CHECKCAST) {
            return Type.getObjectType(cast.desc);
        } else if (source.instruction() instanceof TypeInsnNode created && created.getOpcode() == Opcodes.NEW) {
            return Type.getObjectType(created.desc);
        } else if (source.instruction() instanceof FieldInsnNode field) {
            return Type.getType(field.desc);
        } else if (source.instruction() instanceof VarInsnNode argument) {
            return source.code().typeOfArgument(argument.var);
        }
        return source instanceof Call call ? Type.getReturnType(call.descriptor()) : Type.VOID_TYPE;
    }
}
