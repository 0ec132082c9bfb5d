package io.raftify.replication.scan;

import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.coroutines.SuspendFunctions;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ResultForm;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/** Rejects Kotlin declarations that cannot be replicated, with a fix in Kotlin's terms. Loads without Kotlin. */
final class KotlinCheck {

    private static final String DELEGATE = "$delegate";

    private static final String OPEN =
            "Declare the class and its commands and queries 'open', or annotate the class with"
                    + " @Component and apply the kotlin-spring compiler plugin.";

    private KotlinCheck() {}

    /** Checks the bean's class or one of its supertypes. */
    static void checkDeclarations(CheckedBean bean, Class<?> level) {
        if (!KotlinDetector.isKotlinType(level)) {
            return;
        }
        for (Field field : Declarations.fields(level)) {
            boolean isStatic = Modifier.isStatic(field.getModifiers());
            if (field.isAnnotationPresent(ReplicatedState.class) && !isObject(level)) {
                checkState(bean, field.getName(), isStatic);
            }
            if (isStatic && isCompanion(field)) {
                Optional<Method> marked =
                        BeanScan.marked(field.getType()).stream().findFirst();
                if (marked.isPresent()) {
                    throw bean.refused(
                            marked.get(),
                            "The function is in a companion object, so its calls cannot be intercepted and would not be replicated.",
                            "Move it to the class.");
                }
            }
        }
    }

    private static void checkState(CheckedBean bean, String field, boolean isStatic) {
        if (field.endsWith(DELEGATE)) {
            throw bean.refused(
                    null,
                    "The property '" + field.replace(DELEGATE, "")
                            + "' is delegated, so its value cannot be stored and restored.",
                    "Replace 'by' with an initial value, or use 'lateinit var'.");
        }
        if (isStatic) {
            throw bean.refused(
                    null,
                    "The property '" + field + "' is in a companion object, which does not belong to one bean.",
                    "Move it to the class.");
        }
    }

    private static boolean isCompanion(Field field) {
        return field.getName().equals(field.getType().getSimpleName())
                && field.getDeclaringClass().equals(field.getType().getDeclaringClass());
    }

    private static boolean isObject(Class<?> type) {
        return Stream.of(Declarations.fields(type))
                .anyMatch(field -> field.getName().equals("INSTANCE") && field.getType() == type);
    }

    /** The fix for a final class, or {@code inJava} if it is not Kotlin's. */
    static String fixForFinal(Class<?> type, String inJava) {
        if (!KotlinDetector.isKotlinType(type)) {
            return inJava;
        }
        return isObject(type) ? "Declare a class instead of an 'object'. Spring creates one instance of it." : OPEN;
    }

    /** The fix for a final method, or {@code inJava} if it is not Kotlin's. */
    static String fixForFinal(Method method, String inJava) {
        Class<?> type = method.getDeclaringClass();
        boolean generatedOverload = KotlinDetector.isKotlinType(type)
                && BeanScan.marked(type).stream()
                        .anyMatch(other ->
                                other.getName().equals(method.getName()) && !Modifier.isFinal(other.getModifiers()));
        return generatedOverload
                ? "Remove @JvmOverloads, whose overloads are final, or declare the function 'open'."
                : fixForFinal(type, inJava);
    }

    /** A query still works without Spring's support for coroutines, but blocks its caller. */
    static void checkSuspendFunctions(CheckedBean bean, Set<Method> commands, Set<Method> all) {
        commands.forEach(bean::requireCoroutineSupport);
        all.stream().filter(SuspendFunctions::isSuspending).forEach(method -> {
            ResolvableType result =
                    ResolvableType.forType(ResultForm.of(method, bean.type()).valueType());
            Optional<String> problem = ResultForm.isPromise(result.toClass())
                    ? Optional.of("the function is 'suspend' and also returns " + result + "; return the value itself")
                    : ResultForm.problemWith(result);
            if (problem.isPresent()) {
                throw bean.refused(
                        method,
                        "The result cannot be handed to a caller: " + problem.get() + ".",
                        "Change the type of the result.");
            }
        });
    }
}
