package io.raftify.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The version of raftify, and the commit that it was built from. Both are in a resource, so that a commit changes no class file.
 *
 * @param version null if the resource is missing, as after a build without Maven
 * @param commit the full hash; also null if the sources came from neither a git repository nor {@code git archive}
 */
public record ProductVersion(
        @Nullable String version, @Nullable String commit) {

    private static final String RESOURCE = "version.properties";

    /** Reads the resource that Maven has written into the package of a class. */
    public static ProductVersion readBeside(Class<?> type) {
        Properties properties = new Properties();
        try (InputStream resource = type.getResourceAsStream(RESOURCE)) {
            if (resource != null) {
                properties.load(resource);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(
                    "Cannot read " + RESOURCE + " beside " + type.getName()
                            + ". Replace the jar that holds this class.",
                    unreadable);
        }
        String commit = properties.getProperty("commit", "");
        return new ProductVersion(properties.getProperty("version"), commit.isEmpty() ? null : commit);
    }
}
