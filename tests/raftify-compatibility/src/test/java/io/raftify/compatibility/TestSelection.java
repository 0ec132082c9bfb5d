package io.raftify.compatibility;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.ClassNode;

/** Finds what a test uses of the product, directly or through other classes that are not the product's, by reading their bytecode. */
final class TestSelection {

    /** The names that Surefire runs. Integration tests start the release's own jars. */
    private static final Pattern TEST_CLASS = Pattern.compile("[^$]*Tests?");

    /** Counts as internal, because its tests examine the structure of all classes. */
    private static final String ARCHUNIT = "com/tngtech/archunit/";

    private static final int VISIBLE = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;

    private final Map<String, byte[]> product;
    private final Set<String> supported;
    private final Map<String, byte[]> others;
    private final Map<String, Set<String>> references = new HashMap<>();
    private final Map<String, Set<String>> hiddenMembers = new HashMap<>();

    /**
     * Classes are named by their files, such as {@code a/B.class}.
     *
     * @param others the tests, their helpers and the sample applications
     */
    TestSelection(Map<String, byte[]> product, Set<String> supported, Map<String, byte[]> others) {
        this.product = product;
        this.supported = supported;
        this.others = others;
    }

    /** Whether the file is a test class that uses the supported API, and nothing else of the product. */
    boolean selects(String file) {
        if (!TEST_CLASS.matcher(file.replace(".class", "")).matches()) {
            return false;
        }
        Set<String> used = usedBy(file);
        return !used.isEmpty() && supported.containsAll(used);
    }

    /** The files of the product's classes that a class reaches, and the members of these that are neither public nor protected. */
    Set<String> usedBy(String file) {
        Set<String> used = new TreeSet<>();
        Set<String> seen = new HashSet<>(Set.of(file));
        Deque<String> pending = new ArrayDeque<>(seen);
        while (!pending.isEmpty()) {
            for (String reference : references.computeIfAbsent(pending.remove(), this::referencesOf)) {
                if (!others.containsKey(reference)) {
                    used.add(reference);
                } else if (seen.add(reference)) {
                    pending.add(reference);
                }
            }
        }
        return used;
    }

    private Set<String> referencesOf(String file) {
        ClassNode type = read(others.get(file), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        // A class brings its nested classes, which JUnit and Spring discover. It does not bring the class around it.
        type.innerClasses.removeIf(inner -> !inner.name.startsWith(type.name + "$"));
        type.nestHostClass = null;
        type.outerClass = null;
        Set<String> found = new HashSet<>();
        type.accept(new ClassRemapper(new ClassNode(), new Remapper(Opcodes.ASM9) {
            @Override
            public String map(String name) {
                if (product.containsKey(name + ".class")
                        || others.containsKey(name + ".class")
                        || name.startsWith(ARCHUNIT)) {
                    found.add(name + ".class");
                }
                return name;
            }

            @Override
            public String mapMethodName(String owner, String name, String descriptor) {
                return mapFieldName(owner, name, descriptor);
            }

            @Override
            public String mapFieldName(String owner, String name, String descriptor) {
                if (hiddenMembersOf(owner).contains(name + descriptor)) {
                    found.add(owner + "." + name);
                }
                return name;
            }

            // A text can name a class, to load it or to read its log.
            @Override
            public Object mapValue(Object value) {
                if (value instanceof String text) {
                    map(text.replace('.', '/'));
                }
                return super.mapValue(value);
            }
        }));
        return found;
    }

    /** A test can reach these, because it shares a package with the product. */
    private Set<String> hiddenMembersOf(String owner) {
        return hiddenMembers.computeIfAbsent(owner, name -> {
            Set<String> hidden = new HashSet<>();
            byte[] bytes = product.get(name + ".class");
            if (bytes != null) {
                ClassNode type = read(bytes, ClassReader.SKIP_CODE);
                type.methods.stream()
                        .filter(method -> (method.access & VISIBLE) == 0)
                        .forEach(method -> hidden.add(method.name + method.desc));
                type.fields.stream()
                        .filter(field -> (field.access & VISIBLE) == 0)
                        .forEach(field -> hidden.add(field.name + field.desc));
            }
            return hidden;
        });
    }

    private static ClassNode read(byte[] bytes, int options) {
        ClassNode type = new ClassNode();
        new ClassReader(bytes).accept(type, options);
        return type;
    }
}
