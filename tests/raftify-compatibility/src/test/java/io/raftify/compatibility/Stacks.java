package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.actuate.RaftEndpoint;
import io.raftify.internal.ProductVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * Builds the applications in {@code src/test/stacks} with Maven. They find the starter in a local repository of their own, which gets the
 * jars and POMs of this build.
 */
final class Stacks {

    private static final Path SOURCES = Path.of("src/test/stacks");
    private static final Path OUTPUT = Path.of("target", "stacks").toAbsolutePath();
    private static final Path PROJECT = OUTPUT.resolve("project");

    /** It also caches the downloads between runs. */
    private static final Path REPOSITORY = OUTPUT.resolve("repository");

    private static final String VERSION =
            Objects.requireNonNull(ProductVersion.readBeside(RaftEndpoint.class).version());
    private static final String IMPORTS = "<!-- imports -->";

    private Stacks() {}

    /** Installs raftify, and builds every application except the template {@code pinned}. */
    static void build() throws IOException, InterruptedException {
        FileSystemUtils.deleteRecursively(PROJECT);
        FileSystemUtils.deleteRecursively(REPOSITORY.resolve("io/raftify"));
        install(Workspace.CHECKOUT.resolve("target/.flattened-pom.xml"), "io.raftify:raftify-parent:" + VERSION, "pom");
        for (Path module : productModules()) {
            String name = module.getFileName().toString();
            String coordinates = "io.raftify:" + name + ":" + VERSION;
            install(module.resolve("target/.flattened-pom.xml"), coordinates, "pom");
            install(module.resolve("target/" + name + "-" + VERSION + ".jar"), coordinates, "jar");
        }
        FileSystemUtils.copyRecursively(SOURCES, PROJECT);
        runMaven("stacks", PROJECT);
    }

    private static List<Path> productModules() {
        return Stream.of(
                        "raftify-spring-boot-starter",
                        "raftify-autoconfigure",
                        "modules/raftify-asm",
                        "modules/raftify-client",
                        "modules/raftify-coordination",
                        "modules/raftify-core",
                        "modules/raftify-jraft",
                        "modules/raftify-lmdb",
                        "modules/raftify-spring",
                        "modules/raftify-state")
                .map(Workspace.CHECKOUT::resolve)
                .toList();
    }

    /** A file that the build of an application has written. */
    static Path fileOf(String application, String name) {
        return PROJECT.resolve(application).resolve("target").resolve(name);
    }

    static Path jarOf(String application) {
        return fileOf(application, "application.jar");
    }

    /**
     * Builds a counter whose company's BOM imports the BOM of a library, and returns its jar.
     *
     * @param before the BOMs that the application imports before that of its company
     */
    static Path buildWithCompanyBom(String libraryBom, String... before) throws IOException, InterruptedException {
        Path application = PROJECT.resolve("pinned");
        FileSystemUtils.deleteRecursively(application);
        FileSystemUtils.copyRecursively(SOURCES.resolve("pinned"), application);
        Path company = application.resolve("company-bom.xml");
        String coordinates = "com.example:company-bom:1";
        addImports(company, Stream.of(libraryBom));
        install(company, coordinates, "pom");
        addImports(application.resolve("pom.xml"), Stream.concat(Stream.of(before), Stream.of(coordinates)));
        runMaven("pinned", application);
        return jarOf("pinned");
    }

    private static void addImports(Path pom, Stream<String> boms) throws IOException {
        String imports =
                boms.map(bom -> """
                        <dependency>
                          <groupId>%s</groupId>
                          <artifactId>%s</artifactId>
                          <version>%s</version>
                          <type>pom</type>
                          <scope>import</scope>
                        </dependency>
                        """.formatted((Object[]) bom.split(":", -1))).collect(Collectors.joining());
        Files.writeString(pom, Files.readString(pom).replace(IMPORTS, imports));
    }

    private static void install(Path file, String coordinates, String extension) throws IOException {
        assertThat(file)
                .as("a result of the phase verify, which .ci/run stacks runs for the product's modules")
                .exists();
        String[] parts = coordinates.split(":", -1);
        Path directory = REPOSITORY.resolve(Path.of(parts[0].replace('.', '/'), parts[1], parts[2]));
        Files.copy(
                file,
                Files.createDirectories(directory).resolve(parts[1] + "-" + parts[2] + "." + extension),
                StandardCopyOption.REPLACE_EXISTING);
    }

    private static void runMaven(String name, Path directory) throws IOException, InterruptedException {
        Workspace.maven(name, directory, REPOSITORY, "package", "-Dmaven.test.skip", "-Draftify.version=" + VERSION);
    }
}
