package io.raftify.test.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.testing.Processes;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetailsFactories;

class OptionalDependencyTests {

    /** Spring Boot's Docker Compose support loads every factory. */
    @Test
    void factoriesLoadWithoutTestcontainers() throws Exception {
        List<URL> entries = new ArrayList<>();
        for (String entry : Processes.classPath().split(File.pathSeparator, -1)) {
            if (!entry.contains("testcontainers")) {
                entries.add(Path.of(entry).toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> loader.loadClass(ClusterConnectionDetailsFactory.class.getName()))
                    .isInstanceOf(NoClassDefFoundError.class);
            assertThat(new ConnectionDetailsFactories(loader).getConnectionDetails("a service", false))
                    .isEmpty();
        }
    }
}
