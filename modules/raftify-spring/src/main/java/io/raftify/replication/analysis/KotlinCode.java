package io.raftify.replication.analysis;

import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.replication.bytecode.Instructions;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.KotlinDetector;

/** Recognizes what the Kotlin compiler generates. */
final class KotlinCode {

    /** The suffix of the static method that holds the body of an open suspend function. */
    static final String SUSPEND_BODY = "$suspendImpl";

    /** The suffix of the static method that evaluates default arguments. */
    static final String DEFAULTS = "$default";

    private static final String ORIGINS = "*S Kotlin";
    private static final String CALL_SITES = "*S KotlinDebug";

    /** A line section of a source map (JSR 45): source line, file and count, then generated line and width. */
    private static final Pattern LINES =
            Pattern.compile("(?m)^(\\d{1,9})#(\\d{1,9})(?:,(\\d{1,9}))?:(\\d{1,9})(?:,(\\d{1,9}))?$");

    private KotlinCode() {}

    static boolean isKotlin(ClassNode type) {
        return BeanClasses.isAnnotated(type.visibleAnnotations, "Lkotlin/Metadata;");
    }

    static boolean isSuspending(String descriptor) {
        return descriptor.endsWith("Lkotlin/coroutines/Continuation;)Ljava/lang/Object;");
    }

    /** Kotlin's other constructors, such as those for default arguments, delegate to it. */
    static boolean isPrimaryConstructor(ClassNode type, MethodNode constructor) {
        return Instructions.of(constructor)
                .noneMatch(each -> each instanceof MethodInsnNode call
                        && call.name.equals("<init>")
                        && call.owner.equals(type.name));
    }

    /** The class that only resumes a suspend function. */
    static boolean isContinuation(ClassNode type) {
        return "kotlin/coroutines/jvm/internal/ContinuationImpl".equals(type.superName);
    }

    /** The class of a lambda, a function reference or an object expression. */
    static boolean isAnonymous(ClassNode type) {
        return type.outerClass != null && isKotlin(type);
    }

    /** Whether the field holds an {@code object}, a companion or a lambda that has no fields but static ones. */
    static boolean isSingleton(Field field) {
        Class<?> type = field.getType();
        Class<?> parent = type.getSuperclass();
        return Modifier.isStatic(field.getModifiers())
                && Modifier.isFinal(type.getModifiers())
                && KotlinDetector.isKotlinType(type)
                && parent != null
                && (parent == Object.class || parent.getPackageName().equals("kotlin.jvm.internal"))
                && Stream.of(type.getDeclaredFields()).allMatch(each -> Modifier.isStatic(each.getModifiers()));
    }

    /** Such as {@code Shop.kt:42}. Inlined code has line numbers beyond the end of its file, which are mapped back. */
    static String place(ClassNode type, String file, int line) {
        String map = type.sourceDebug != null && isKotlin(type) ? type.sourceDebug : "";
        // The class of an inlined lambda, as in sortedBy, belongs to the file of the inline function.
        int start = map.indexOf(type.name.contains("$$inlined$") ? ORIGINS : CALL_SITES);
        String stratum = start < 0 ? "" : map.substring(start);
        Matcher section = LINES.matcher(stratum);
        while (section.find()) {
            int sourceLines = section.group(3) != null ? Integer.parseInt(section.group(3)) : 1;
            int width = section.group(5) != null ? Integer.parseInt(section.group(5)) : 1;
            int offset = line - Integer.parseInt(section.group(4));
            if (offset >= 0 && offset < sourceLines * width) {
                Matcher source = Pattern.compile("(?m)^\\+ " + section.group(2) + " (.+)$")
                        .matcher(stratum);
                return (source.find() ? source.group(1) : file) + ":"
                        + (Integer.parseInt(section.group(1)) + offset / width);
            }
        }
        return file + ":" + line;
    }
}
