package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiMethod;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;

/** Defines the supported Java API and compares two versions of it with japicmp. */
final class JavaApi {

    static final Path SUPPORTED_TYPES = Path.of("supported-types.txt");

    private JavaApi() {}

    /** The names of the supported top-level types. */
    static List<String> supportedTypes(Path list) throws IOException {
        return Files.readAllLines(list).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    /** The listed types on this JVM's class path, reduced to their public and protected signatures. */
    static Map<String, byte[]> supportedStubs(Path list) throws IOException {
        Set<String> supported = Set.copyOf(supportedTypes(list));
        return productStubs(file -> supported.contains(topLevelType(file)));
    }

    /** The public types among the selected class files of raftify's modules. */
    static Map<String, byte[]> productStubs(Predicate<String> selected) throws IOException {
        Map<String, byte[]> stubs = new TreeMap<>();
        for (Path entry : Jvm.classPath()) {
            if (Jvm.isProduct(entry)) {
                stubs.putAll(stubs(Archives.read(entry, file -> file.endsWith(".class") && selected.test(file))));
            }
        }
        return stubs;
    }

    static String topLevelType(String classFile) {
        return classFile.replaceFirst("(\\$.*)?\\.class$", "").replace('/', '.');
    }

    static Map<String, byte[]> stubs(Map<String, byte[]> classes) {
        Map<String, ClassNode> types = new TreeMap<>();
        for (byte[] bytes : classes.values()) {
            ClassNode type = new ClassNode();
            new ClassReader(bytes).accept(type, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
            types.put(type.name, type);
        }
        Map<String, byte[]> stubs = new TreeMap<>();
        for (ClassNode type : types.values()) {
            ClassNode topLevel = type.nestHostClass == null ? type : requireNonNull(types.get(type.nestHostClass));
            if (isVisible(type.access) && isVisible(topLevel.access)) {
                type.methods.removeIf(method -> !isVisible(method.access));
                type.fields.removeIf(field -> !isVisible(field.access));
                ClassWriter stub = new ClassWriter(0);
                type.accept(stub);
                stubs.put(type.name + ".class", stub.toByteArray());
            }
        }
        return stubs;
    }

    private static boolean isVisible(int access) {
        return (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0;
    }

    /** Lists the changes between two jars that break binary or source compatibility. */
    static List<String> incompatibilities(Path released, Path current) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        // With one common class path, the supertypes of a released class would be looked up in the current version.
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(List.of(released.toString()));
        options.setNewClassPath(List.of(current.toString()));
        List<String> found = new ArrayList<>();
        for (JApiClass type : new JarArchiveComparator(options)
                .compare(
                        new JApiCmpArchive(released.toFile(), "released"),
                        new JApiCmpArchive(current.toFile(), "current"))) {
            if (type.getOldClass().isEmpty()) {
                continue;
            }
            String name = type.getFullyQualifiedName();
            collect(name, type, found);
            if (type.getNewClass().isEmpty()) {
                continue;
            }
            collect(name, type.getSuperclass(), found);
            type.getInterfaces()
                    .forEach(each -> collect(name + " implements " + each.getFullyQualifiedName(), each, found));
            type.getFields().forEach(each -> collect(name + "." + each.getName(), each, found));
            type.getConstructors().forEach(each -> {
                String place = name + " constructor" + parametersOf(each);
                collect(place, each, found);
                each.getParameters().forEach(parameter -> collect(place, parameter, found));
            });
            for (JApiMethod method : type.getMethods()) {
                if (!isNewAttributeWithDefault(method)) {
                    String place = name + "." + method.getName() + parametersOf(method);
                    collect(place, method, found);
                    if (!wasFunctional(type)) {
                        // A default for an existing method breaks only lambdas.
                        found.remove(place + ": " + JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT);
                    }
                    collect(place, method.getReturnType(), found);
                    method.getParameters().forEach(parameter -> collect(place, parameter, found));
                }
            }
        }
        return found;
    }

    /** Tells overloads apart, so that the listed break of one does not hide that of another. */
    private static String parametersOf(JApiBehavior behavior) {
        return behavior.getParameters().stream()
                .map(parameter -> parameter.getType().replaceFirst(".*\\.", ""))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static boolean wasFunctional(JApiClass type) {
        return Stream.of(type.getOldClass().orElseThrow().getMethods())
                        .filter(method -> Modifier.isAbstract(method.getModifiers()))
                        .count()
                == 1;
    }

    /** Such an annotation attribute is compatible, although it is an abstract method added to an interface. */
    private static boolean isNewAttributeWithDefault(JApiMethod method) {
        return method.getOldMethod().isEmpty()
                && method.getNewMethod().orElseThrow().getMethodInfo2().getAttribute("AnnotationDefault") != null;
    }

    private static void collect(String place, JApiCompatibility element, List<String> found) {
        element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .forEach(change -> found.add(place + ": " + change.getType()));
    }
}
