package io.raftify.compatibility;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The class paths of the last release's tests after an upgrade of raftify: with this version's modules, and the libraries that they bring. */
final class UpgradedClassPath {

    private final ReleaseBuild build;
    private final Map<String, Path> modules = new HashMap<>();
    private final Map<String, Path> libraries = new LinkedHashMap<>();
    private final Map<String, Path> newLibraries = new LinkedHashMap<>();

    UpgradedClassPath(ReleaseBuild build, List<String> testedModules) throws IOException {
        this.build = build;
        for (Path entry : Jvm.classPath()) {
            String name = entry.getFileName().toString();
            if (Jvm.isProduct(entry)) {
                modules.put(
                        name.equals("classes")
                                ? entry.getParent().getParent().getFileName().toString()
                                : name.replaceFirst("-\\d.*", ""),
                        entry);
            } else if (name.endsWith(".jar") && !name.startsWith("raftify-")) {
                libraries.put(artifactOf(entry), entry);
            }
        }
        newLibraries.putAll(libraries);
        for (String module : testedModules) {
            build.testDependencies(module).forEach(entry -> newLibraries.remove(artifactOf(entry)));
        }
    }

    /** Whether users depend on a module, as opposed to a sample or a module of tests. */
    static boolean isProduct(String module) {
        return module.startsWith("raftify-") && !module.matches("raftify-(chaos|compatibility|.*-tests)");
    }

    List<Path> of(String module) throws IOException {
        List<Path> classPath = new ArrayList<>(List.of(output(module, "test-classes")));
        addMainClasses(module, classPath);
        for (Path entry : build.testDependencies(module)) {
            if (entry.startsWith(build.checkout())) {
                String dependency = entry.getParent().getParent().getFileName().toString();
                if (entry.getFileName().toString().matches("test-classes|.*-tests\\.jar")) {
                    classPath.add(output(dependency, "test-classes"));
                } else {
                    addMainClasses(dependency, classPath);
                }
            } else {
                // An application chooses its version of Spring.
                String artifact = artifactOf(entry);
                classPath.add(artifact.startsWith("spring-") ? entry : libraries.getOrDefault(artifact, entry));
            }
        }
        classPath.addAll(newLibraries.values());
        // Surefire adds the launcher, so few modules depend on it.
        libraries.entrySet().stream()
                .filter(library -> library.getKey().startsWith("junit-platform-"))
                .forEach(library -> classPath.add(library.getValue()));
        return classPath.stream().distinct().toList();
    }

    private void addMainClasses(String module, List<Path> classPath) throws IOException {
        if (!isProduct(module)) {
            classPath.add(output(module, "classes"));
        } else if (modules.containsKey(module)) {
            classPath.add(modules.get(module));
        } else if (!module.endsWith("-starter")) {
            throw new IllegalStateException(
                    "The tests of a release need " + module + ". Add it to the dependencies of raftify-compatibility.");
        }
    }

    Path output(String module, String directory) throws IOException {
        return build.target(module).resolve(directory);
    }

    /** A jar's name without the version, and its group's directory in the local Maven repository. */
    private static String artifactOf(Path jar) {
        Path version = jar.getParent();
        return jar.getFileName().toString().replace("-" + version.getFileName(), "") + " "
                + version.getParent().getParent();
    }
}
