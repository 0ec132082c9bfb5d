package com.example.values;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;

/**
 * Runs the {@link Observer} on several releases, each in a class loader of its own. They share a JVM, because {@code Set.of} and
 * {@code Map.of} iterate in another order in each JVM.
 */
public final class SideBySide {

    /** The limits of the serializer must decide about a deep value, and not the size of the stack. */
    private static final long STACK_BYTES = 256 << 20;

    private SideBySide() {}

    /** Takes the number of cases, and then a class path and an output directory for each release. */
    public static void main(String[] arguments) throws Exception {
        List<FutureTask<Object>> runs = new ArrayList<>();
        for (int i = 1; i < arguments.length; i += 2) {
            runs.add(start(arguments[i], Integer.parseInt(arguments[0]), Path.of(arguments[i + 1])));
        }
        for (FutureTask<Object> run : runs) {
            run.get();
        }
        // A start that has failed can leave threads behind.
        System.exit(0);
    }

    private static FutureTask<Object> start(String classPath, int cases, Path directory) throws Exception {
        List<URL> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toUri().toURL());
        }
        ClassLoader loader = new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        FutureTask<Object> run = new FutureTask<>(() -> loader.loadClass(Observer.class.getName())
                .getMethod("run", int.class, Path.class)
                .invoke(null, cases, directory));
        Thread thread = new Thread(null, run, directory.getFileName().toString(), STACK_BYTES);
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        thread.start();
        return run;
    }
}
