package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.client.RemovedProperty;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Checks that the documentation and the code use the same names for properties, meters and pages. */
class DocumentedNamesTests {

    private static final Path ROOT = Path.of("../..");

    @Test
    void propertiesAndMetersInTextAndYamlExist() throws IOException {
        List<String> known = new ArrayList<>(meters());
        DocumentationTest.properties()
                .forEach(property -> known.add(property.path("name").asString()));
        List<String> used = new ArrayList<>();
        for (Path page : DocumentationTest.pages()) {
            List<String> names = find("`(raftify\\.(?!json`)[a-z.-]+)[`=]", List.of(page));
            if (page.endsWith("CHANGELOG.md")) {
                // Its steps also name removed properties, and whole sections.
                Stream.of(RemovedProperty.values()).forEach(removed -> names.removeIf(removed.property()::equals));
                names.removeIf(name -> known.stream().anyMatch(each -> each.startsWith(name + ".")));
            }
            used.addAll(names);
        }
        for (String yaml : find("(?s)```yaml\\R(.*?)```", DocumentationTest.pages())) {
            ByteArrayResource snippet = new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8));
            for (PropertySource<?> document : new YamlPropertySourceLoader().load("snippet", snippet)) {
                Stream.of(((EnumerablePropertySource<?>) document).getPropertyNames())
                        .filter(name -> name.startsWith("raftify.") && !name.startsWith("raftify.cluster.peers."))
                        .forEach(used::add);
            }
        }
        // raftify-coordination is not on this class path, and checks its own properties.
        used.removeIf(name -> name.startsWith("raftify.coordination."));

        assertThat(used).isNotEmpty().filteredOn(name -> !known.contains(name)).isEmpty();
    }

    @Test
    void everyMeterIsDocumented() throws IOException {
        assertThat(meters())
                .isNotEmpty()
                .isSubsetOf(find("`(raftify[a-z.-]+)`", List.of(ROOT.resolve("docs/monitoring.md"))));
    }

    @Test
    void indexAndSiteListEveryGuide() throws IOException {
        List<String> guides;
        Path docs = ROOT.resolve("docs");
        // The decisions lie deeper, and have an index of their own.
        try (Stream<Path> files = Files.walk(docs, 2)) {
            guides = files.map(file -> docs.relativize(file).toString().replace('\\', '/'))
                    .filter(name -> name.endsWith(".md") && !name.equals("README.md"))
                    .toList();
        }

        assertThat(Files.readString(ROOT.resolve("README.md"))).contains("(docs/README.md)");
        assertThat(guides)
                .isNotEmpty()
                .isSubsetOf(find("\\(([\\w/-]+\\.md)\\)", List.of(ROOT.resolve("docs/README.md"))))
                .isSubsetOf(find(": ([\\w/-]+\\.md)", List.of(ROOT.resolve("mkdocs.yml"))));
    }

    @Test
    void pagesCitedInSourcesExist() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path module : DocumentationTest.modules().toList()) {
            sources.add(module.resolve("pom.xml"));
            sources.addAll(filesEndingWith(".java", module.resolve("src")));
        }

        assertThat(find("(docs/[\\w/-]+\\.md)", sources))
                .isNotEmpty()
                .filteredOn(page -> Files.notExists(ROOT.resolve(page)))
                .isEmpty();
    }

    private static List<String> meters() throws IOException {
        return find(
                "\"(raftify\\.[a-z.-]+)\"",
                filesEndingWith("Metrics.java", ROOT.resolve("raftify-autoconfigure/src/main")));
    }

    private static List<Path> filesEndingWith(String suffix, Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    /** Returns the first group of every match. */
    private static List<String> find(String regex, List<Path> files) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            pattern.matcher(Files.readString(file)).results().forEach(match -> found.add(match.group(1)));
        }
        return found;
    }
}
