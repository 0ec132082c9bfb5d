package io.raftify.replication.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.StoredMap;
import io.raftify.replication.analysis.CodeFingerprint;
import io.raftify.replication.bytecode.ClassCode;
import io.raftify.replication.bytecode.ConstructorFingerprint;
import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.exact.ValueChecksum;
import io.raftify.replication.encoding.schema.StateSchema;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.stored.ValueSize;
import io.raftify.replication.types.ValueType;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Compares the descriptions of types and the fingerprints of code with those of previews 4 and 5. Snapshots and log entries hold them, and
 * members compare them. If one changes, old data still opens, but a rolling upgrade rejects commands, stops comparing digests or
 * rewrites stored maps.
 */
@NullMarked
class TypeDescriptionsTests {

    private static final Path GOLDEN = Path.of("src", "test", "resources", "golden");

    /** Their checksum includes their text, which JDK 19 changed for some of the supported values. */
    private static final Set<Class<?>> FLOATING = Set.of(Float.class, Double.class);

    private static final Set<Class<?>> STORED_KEYS = Set.of(
            String.class,
            SupportedValues.Level.class,
            SupportedValues.Money.class,
            SupportedValues.Fare.class,
            DescribedTypes.Renamed.class,
            DescribedTypes.Pair.class,
            DescribedTypes.Key.class);

    /** A stored map rejects these, so they have no widths. */
    private static final Set<Class<?>> RECURSIVE = Set.of(
            SupportedValues.Parcel.class,
            DescribedTypes.Tree.class,
            DescribedTypes.Team.class,
            DescribedTypes.Order.class);

    private final List<String> lines = new ArrayList<>();

    record ByStatus(DescribedTypes.Status status, long price) {}

    @Test
    void typesAreDescribedAsReleased() throws IOException, IllegalAccessException {
        for (SupportedValues.Supported supported : SupportedValues.all()) {
            describe(supported.toString(), supported.type(), supported.raw(), valuesOf(supported));
        }
        DescribedTypes composed = new DescribedTypes();
        for (Field field : DescribedTypes.class.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                Object value = field.get(composed);
                describe(field.getName(), ResolvableType.forField(field), value.getClass(), List.of(value));
            }
        }
        StoredMap<Long, DescribedTypes.Renamed> indexed = StoredMap.create();
        indexed.index(ByStatus.class);
        ResolvableType map = mapOf(Map.class, ResolvableType.forClass(Long.class));
        add("index", "order", SortedKeys.of(map, Map.class, (RangeMap<?, ?>) indexed));
        List<Type> arguments = List.of(long.class, SupportedValues.Payment.class, DescribedTypes.Tree.class);
        add("arguments", "form", WrittenForms.ofArguments(arguments));
        add("arguments", "form with another codec", WrittenForms.ofArguments(arguments, "json"));

