package io.raftify.replication.bytecode;

import io.raftify.asm.Type;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/**
 * Decides which classes are the application's: all but those of the JDK, raftify and well-known libraries. Neither the package nor
 * the jar can tell, since an application has many of both. Thread-safe.
 */
@NullMarked
public final class ApplicationCode {

    private static final String RAFTIFY = "io.raftify.";

    private static final Pattern FRAMEWORK = Pattern.compile(
            "(javax?|jdk|sun|jakarta|kotlin|scala|groovy|org\\.springframework|io\\.raftify\\.annotation)\\.");
    private static final Pattern LIBRARY = Pattern.compile(
            "(ch\\.qos|feign|kotlinx|lombok|okhttp3|okio|reactor|redis|retrofit2|tools\\.jackson"
                    + "|software\\.amazon|it\\.unimi|net\\.bytebuddy"
                    + "|com\\.(alipay|amazonaws|fasterxml|github\\.benmanes|google|ibm\\.icu|mongodb|querydsl|rabbitmq|sun|zaxxer)"
                    + "|io\\.(github\\.(bucket4j|oshai|resilience4j)|grpc|lettuce|micrometer|netty|opentelemetry|prometheus|r2dbc|reactivex|vavr)"
                    + "|org\\.(aopalliance|apache|aspectj|assertj|awaitility|bouncycastle|codehaus|eclipse|hibernate|jacoco|javamoney|jboss|jdbi|joda"
                    + "|jooq|json|junit|mapstruct|mockito|modelmapper|mybatis|reactivestreams|redisson|slf4j|threeten|yaml))\\.");

    /**
     * A namespace is one of these prefixes and the next segment. It belongs to the application if a replicated bean is in it, as Spring's
     * samples are in {@code org.springframework.samples}.
     */
    private static final Pattern NAMESPACE =
            Pattern.compile("(" + FRAMEWORK.pattern() + "|" + LIBRARY.pattern() + ")([^.]+\\.)?");

    private static final Pattern ANNOTATION =
            Pattern.compile("Lio/raftify/\\w+/(Replicated" + "(Command|Query|State|Timer)|Leader(Effect|Only));");

    private final Set<String> namespaces = new HashSet<>();
    private final Set<List<String>> roots = new HashSet<>();
    private final Set<String> sources = new HashSet<>();
    private final Map<Class<?>, Boolean> known = new ConcurrentHashMap<>();

    /** Takes the classes of the replicated beans. */
    public ApplicationCode(Collection<Class<?>> beans) {
        for (Class<?> bean : beans) {
            Classes.withSupertypes(bean)
                    .filter(level -> level == bean
                            || (FRAMEWORK.matcher(level.getName()).lookingAt() && hasRaftifyAnnotations(level)))
                    .forEach(level -> namespaces.add(namespaceOf(level.getName())));
            Classes.withSupertypes(bean)
                    .filter(level -> level == bean || !level.getName().startsWith(RAFTIFY))
                    .forEach(level -> {
                        roots.add(ClassCode.vendorOf(level.getName()));
                        sources.addAll(OwnJars.locationsOfBean(level));
                    });
        }
    }

    public boolean contains(Class<?> type) {
        return known.computeIfAbsent(
                type,
                unused -> !type.isPrimitive()
                        && !type.isArray()
                        && !LibraryCode.contains(type)
                        && !isLibrary(type.getName())
                        && (!type.getName().startsWith(RAFTIFY)
                                || (roots.contains(ClassCode.vendorOf(type.getName()))
                                        && sources.contains(Classes.locationOf(type)))));
    }

    /** Like {@link #contains}, for an internal name. It loads only a class in raftify's packages, with the loader of {@code user}. */
    public boolean mayContain(String internalName, Class<?> user) {
        if (internalName.replace('/', '.').startsWith(RAFTIFY)) {
            return Classes.loadIfPresent(user, internalName).anyMatch(this::contains);
        }
        return !internalName.startsWith("[") && !isLibrary(internalName);
    }

    /** Whether the class is also in a bean's jar, or below the same two package names. */
    public boolean isNearABean(Class<?> type) {
        return contains(type)
                && (roots.contains(ClassCode.vendorOf(type.getName())) || sources.contains(Classes.locationOf(type)));
    }

    /** Whether raftify's own classes are in the jar or the directory of this bean. */
    public static boolean sharesJarWithRaftify(Class<?> bean) {
        return OwnJars.hold(bean);
    }

    /** The declared type of the field, and its type arguments. */
    public static Stream<Class<?>> classesIn(Field field) {
        ResolvableType type = ResolvableType.forField(field);
        return Stream.concat(Stream.of(type), Stream.of(type.getGenerics())).map(ResolvableType::toClass);
    }

    /** Judges by the binary or internal name alone, without loading the class. */
    public boolean isLibrary(String name) {
        String namespace = namespaceOf(name);
        return !namespace.isEmpty() && !namespaces.contains(namespace);
    }

    /** Whether the class with this binary or internal name belongs to Spring or the platform. */
    public boolean isFramework(String name) {
        return isLibrary(name) && FRAMEWORK.matcher(namespaceOf(name)).lookingAt();
    }

    /** Reads the class file, so it also works for a class whose members refer to missing classes. */
    public static boolean hasRaftifyAnnotations(Class<?> type) {
        return !LibraryCode.contains(type)
                && ClassFileReader.bytes(Type.getInternalName(type), type)
                        .map(file -> new String(file, StandardCharsets.ISO_8859_1))
                        .filter(ANNOTATION.asPredicate())
                        .isPresent();
    }

    private static String namespaceOf(String name) {
        Matcher matcher = NAMESPACE.matcher(name.replace('/', '.'));
        return matcher.lookingAt() ? matcher.group() : "";
    }
}
