package io.raftify.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** Resolves the application versions of one cluster, and owns their class loaders. Thread-safe. */
@NullMarked
final class Versions {

    private final NodeApplication current;
    private final Map<List<Path>, BuildClassLoader> loaders = new ConcurrentHashMap<>();

    Versions(NodeApplication current) {
        this.current = current;
    }

    NodeApplication resolve(ApplicationVersion version) {
        Class<?> configuration = version.classPath().isEmpty()
                ? version.configuration()
                : loaders.computeIfAbsent(
                                version.classPath(), path -> new BuildClassLoader(path, current.applicationClass()))
                        .applicationClass();
        return current.version(configuration, version.properties());
    }

    void close() {
        for (BuildClassLoader loader : loaders.values()) {
            try {
                loader.close();
            } catch (IOException failure) {
                throw new UncheckedIOException("Cannot close the jars of an application version", failure);
            }
        }
    }
}
