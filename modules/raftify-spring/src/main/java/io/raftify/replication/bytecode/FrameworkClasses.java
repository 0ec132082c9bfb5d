package io.raftify.replication.bytecode;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.asm.Type;

/**
 * Distinguishes the classes of Spring and of the platform from an application's. The prefix alone is not enough: Spring's samples
 * are in {@code org.springframework.samples}. A namespace, which is the prefix and the next segment, belongs to the application if
 * the application has a class in it.
 */
@NullMarked
public final class FrameworkClasses {

    private static final Pattern NAMESPACE = Pattern.compile(
            "(javax?|jdk|sun|jakarta|kotlin|scala|groovy|org\\.springframework|io\\.raftify\\.annotation)\\.([^.]+\\.)?");

    private static final Pattern ANNOTATION =
            Pattern.compile("Lio/raftify/\\w+/(Replicated" + "(Command|Query|State|Timer)|Leader(Effect|Only));");

    private final Pattern namespaces;
    private final Set<String> ofApplication;

    /** @param namespaces matches the beginning of the name of a framework's class, up to its namespace */
    FrameworkClasses(Pattern namespaces, Stream<Class<?>> application) {
        this.namespaces = namespaces;
        this.ofApplication =
                application.map(type -> namespace(namespaces, type.getName())).collect(Collectors.toSet());
    }

    /** For the application that owns the bean's class and those of its supertypes that have raftify's annotations. */
    public static FrameworkClasses forBean(Class<?> bean) {
        return forBeans(List.of(bean));
    }

    static FrameworkClasses forBeans(Collection<Class<?>> beans) {
        Stream<Class<?>> annotated = beans.stream()
                .flatMap(Classes::withSupertypes)
                .filter(type -> NAMESPACE.matcher(type.getName()).lookingAt() && hasRaftifyAnnotations(type));
        return new FrameworkClasses(NAMESPACE, Stream.concat(beans.stream(), annotated));
    }

    /** Takes a binary or an internal name. */
    public boolean contains(String className) {
        String namespace = namespace(namespaces, className.replace('/', '.'));
        return !namespace.isEmpty() && !ofApplication.contains(namespace);
    }

    /** Reads the class file, so it also works for a class whose members refer to missing classes. */
    public static boolean hasRaftifyAnnotations(Class<?> type) {
        return !LibraryCode.contains(type)
                && ClassFiles.bytes(Type.getInternalName(type), type)
                        .map(file -> new String(file, StandardCharsets.ISO_8859_1))
                        .filter(ANNOTATION.asPredicate())
                        .isPresent();
    }

    private static String namespace(Pattern namespaces, String className) {
        Matcher matcher = namespaces.matcher(className);
        return matcher.lookingAt() ? matcher.group() : "";
    }
}
