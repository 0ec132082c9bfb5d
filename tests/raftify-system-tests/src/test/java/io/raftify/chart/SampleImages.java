package io.raftify.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.sample.drill.NextBuild;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Builds images from the sample's Dockerfile, and loads them into the cluster with {@code RAFTIFY_LOAD_IMAGE}. */
final class SampleImages {
    private static final Path SAMPLE = Path.of("../../sample-app");
    private static final Path JAR = SAMPLE.resolve("target/sample-app.jar");

    private SampleImages() {}

    static String original(Path work) throws IOException, InterruptedException {
        return build("box-office:original", JAR, work);
    }

    /** Records buyers in upper case, without a new version of the command. */
    static String edited(Path work) throws IOException, InterruptedException {
        String source = Files.readString(SAMPLE.resolve("src/main/java/io/raftify/sample/BoxOffice.java"));
        String sale = "new Sale(++ticketsIssued, show, seat, orderId, buyer";
        assertThat(source).containsOnlyOnce(sale);
        Path sources = Files.createDirectories(work.resolve("sources"));
        Files.writeString(
                sources.resolve("BoxOffice.java"), source.replace(sale, sale + ".toUpperCase(java.util.Locale.ROOT)"));
        return build("box-office:edited", NextBuild.of(JAR, sources, work), work);
    }

    private static String build(String image, Path jar, Path work) throws IOException, InterruptedException {
        String load = System.getenv("RAFTIFY_LOAD_IMAGE");
        assertThat(load)
                .as("RAFTIFY_LOAD_IMAGE, such as 'kind load docker-image'")
                .isNotBlank();
        Path context = Files.createTempDirectory(work, "image");
        Files.copy(SAMPLE.resolve("Dockerfile"), context.resolve("Dockerfile"));
        Files.copy(jar, Files.createDirectory(context.resolve("target")).resolve("sample-app.jar"));
        Processes.run(new ProcessBuilder("docker", "build", "-t", image, context.toString()), Release.TIMEOUT)
                .successfully();
        Processes.run(new ProcessBuilder("sh", "-c", load + " " + image), Release.TIMEOUT)
                .successfully();
        return image;
    }
}
