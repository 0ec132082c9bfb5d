package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.core.ResolvableType;

/**
 * Pins the names of raftify's classes that a log, an outcome or a snapshot can hold. An outcome names an exception and its cause. Entries
 * and snapshots describe the types of raftify's own beans. After a rename, members of two releases would disagree about them.
 */
@NullMarked
class StoredNamesTests {

    private static final Path GOLDEN = Path.of("src", "test", "resources", "golden", "class-names.txt");

    /** The packages whose code a command can run. */
    private static final Pattern REACHABLE = Pattern.compile(
            "io/raftify/(annotation|convert|coordination|internal|leadership|node|replication|seam|storage)/.*\\.class");

    private static final List<String> OWN_BEANS = List.of(
            "io.raftify.replication.timers.TimerTable",
            "io.raftify.coordination.LockTable",
            "io.raftify.coordination.ValueTable");

    /** The types that raftify offers for the state, the arguments and the results of an application's beans. */
    private static final List<String> OFFERED_TYPES = List.of(
            "io.raftify.replication.BulkChange",
            "io.raftify.replication.BulkImport",
            "io.raftify.replication.BulkProgress",
            "io.raftify.replication.StoredIndex",
            "io.raftify.replication.StoredMap",
            "io.raftify.replication.journal.Journal$Position");

    private final Set<String> names = new TreeSet<>();

    @Test
    void storedClassesKeepTheirNames() throws IOException, ClassNotFoundException {
        for (String bean : OWN_BEANS) {
            addBean(Class.forName(bean));
        }
        for (String offered : OFFERED_TYPES) {
            Class<?> type = Class.forName(offered);
            addType(ResolvableType.forClass(type));
            Stream.of(type.getClasses()).map(ResolvableType::forClass).forEach(this::addType);
        }
        addExceptions();
        Path actual = Files.write(Path.of("target", "class-names.txt").toAbsolutePath(), names);
        List<String> recorded = Files.readAllLines(GOLDEN);

        assertThat(recorded.stream().filter(name -> !names.contains(name)))
                .as("Names that are missing from %s. Restore them, because stored data can hold them", actual)
                .isEmpty();
        assertThat(names.stream().filter(name -> !recorded.contains(name)))
                .as("Names that are not recorded. Add them to %s", GOLDEN)
                .isEmpty();
    }

    private void addBean(Class<?> bean) {
        names.add(bean.getName());
        for (Field field : bean.getDeclaredFields()) {
            if (field.isAnnotationPresent(ReplicatedState.class)) {
                addType(ResolvableType.forField(field));
            }
        }
        for (Method method : bean.getDeclaredMethods()) {
            if (method.isAnnotationPresent(ReplicatedCommand.class)
                    || method.isAnnotationPresent(ReplicatedQuery.class)) {
                addType(ResolvableType.forMethodReturnType(method));
                Stream.of(method.getGenericParameterTypes())
                        .map(ResolvableType::forType)
                        .forEach(this::addType);
            }
        }
    }

    private void addType(ResolvableType type) {
        if (type.isArray()) {
            addType(type.getComponentType());
            return;
        }
        Stream.of(type.getGenerics()).forEach(this::addType);
        Class<?> raw = type.toClass();
        if (!raw.getName().startsWith("io.raftify.") || !names.add(raw.getName())) {
            return;
        }
        Stream.of(raw.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(ResolvableType::forField)
                .forEach(this::addType);
    }

    /** Reads class files, because some classes cannot be loaded without an optional library. */
    private void addExceptions() throws IOException {
        Map<String, String> superclasses = new HashMap<>();
        for (Path entry : Jvm.classPath()) {
            if (Jvm.isProduct(entry) && Files.exists(entry)) {
                for (byte[] bytes :
                        Archives.read(entry, REACHABLE.asMatchPredicate()).values()) {
                    ClassReader file = new ClassReader(bytes);
                    superclasses.put(file.getClassName(), file.getSuperName());
                }
            }
        }
        for (String name : superclasses.keySet()) {
            String ancestor = name;
            while (superclasses.containsKey(ancestor)) {
                ancestor = superclasses.get(ancestor);
            }
            if (ancestor.matches(".*(Exception|Error|Throwable)")) {
                names.add(name.replace('/', '.'));
            }
        }
    }
}
