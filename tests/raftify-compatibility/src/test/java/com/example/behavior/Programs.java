package com.example.behavior;

import static java.util.Objects.requireNonNull;

import java.io.Writer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists the programs, and runs them one after another in this JVM. */
public final class Programs {

    private Programs() {}

    /** The programs by name. */
    public static Map<String, Method> all() {
        Map<String, Method> all = new TreeMap<>();
        Stream.of(
                        AdvicePrograms.class,
                        BackupPrograms.class,
                        ClientPrograms.class,
                        ClusterPrograms.class,
                        CoordinationPrograms.class,
                        RestoredPrograms.class,
                        StartupPrograms.class,
                        ValuePrograms.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Program.class))
                .forEach(
                        method -> all.put(method.getDeclaringClass().getSimpleName() + "." + method.getName(), method));
        return all;
    }

    /**
     * Runs programs in the working directory.
     *
     * @param arguments the file for the observations, and the names of the programs to run
     */
    public static void main(String[] arguments) throws Exception {
        Properties observations = new Properties();
        for (String name : List.of(arguments).subList(1, arguments.length)) {
            long start = System.nanoTime();
            String observation =
                    observe(requireNonNull(all().get(name)), Path.of(name).toAbsolutePath());
            System.out.printf(
                    "Program %s took %d ms: %s%n", name, (System.nanoTime() - start) / 1_000_000, observation);
            observations.setProperty(name, observation);
        }
        try (Writer file = Files.newBufferedWriter(Path.of(arguments[0]))) {
            observations.store(file, null);
        }
        // A start that has failed can leave threads behind.
        System.exit(0);
    }

    private static String observe(Method program, Path directory) throws Exception {
        try (Applications applications = new Applications(Files.createDirectories(directory))) {
            return (String) program.invoke(null, applications);
        } catch (InvocationTargetException failed) {
            failed.getCause().printStackTrace(System.out);
            return "The program failed with " + failed.getCause();
        }
    }
}
