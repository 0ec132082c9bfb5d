package io.raftify.compatibility;

import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Records and checks the {@code serialVersionUID} of each class that Java serialization needs for the supported API. */
@NullMarked
final class SerialVersions {

    /** Has a class name and its number on each line. */
    static final String FILE = "serial-versions.txt";

    private SerialVersions() {}

    /** The {@link #neededBy classes that are needed} for the given class files, as this JVM loads them. */
    static List<Class<?>> neededByFiles(Collection<String> classFiles) throws ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (String file : classFiles) {
            String name = file.replaceFirst("\\.class$", "").replace('/', '.');
            types.add(Class.forName(name, false, SerialVersions.class.getClassLoader()));
        }
        return neededBy(types);
    }

    /**
     * The serializable classes among the types, their superclasses and the types of their serialized fields. Only raftify's classes count.
     * Enums and records are left out, because a stream does not compare their numbers.
     */
    static List<Class<?>> neededBy(List<Class<?>> types) {
        Set<Class<?>> found = new TreeSet<>(Comparator.comparing(Class::getName));
        types.forEach(type -> collect(ResolvableType.forRawClass(type), found));
        return found.stream().filter(type -> !type.isRecord()).toList();
    }

    private static void collect(ResolvableType type, Set<Class<?>> found) {
        if (type.isArray()) {
            collect(type.getComponentType(), found);
            return;
        }
        Class<?> raw = type.toClass();
        if (!raw.getName().startsWith("io.raftify.")) {
            Stream.of(type.getGenerics()).forEach(argument -> collect(argument, found));
        } else if (Serializable.class.isAssignableFrom(raw) && !raw.isEnum() && !raw.isInterface() && found.add(raw)) {
            Stream.of(type.getGenerics()).forEach(argument -> collect(argument, found));
            collect(ResolvableType.forRawClass(raw.getSuperclass()), found);
            serializedFields(raw).forEach(field -> collect(ResolvableType.forField(field), found));
        }
    }

    /** The fields of this class, without those of its superclasses, that a stream holds. */
    static List<Field> serializedFields(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .filter(field ->
                        !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers()))
                .toList();
    }

    static void write(Path file, List<Class<?>> types) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Class<?> type : types) {
            lines.append(type.getName()).append(' ').append(versionOf(type)).append('\n');
        }
        Files.writeString(file, lines);
    }

    static Map<String, Long> read(Path file) throws IOException {
        Map<String, Long> versions = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            int space = line.indexOf(' ');
            versions.put(line.substring(0, space), Long.parseLong(line.substring(space + 1)));
        }
        return versions;
    }

    /** Lists each class that declares no number, and each released class that has another number or is no longer among the classes. */
    static List<String> problems(Map<String, Long> released, List<Class<?>> current) {
        List<String> problems = new ArrayList<>();
        Set<String> missing = new TreeSet<>(released.keySet());
        for (Class<?> type : current) {
            missing.remove(type.getName());
            Long recorded = released.get(type.getName());
            if (!declaresVersion(type)) {
                problems.add(type.getName() + " declares no serialVersionUID. Declare "
                        + (recorded == null ? 1 : recorded) + "L");
            } else if (recorded != null && recorded != versionOf(type)) {
                problems.add(type.getName() + " has changed its serialVersionUID. Restore " + recorded + "L");
            }
        }
        missing.forEach(name -> problems.add(name + " is no longer part of a serial form. Restore it"));
        return problems;
    }

    /** Serialization ignores a field that is not static and final. */
    private static boolean declaresVersion(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .anyMatch(field -> field.getName().equals("serialVersionUID")
                        && field.getType() == long.class
                        && Modifier.isStatic(field.getModifiers())
                        && Modifier.isFinal(field.getModifiers()));
    }

    private static long versionOf(Class<?> type) {
        return ObjectStreamClass.lookup(type).getSerialVersionUID();
    }
}
