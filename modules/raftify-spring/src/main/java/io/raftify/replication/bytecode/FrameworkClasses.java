package io.raftify.replication.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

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

    private final Set<String> applicationNamespaces;

    private FrameworkClasses(Stream<String> applicationClasses) {
        this.applicationNamespaces = applicationClasses
                .map(FrameworkClasses::namespace)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** For the application that owns the bean's class and those of its supertypes that have raftify's annotations. */
    public static FrameworkClasses forBean(Class<?> bean) {
        return forBeans(List.of(bean));
    }

    static FrameworkClasses forBeans(Collection<Class<?>> beans) {
        return new FrameworkClasses(beans.stream()
                .flatMap(bean -> BeanClasses.withSupertypes(bean)
                        .filter(type ->
                                type == bean || (namespace(type.getName()) != null && hasRaftifyAnnotations(type))))
                .map(Class::getName));
    }

    /** Takes a binary or an internal name. */
    public boolean contains(String className) {
        String namespace = namespace(className.replace('/', '.'));
        return namespace != null && !applicationNamespaces.contains(namespace);
    }

    /** Reads the class file, so it also works for a class whose members refer to missing classes. */
    public static boolean hasRaftifyAnnotations(Class<?> type) {
        if (LibraryCode.contains(type)) {
            return false;
        }
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return in != null
                    && ANNOTATION
                            .matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
                            .find();
        } catch (IOException unreadable) {
            throw new UncheckedIOException("The class file of " + type.getName() + " cannot be read", unreadable);
        }
    }

    private static @Nullable String namespace(String className) {
        Matcher matcher = NAMESPACE.matcher(className);
        return matcher.lookingAt() ? matcher.group() : null;
    }
}
