package io.raftify.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of stored bytes and hashes with the oldest and the newest supported Jackson. As in an application, only the jars change. */
class JacksonVersionsTests {

    /** The version that Spring Boot 4.0.0 manages. */
    private static final String OLDEST = "3.0.2";

    private static final String NEWEST = "3.3.1";

    private static final String JACKSON_JARS = "jackson-((core|databind|dataformat-cbor)-3|annotations-).*\\.jar";
    private static final Path DOWNLOADS =
            Path.of("target", "publication", "jackson").toAbsolutePath();

    private static final String POM = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>com.example</groupId>
              <artifactId>jackson</artifactId>
              <version>1</version>
              <dependencies>
                <dependency>
                  <groupId>tools.jackson.dataformat</groupId>
                  <artifactId>jackson-dataformat-cbor</artifactId>
                  <version>${jackson.version}</version>
                </dependency>
              </dependencies>
            </project>
            """;

    /** The tests of a module. Each regular expression matches the end of a class's path. */
    private record Selection(String module, List<String> patterns) {

        Path directory() {
            return Workspace.CHECKOUT.resolve(module);
        }

        Path output() {
            return directory().resolve("target/test-classes");
        }

        List<String> classes() throws IOException {
            List<String> classes = new ArrayList<>();
            for (String pattern : patterns) {
                List<String> matches =
                        Archives.read(output(), file -> file.matches(".*/" + pattern + "\\.class")).keySet().stream()
                                .map(JavaApi::topLevelType)
                                .toList();
                assertThat(matches).as("%s in %s", pattern, output()).isNotEmpty();
                classes.addAll(matches);
            }
            return classes;
        }
    }

    private static final List<Selection> SELECTIONS = List.of(
            new Selection(
                    "modules/raftify-state", List.of("hash/\\w+Tests", "encoding/[\\w/]+Tests", "stored/\\w+Tests")),
            new Selection(
                    "modules/raftify-spring",
                    List.of(
                            "\\w+HashTests",
                            "StateDigests?Tests",
                            "encoding/format/\\w+Tests",
                            "CborCommandCodecTests",
                            "StoredRowsTests",
                            "StoredTextsTests",
                            "TypeDescriptionsTests")),
            new Selection("tests/raftify-compatibility", List.of("OwnCommandsTests", "StoredTablesDataTests")));

    @Test
    void manualAndBuildNameTheTestedVersions() {
        assertThat(Workspace.CHECKOUT.resolve("docs/compatibility.md"))
                .content(UTF_8)
                .contains("| Jackson | " + OLDEST + " to " + NEWEST);
        assertThat(Workspace.CHECKOUT.resolve("pom.xml")).content(UTF_8).contains("<jackson.version>" + NEWEST + "<");
    }

    @Test
    void startKnowsTheNewestTestedVersion() {
        String[] parts = NEWEST.split("\\.", -1);
        Path sources = Workspace.CHECKOUT.resolve("raftify-autoconfigure/src/main/java/io/raftify/autoconfigure");

        assertThat(sources.resolve("JacksonVersionCheck.java"))
                .content(UTF_8)
                .contains("TESTED_MAJOR = " + parts[0] + ";", "TESTED_MINOR = " + parts[1] + ";");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {OLDEST, NEWEST})
    void storedBytesAndHashesAreTheSame(String version, @TempDir Path work) throws Exception {
        List<Path> libraries = new ArrayList<>(download(version, work));
        Jvm.classPath().stream()
                .filter(entry -> !entry.getFileName().toString().matches(JACKSON_JARS))
                .forEach(libraries::add);

        assertThat(SELECTIONS).allSatisfy(selection -> assertPasses(selection, version, libraries, work));
    }

    private static List<Path> download(String version, Path work) throws IOException, InterruptedException {
        Files.writeString(work.resolve("pom.xml"), POM);
        Workspace.maven(
                "jackson-" + version,
                work,
                DOWNLOADS,
                "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies",
                "-Djackson.version=" + version);
        try (Stream<Path> files = Files.list(work.resolve("target/dependency"))) {
            List<Path> jars = files.toList();
            assertThat(jars)
                    .map(jar -> jar.getFileName().toString())
                    .contains("jackson-core-" + version + ".jar", "jackson-databind-" + version + ".jar");
            return jars;
        }
    }

    private static void assertPasses(Selection selection, String version, List<Path> libraries, Path work)
            throws IOException, InterruptedException {
        String name = "jackson-" + version + "-" + selection.directory().getFileName();
        Path results = work.resolve(name + ".txt");
        Path log = Workspace.newLog(name);
        List<Path> classPath = new ArrayList<>(List.of(selection.output()));
        classPath.addAll(libraries);
        List<String> arguments = new ArrayList<>(List.of(results.toString(), "!slow"));
        arguments.addAll(selection.classes());
        List<String> options = List.of("-ea", "-Xmx1g", "-Draftify.test.release.only=latest");
        ProcessBuilder tests = Jvm.command(classPath, options, TestLauncher.class, arguments);

        assertThat(Jvm.succeeds(tests.directory(selection.directory().toFile()), log))
                .as("The tests ran to their end; see %s", log)
                .isTrue();
        assertThat(Files.readAllLines(results))
                .as("See %s", log)
                .anyMatch(result -> result.startsWith("SUCCESSFUL"))
                .filteredOn(result -> result.startsWith("FAILED"))
                .isEmpty();
    }
}
