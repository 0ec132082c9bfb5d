package io.raftify.test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A version of the application that {@link RaftCluster#deploy} can run on some or all nodes. Every version gets the profiles and
 * properties of the test class; only the {@linkplain #current() current one} gets its beans. Immutable.
 *
 * @since 0.1.0
 */
@NullMarked
public final class ApplicationVersion {

    private static final ApplicationVersion CURRENT = new ApplicationVersion(null, List.of(), List.of());

    private final @Nullable Class<?> configuration;
    private final List<Path> classPath;
    private final List<String> properties;

    private ApplicationVersion(@Nullable Class<?> configuration, List<Path> classPath, List<String> properties) {
        this.configuration = configuration;
        this.classPath = classPath;
        this.properties = properties;
    }

    /** The application under test, with which the cluster starts. */
    public static ApplicationVersion current() {
        return CURRENT;
    }

    /**
     * A version on the test's class path. Its replicated beans need the same bean names as those that they replace.
     *
     * @param configuration its configuration class, with auto-configuration enabled
     */
    public static ApplicationVersion of(Class<?> configuration) {
        return new ApplicationVersion(Objects.requireNonNull(configuration, "configuration"), List.of(), List.of());
    }

    /**
     * Another build of the application, such as its last release. It replaces the directory or jar of the application class, whose name
     * must be the same; libraries come from the test's class path. Its classes have their own loader, so call its beans through a
     * {@linkplain RaftCluster#client(String...) client} or over HTTP, not with {@link RaftClusterNode#bean}.
     *
     * @param classes a plain jar or a directory of classes and resources; not an executable Spring Boot jar
     * @param more further modules of that build
     * @throws IllegalArgumentException if a path does not exist
     */
    public static ApplicationVersion from(Path classes, Path... more) {
        List<Path> classPath = Stream.concat(Stream.of(classes), Stream.of(more))
                .map(Path::toAbsolutePath)
                .toList();
        for (Path entry : classPath) {
            if (!Files.exists(entry)) {
                throw new IllegalArgumentException("Cannot load an application version: " + entry
                        + " does not exist. Build or copy it before the test.");
            }
        }
        return new ApplicationVersion(null, classPath, List.of());
    }

    /**
     * The same code with other settings.
     *
     * @param added as {@code name=value}; they override those of the test class
     */
    public ApplicationVersion withProperties(String... added) {
        return new ApplicationVersion(
                configuration,
                classPath,
                Stream.concat(properties.stream(), Stream.of(added)).toList());
    }

    @Nullable Class<?> configuration() {
        return configuration;
    }

    List<Path> classPath() {
        return classPath;
    }

    List<String> properties() {
        return properties;
    }
}