        assertRecorded("types.txt");
    }

    /** Since preview 5, a digest describes a type that reaches this many classes. */
    @Test
    void largeTypeHasTheReleasedDigests() throws IOException, ClassNotFoundException {
        try (URLClassLoader loader = loaderOf("model.jar")) {
            ResolvableType type = ResolvableType.forClass(loader.loadClass("golden.Model$C0"));
            add("ring", "schema", StateSchema.of(type));
            add("ring", "hash of classes", WrittenForms.hash(StateSchema.classesOf(List.of(ValueType.of(type)))));
            add("ring", "layout", StateSchema.layout(type));
            add("ring", "loose layout", StateSchema.looseLayout(type));
            add("ring", "form", WrittenForms.words(type.getType()));
        }

        assertRecorded("model.txt");
    }

    /** The class files are committed, because each compiler writes other ones. The jar also holds their sources. */
    @Test
    void codeHasTheReleasedFingerprints() throws IOException, ClassNotFoundException {
        try (JarFile jar = new JarFile(GOLDEN.resolve("classes.jar").toFile());
                URLClassLoader loader = loaderOf("classes.jar")) {
            for (String file : jar.stream().map(JarEntry::getName).sorted().toList()) {
                if (file.endsWith(".class")) {
                    Class<?> type = loader.loadClass(file.replace(".class", "").replace('/', '.'));
                    add(type.getName(), "constructor", ConstructorFingerprint.of(type));
                    add(type.getName(), "value class", ConstructorFingerprint.ofValueClass(type));
                    add(type.getName(), "code", CodeFingerprint.of(List.of(type)));
                }
            }
        }

        assertRecorded("fingerprints.txt");
    }

    /** These fingerprints came with preview 5. Each converted value holds one, and so do some stored maps. */
    @Test
    void convertersAndArgumentsHaveTheReleasedFingerprints() throws IOException, ClassNotFoundException {
        try (URLClassLoader loader = loaderOf("converters.jar")) {
            Class<?> amount = loader.loadClass("golden.Converters$Amount");
            for (String name : List.of("Plain", "Overriding", "Branching")) {
                Class<?> converter = loader.loadClass("golden.Converters$" + name);
                add(converter.getName(), "converter", ClassCode.fingerprint(converter, amount));
            }
            List<Class<?>> parts = List.of(loader.loadClass("golden.Converters$Unit"));
            for (Class<?> type : List.of(amount, loader.loadClass("golden.Converters$Price"))) {
                add(type.getName(), "arguments", ConstructorFingerprint.ofArguments(type, parts, Class::isEnum));
            }
        }

        assertRecorded("converters.txt");
    }

    private static URLClassLoader loaderOf(String jar) throws IOException {
        return new URLClassLoader(
                new URL[] {GOLDEN.resolve(jar).toUri().toURL()}, ClassLoader.getPlatformClassLoader());
    }

    private static List<Object> valuesOf(SupportedValues.Supported supported) {
        Class<?> raw = supported.raw();
        if (!FLOATING.contains(ClassUtils.resolvePrimitiveIfNecessary(raw.isArray() ? raw.getComponentType() : raw))) {
            return supported.values();
        }
        return List.of(supported.values().get(raw.isArray() ? 1 : 0));
    }

    private void describe(String name, ResolvableType type, Class<?> initial, List<Object> values) {
        add(name, "schema", StateSchema.of(type));
        add(name, "complete", StateSchema.isComplete(type));
        add(name, "layout", StateSchema.layout(type));
        add(name, "loose layout", StateSchema.looseLayout(type));
        WrittenForms forms = new WrittenForms();
        add(name, "form", WrittenForms.words(type.getType()));
        add(name, "form hashes", List.of(forms.of(type.getType()), forms.of(type.getType(), "json")));
        add(name, "order", SortedKeys.of(type, initial, null));
        add(name, "order as key", SortedKeys.of(mapOf(SortedMap.class, type), SortedMap.class, null));
        if (STORED_KEYS.contains(type.toClass())) {
            RangeMap<?, ?> stored = (RangeMap<?, ?>) StoredMap.create();
            add(name, "order as stored key", SortedKeys.of(mapOf(Map.class, type), Map.class, stored));
        }
        ValueSize size = RECURSIVE.contains(type.toClass()) ? ValueSize.NARROW : ValueSize.NARROW.covering(type);
        add(name, "widths", List.of(size.valueWidth(), size.elementWidth()));
        add(name, "sizes", values.stream().map(size::of).toList());
        add(
                name,
                "checksums",
                values.stream()
                        .map(value -> Long.toHexString(ValueChecksum.append(new ValueChecksum.Sums(1, 1), value)
                                .former()))
                        .toList());
    }

    private static ResolvableType mapOf(Class<?> map, ResolvableType key) {
        return ResolvableType.forClassWithGenerics(map, key, ResolvableType.forClass(Long.class));
    }

    private void add(String subject, String aspect, Object description) {
        lines.add(subject + " | " + aspect + " | " + description);
    }

    private void assertRecorded(String file) throws IOException {
        Path actual = Files.write(Path.of("target", file).toAbsolutePath(), lines);
        List<String> recorded = Files.readAllLines(GOLDEN.resolve(file));

        assertThat(recorded.stream().filter(line -> !lines.contains(line)))
                .as(
                        "Released descriptions that are missing from %s. Restore them: members of a release rely on them",
                        actual)
                .isEmpty();
        assertThat(lines.stream().filter(line -> !recorded.contains(line)))
                .as("Descriptions that are not recorded. Add them to %s", GOLDEN.resolve(file))
                .isEmpty();
    }
}
