package io.raftify.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.tutorial.Page.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;

/** The code on the page is the code of this module. */
class TutorialCodeTests {

    @Test
    void everyBlockIsOfAKindThatIsChecked() throws IOException {
        assertThat(Page.blocks()).extracting(Block::language).containsOnly("xml", "java", "yaml", "sh", "console");
    }

    @Test
    void createdFilesAreTheFirstVersion() throws IOException {
        List<Path> created = new ArrayList<>();
        for (Block block : Page.blocks("java", "yaml")) {
            if (block.creates()) {
                created.add(Path.of(block.file()));
                assertThat(block.code()).isEqualTo(Page.read(Path.of(block.file())));
            }
        }

        try (Stream<Path> main = Files.walk(Path.of("src/main"));
                Stream<Path> tests = Files.walk(Path.of("src/test/java/com"))) {
            assertThat(Stream.concat(main, tests))
                    .filteredOn(file -> Files.isRegularFile(file) && !file.endsWith("package-info.java"))
                    .containsExactlyInAnyOrderElementsOf(created);
        }
    }

    @Test
    void additionsMakeTheSecondVersion() throws IOException {
        List<Path> changed = new ArrayList<>();
        for (Block block : Page.blocks("java", "yaml")) {
            if (!block.creates()) {
                Path first = Path.of(block.file());
                Path second =
                        SecondVersion.SOURCES.resolve(Path.of("src/main/java").relativize(first));
                String source = Page.read(first);
                changed.add(second);
                assertThat(source.substring(0, source.lastIndexOf('}')) + "\n" + block.code() + "}\n")
                        .isEqualTo(Page.read(second));
            }
        }

        assertThat(changed).isNotEmpty().containsExactlyInAnyOrderElementsOf(SecondVersion.files());
    }

    @Test
    void secondVersionCompiles(@TempDir Path classes) throws IOException {
        SecondVersion.compileTo(classes);

        assertThat(classes.resolve("com/example/cards/GiftCards.class")).isNotEmptyFile();
    }

    /** The page's POM has Spring Boot's parent instead of this project's, so the two files cannot be equal. */
    @Test
    void pomHasTheDependenciesAndVersionsOfThisModule() throws IOException {
        assertThat(Page.blocks("xml")).extracting(Block::file).containsExactly("pom.xml");
        String page = Page.blocks("xml").get(0).code().replaceAll("\\s", "");
        String module = Page.read(Path.of("pom.xml")).replaceAll("\\s", "");
        String version = find("<version>.*?</version>", module).get(0);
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
