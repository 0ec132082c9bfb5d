package io.raftify.replication.bytecode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.asm.ClassReader;
import org.springframework.asm.Type;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;

/**
 * Finds the subclasses of an application's type on the class path. It searches the packages of the type's organization, such as
 * {@code com.example} for {@code com.example.shop.Rule}, and reads each class file once. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class Subclasses {

    private static final int CONSTANT_INVOKE_DYNAMIC = 18;

    /** A first segment that many organizations share, and the segment after it; or else the first segment. */
    private static final Pattern ORGANIZATION = Pattern.compile("^((com|org|net|dev|edu|gov|info|\\w\\w)\\.)?[^.]*");

    private static final Pattern JAR = Pattern.compile(".*\\.jar(!/)?");

    /** Where Maven, Gradle and the IDEs put the classes of tests. */
    private static final Pattern TESTS = Pattern.compile(".*/(test-classes|(classes/\\w+|bin|out)/test(/\\w+)?)/");

    private static final Map<ClassLoader, Map<String, Subclasses>> BY_PACKAGE = new ConcurrentReferenceHashMap<>();

    /** By the binary name of a type, the names of the classes that extend or implement it directly. */
    private final Map<String, Set<String>> children = new HashMap<>();

    /** By the binary name of an interface, the names of the classes that implement it with a lambda. */
    private final Map<String, Set<String>> lambdas = new HashMap<>();

    private Subclasses(ClassLoader loader, String root) {
        String pattern = "classpath*:" + (root.isEmpty() ? "" : root.replace('.', '/') + "/**/") + "*.class";
        try {
            for (Resource file : new PathMatchingResourcePatternResolver(loader).getResources(pattern)) {
                add(new ClassReader(file.getContentAsByteArray()));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(
                    "The classes in the package '" + root + "' cannot be read. Build the application again.",
                    unreadable);
        }
    }

    private void add(ClassReader file) {
        String name = file.getClassName().replace('/', '.');
        Stream.concat(Stream.ofNullable(file.getSuperName()), Stream.of(file.getInterfaces()))
                .forEach(parent -> children.computeIfAbsent(parent.replace('/', '.'), unused -> new TreeSet<>())
                        .add(name));
        char[] buffer = new char[file.getMaxStringLength()];
        for (int item = 1; item < file.getItemCount(); item++) {
            int offset = file.getItem(item);
            if (offset > 0 && file.readByte(offset - 1) == CONSTANT_INVOKE_DYNAMIC) {
                int nameAndType = file.getItem(file.readUnsignedShort(offset + Short.BYTES));
                Type created = Type.getReturnType(file.readUTF8(nameAndType + Short.BYTES, buffer));
                lambdas.computeIfAbsent(created.getClassName(), unused -> new TreeSet<>())
                        .add(name);
            }
        }
    }

    /** Whether the class belongs neither to the JDK, nor to raftify, nor to a well-known library. */
    public static boolean isOfApplication(Class<?> type) {
        return !LibraryCode.contains(type)
                && type.getClassLoader() != null
                && !OwnJars.contains(type)
                && (!isInJar(type) || new ApplicationCode(List.of()).contains(type));
    }

    /** Whether the class is in a jar, other than in the classes of Spring Boot's executable jar. */
    public static boolean isInJar(Class<?> type) {
        return JAR.matcher(Classes.locationOf(type)).matches();
    }

    /** The classes that directly extend or implement the type, sorted by name. */
    public static List<Class<?>> of(Class<?> type) {
        return isOfApplication(type) ? load(around(type).children, type) : List.of();
    }

    /** The subclasses at all levels. */
    public static Stream<Class<?>> below(Class<?> type) {
        return of(type).stream().flatMap(child -> Stream.concat(Stream.of(child), below(child)));
    }

    /** The classes that implement the interface with a lambda or a method reference, sorted by name. */
    public static List<Class<?>> withLambdasOf(Class<?> type) {
        return isOfApplication(type) ? load(around(type).lambdas, type) : List.of();
    }

    private static Subclasses around(Class<?> type) {
        String root = ORGANIZATION
                .matcher(type.getPackageName())
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        ClassLoader loader = Objects.requireNonNull(type.getClassLoader());
        return BY_PACKAGE
                .computeIfAbsent(loader, unused -> new ConcurrentReferenceHashMap<>())
                .computeIfAbsent(root, unused -> new Subclasses(loader, root));
    }

    /** Omits the classes of tests, so that a type has the same subclasses in a test as in production. */
    private static List<Class<?>> load(Map<String, Set<String>> names, Class<?> type) {
        return names.getOrDefault(type.getName(), Set.of()).stream()
                .flatMap(name -> Classes.loadIfPresent(type, name))
                .filter(each -> isOfTests(type) || !isOfTests(each))
                // Spring generates these ahead of time.
                .filter(each -> ClassUtils.getUserClass(each) == each)
                .toList();
    }

    private static boolean isOfTests(Class<?> type) {
        return TESTS.matcher(Classes.locationOf(type)).matches();
    }
}
