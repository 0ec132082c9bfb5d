package io.raftify.replication.bytecode;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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

    /** Matches the prefix and the next segment. That namespace is the application's if a replicated bean is in it. */
    private static final Pattern LIBRARY = Pattern.compile(
            "(ch\\.qos|feign|kotlinx|lombok|okhttp3|okio|reactor|redis|retrofit2|tools\\.jackson"
                    + "|software\\.amazon|it\\.unimi|net\\.bytebuddy"
                    + "|com\\.(alipay|amazonaws|fasterxml|github\\.benmanes|google|ibm\\.icu|mongodb|querydsl|rabbitmq|sun|zaxxer)"
                    + "|io\\.(github\\.(bucket4j|oshai|resilience4j)|grpc|lettuce|micrometer|netty|opentelemetry|prometheus|r2dbc|reactivex|vavr)"
                    + "|org\\.(aopalliance|apache|aspectj|assertj|awaitility|bouncycastle|codehaus|eclipse|hibernate|jacoco|javamoney|jboss|jdbi|joda"
                    + "|jooq|json|junit|mapstruct|mockito|modelmapper|mybatis|reactivestreams|redisson|slf4j|threeten|yaml))\\.([^.]+\\.)?");

    private final FrameworkClasses framework;
    private final FrameworkClasses libraries;
    private final Set<List<String>> roots = new HashSet<>();
    private final Set<String> sources = new HashSet<>();
    private final Map<Class<?>, Boolean> known = new ConcurrentHashMap<>();

    /** Takes the classes of the replicated beans. */
    public ApplicationCode(Collection<Class<?>> beans) {
        framework = FrameworkClasses.forBeans(beans);
        libraries = new FrameworkClasses(LIBRARY, beans.stream());
        for (Class<?> bean : beans) {

            Classes.withSupertypes(bean)
                    .filter(level -> level == bean || !level.getName().startsWith(RAFTIFY))
                    .forEach(level -> {
                        roots.add(ClassCode.vendorOf(level.getName()));
                        sources.add(Classes.locationOf(level));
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

    /** Whether the class is also in a bean's jar, or below the same two package names. */
    public boolean isNearABean(Class<?> type) {
        return contains(type)
                && (roots.contains(ClassCode.vendorOf(type.getName())) || sources.contains(Classes.locationOf(type)));
    }

    /** The declared type of the field, and its type arguments. */
    public static Stream<Class<?>> classesIn(Field field) {
        ResolvableType type = ResolvableType.forField(field);
        return Stream.concat(Stream.of(type), Stream.of(type.getGenerics())).map(ResolvableType::toClass);
    }

    /** Judges by the binary or internal name alone, without loading the class. */
    boolean isLibrary(String name) {
        return framework.contains(name) || libraries.contains(name);
    }
}
