package io.raftify.replication.bytecode;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which classes are the application's: all but those of the JDK, raftify and well-known libraries. Neither the package nor
 * the jar can tell, since an application has many of both. Thread-safe.
 */
@NullMarked
public final class ApplicationCode {

    private static final String RAFTIFY = "io.raftify.";

    /** Matches the prefix and the next segment. That namespace is the application's if a replicated bean is in it. */
    private static final Pattern LIBRARY = Pattern.compile(
            "(ch\\.qos|feign|kotlinx|lombok|okhttp3|okio|reactor|redis|retrofit2|tools\\.jackson"
                    + "|software\\.amazon|it\\.unimi|net\\.bytebuddy"
                    + "|com\\.(alipay|amazonaws|fasterxml|github\\.benmanes|google|ibm\\.icu|mongodb|querydsl|rabbitmq|sun|zaxxer)"
                    + "|io\\.(github\\.(bucket4j|oshai|resilience4j)|grpc|lettuce|micrometer|netty|opentelemetry|prometheus|r2dbc|reactivex|vavr)"
                    + "|org\\.(aopalliance|apache|aspectj|assertj|awaitility|bouncycastle|codehaus|eclipse|hibernate|jacoco|javamoney|jboss|jdbi|joda"
                    + "|jooq|json|junit|mapstruct|mockito|modelmapper|mybatis|reactivestreams|redisson|slf4j|threeten|yaml))\\.([^.]+\\.)?");

    private final FrameworkClasses framework;
    private final Set<String> namespaces = new HashSet<>();
    private final Set<String> roots = new HashSet<>();
    private final Set<String> sources = new HashSet<>();
    private final Map<Class<?>, Boolean> known = new ConcurrentHashMap<>();

    /** Takes the classes of the replicated beans. */
    public ApplicationCode(Collection<Class<?>> beans) {
        framework = FrameworkClasses.forBeans(beans);
        for (Class<?> bean : beans) {
            namespaces.add(libraryOf(bean.getName()));
            BeanClasses.withSupertypes(bean)
                    .filter(level -> level == bean || !level.getName().startsWith(RAFTIFY))
                    .forEach(level -> {
                        roots.add(rootOf(level));
                        sources.add(sourceOf(level));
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
                                || (roots.contains(rootOf(type)) && sources.contains(sourceOf(type)))));
    }

    /** Whether the class is also in a bean's jar, or below the same two package names. */
    public boolean isNearABean(Class<?> type) {
        return contains(type) && (roots.contains(rootOf(type)) || sources.contains(sourceOf(type)));
    }

    /** Judges by the binary or internal name alone, without loading the class. */
    boolean isLibrary(String name) {
        String library = libraryOf(name.replace('/', '.'));
        return framework.contains(name) || (!library.isEmpty() && !namespaces.contains(library));
    }

    private static String libraryOf(String name) {
        Matcher matcher = LIBRARY.matcher(name);
        return matcher.lookingAt() ? matcher.group() : "";
    }

    private static String rootOf(Class<?> type) {
        return type.getPackageName().replaceFirst("^([^.]*\\.[^.]*)\\..*", "$1");
    }

    private static String sourceOf(Class<?> type) {
        return String.valueOf(type.getProtectionDomain().getCodeSource());
    }
}
