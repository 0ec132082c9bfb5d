package io.raftify.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.tutorial.Guide.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;

/** The guide's instructions lead to the code of this module, and every build on the way compiles. */
class TutorialCodeTests {

    @Test
    void everyBlockIsOfAKindThatIsChecked() throws IOException {
        List<Block> blocks = Guide.blocks(Guide.pages());

        assertThat(blocks)
                .extracting(Block::language)
                .containsOnly("xml", "java", "diff", "yaml", "sh", "console", "text");
        assertThat(blocks)
                .filteredOn(block -> block.language().equals("diff"))
                .extracting(Block::action)
                .containsOnly("Change");
    }

    @Test
    void instructionsLeadToTheCodeOfThisModule() throws IOException {
        Project project = new Project();
        Guide.blocks(Guide.pages()).forEach(project::edit);
        Map<String, String> expected = new TreeMap<>(project.files());
        expected.remove("pom.xml");

        Map<String, String> module = new TreeMap<>();
        try (Stream<Path> main = Files.walk(Path.of("src/main"));
                Stream<Path> tests = Files.walk(Path.of("src/test/java/com"))) {
            for (Path file : Stream.concat(main, tests).toList()) {
                if (Files.isRegularFile(file) && !file.endsWith("package-info.java")) {
                    // Tags sort the tests of this repository into suites, and mean nothing to a reader.
                    module.put(
                            file.toString().replace('\\', '/'), Guide.read(file).replaceAll(".*\\bTag\\b.*\n", ""));
                }
            }
        }

        assertThat(module).isEqualTo(expected);
    }

    @Test
    void excerptsShowTheCodeThatTheReaderHasByThen() throws IOException {
        Project project = new Project();
        int excerpts = 0;
        for (Block block : Guide.blocks(Guide.pages())) {
            project.edit(block);
            if (block.language().equals("java") && block.action().isEmpty()) {
                excerpts++;
                assertThat(String.join("", project.files().values())).containsIgnoringWhitespaces(block.code());
            }
        }

        assertThat(excerpts).isPositive();
    }

    @Test
    @Tag("extended")
    void projectCompilesAtTheEndOfEveryPage(@TempDir Path directory) throws IOException {
        Project project = new Project();
        for (Path page : Guide.pages()) {
            Map<String, String> before = project.files();
            Guide.blocks(List.of(page)).forEach(project::edit);
            if (!project.files().equals(before)) {
                Path classes = project.build(directory.resolve(page.getFileName()));
                assertThat(classes.resolve("com/example/cards/GiftCards.class")).isNotEmptyFile();
            }
        }
    }

    /** The page's POM has Spring Boot's parent instead of this project's, so the two files cannot be equal. */
    @Test
    void pomHasTheDependenciesAndVersionsOfThisModule() throws IOException {
        Project project = new Project();
        Guide.blocks(Guide.pages()).forEach(project::edit);
        String page = project.files().get("pom.xml").replaceAll("\\s", "");
        String module = Guide.read(Path.of("pom.xml")).replaceAll("\\s", "");
        String version = find("<revision>.*?</revision>", Guide.read(Path.of("../../pom.xml")))
                .get(0)
                .replace("revision>", "version>");
        String bootLine = SpringBootVersion.getVersion().replaceFirst("^(\\d+\\.\\d+\\.).*", "$1");

        assertThat(find("<dependency>.*?</dependency>", page))
                .isNotEmpty()
                .containsExactlyElementsOf(find("<dependency>.*?</dependency>", module).stream()
                        .filter(dependency -> !dependency.contains("test-jar"))
                        .map(dependency -> dependency.replaceFirst("raftify-[a-z-]+</artifactId>", "$0" + version))
                        .toList());
        assertThat(page).contains("<artifactId>spring-boot-starter-parent</artifactId><version>" + bootLine);
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group())
                .toList();
    }
}
