package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Holds what is written in README and docs against what is there. */
class DocumentationTest {

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    /** Text and target of a Markdown link. */
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");

    /** A test class, perhaps with the beginning of a method. */
    private static final Pattern TEST = Pattern.compile("`([A-Z]\\w+Tests?)(?:\\.(\\w+)…)?`");

    @Test
    void everyPropertyIsInTheConfigurationPageWithItsDefault() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/configuration.md"));
        List<JsonNode> properties = properties();

        assertThat(properties).isNotEmpty();
        for (JsonNode property : properties) {
            String name = property.path("name").asString();
            List<String> rows = page.lines()
                    .filter(line -> line.startsWith("| `" + name + "`") || line.startsWith("| `" + name + "."))
                    .toList();
            assertThat(rows).as("rows of docs/configuration.md for %s", name).hasSize(1);
            JsonNode value = property.path("defaultValue");
            if (!value.isMissingNode()) {
                assertThat(rows.get(0)).as("default of %s", name).contains("| `" + value.asString() + "`");
            }
        }
    }

    @Test
    void everyPropertyInTheConfigurationPageExists() throws IOException {
        List<String> names = properties().stream()
                .map(property -> property.path("name").asString())
                .toList();

        Files.readString(ROOT.resolve("docs/configuration.md"))
                .lines()
                .filter(line -> line.startsWith("| `raftify."))
                .map(line -> line.substring(3, line.indexOf('`', 3)))
                .forEach(name -> assertThat(names)
                        .as("the documented property %s", name)
                        .anyMatch(known -> name.equals(known) || name.startsWith(known + ".")));
    }

    @Test
    void everyRelativeLinkLeadsSomewhere() throws IOException {
        List<String> broken = new ArrayList<>();
        int followed = 0;
        for (Path page : pages()) {
            Matcher links = LINK.matcher(Files.readString(page));
            while (links.find()) {
                String target = links.group(1);
                if (target.contains("://")) {
                    continue;
                }
                followed++;
                String[] parts = target.split("#", 2);
                Path file = parts[0].isEmpty()
                        ? page
                        : page.getParent().resolve(parts[0]).normalize();
                if (!Files.exists(file) || parts.length == 2 && !headings(file).contains(parts[1])) {
                    broken.add(ROOT.relativize(page) + " -> " + target);
                }
            }
        }

        assertThat(broken).isEmpty();
        assertThat(followed).isGreaterThan(5);
    }

    @Test
    void everyTestThatIsNamedExists() throws IOException {
        Map<String, String> tests = new HashMap<>();
        try (Stream<Path> modules = modules()) {
            for (Path sources : modules.flatMap(
                            module -> Stream.of(module.resolve("src/test/java"), module.resolve("src/test/kotlin")))
                    .filter(Files::exists)
                    .toList()) {
                try (Stream<Path> files = Files.walk(sources)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        tests.put(
                                file.getFileName().toString().replaceFirst("\\.(java|kt)$", ""),
                                Files.readString(file));
                    }
                }
            }
        }
        List<String> missing = new ArrayList<>();
        int found = 0;
        for (Path page : pages()) {
            Matcher named = TEST.matcher(Files.readString(page));
            while (named.find()) {
                String test = tests.getOrDefault(named.group(1), "");
                if (test.contains(named.group(2) == null ? "class " : "void " + named.group(2))) {
                    found++;
                } else {
                    missing.add(ROOT.relativize(page) + ": " + named.group());
                }
            }
        }

        assertThat(missing).isEmpty();
        assertThat(found).isGreaterThan(50);
    }

    /** The directories of the modules, other than the root. */
    static Stream<Path> modules() throws IOException {
        return Pattern.compile("<module>(.*)</module>")
                .matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> ROOT.resolve(module.group(1)));
    }

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(
                ROOT.resolve("README.md"),
                ROOT.resolve("CONTRIBUTING.md"),
                ROOT.resolve("tests/README.md"),
                ROOT.resolve("tests/raftify-compatibility/README.md"),
                ROOT.resolve("benchmarks/README.md"),
                ROOT.resolve("CHANGELOG.md"),
                ROOT.resolve("SECURITY.md")));
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            docs.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
        }
        return pages;
    }

    /** The anchors of a page's headings, as they are made from their text. */
    static List<String> headings(Path page) throws IOException {
        return Files.readString(page)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> anchor(line.replaceFirst("^#+ ", "")))
                .toList();
    }

    static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9 _-]", "").replace(' ', '-');
    }

    static List<JsonNode> properties() throws IOException {
        JsonMapper json = JsonMapper.builder().build();
        List<JsonNode> found = new ArrayList<>();
        for (URL metadata : Collections.list(
                DocumentationTest.class.getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
            try (InputStream in = metadata.openStream()) {
                for (JsonNode property : json.readTree(in).path("properties")) {
                    if (property.path("name").asString().startsWith("raftify.")) {
                        found.add(property);
                    }
                }
            }
        }
        return found;
    }
}
