package io.raftify.docs.containers;

import java.nio.file.Path;
import org.testcontainers.images.builder.ImageFromDockerfile;

/** The sample's image, built at its first use. */
public final class SampleImage {

    public static final ImageFromDockerfile IMAGE = new ImageFromDockerfile()
            .withFileFromPath("Dockerfile", Path.of("../../sample-app/Dockerfile"))
            .withFileFromPath("target/sample-app.jar", Path.of(System.getProperty("sample.jar")));

    private SampleImage() {}
}
