package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The links in error messages, alerts, the chart and the console lead to a page of the manual, and to a heading in it. */
class DocumentedLinksTests {

    private static final Path ROOT = Path.of("../..");
    private static final Path CONSOLE = ROOT.resolve("raftify-autoconfigure/src/main");

    private static final Pattern LINK = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");

    /** A call of the method by which {@code Diagnosis} adds a finding. */
    private static final Pattern FINDING = Pattern.compile("(?s)(?<![.\\w])(?<!void )add\\(.*?\\);\\R");

    /** The last argument of a call: a string, or a choice between two. */
    private static final Pattern RUNBOOK = Pattern.compile("(?:\\?\\s*\"([^\"]+)\"\\s*:\\s*)?\"([^\"]+)\"\\)+;\\R\\z");

    @Test
    void linksInMessagesResolve() throws IOException {
        List<String> links = new ArrayList<>();
        for (Path module : DocumentationTest.modules().toList()) {
            links.addAll(linksIn(module.resolve("src/main")));
        }

        assertThat(links).anyMatch(link -> link.contains("#"));
        assertThat(broken(links)).isEmpty();
    }

    @Test
    void linksInAlertsAndTheChartResolve() throws IOException {
        List<String> links = new ArrayList<>(linksIn(ROOT.resolve("docs/monitoring")));
        links.addAll(linksIn(ROOT.resolve("charts")));

        assertThat(links).anyMatch(link -> link.contains("#"));
        assertThat(broken(links)).isEmpty();
    }

    @Test
    void everyFindingOfTheConsoleHasItsRunbook() throws IOException {
        List<String> headings = new ArrayList<>();
        String diagnosis = Files.readString(CONSOLE.resolve("java/io/raftify/console/Diagnosis.java"));
        for (MatchResult finding : FINDING.matcher(diagnosis).results().toList()) {
            MatchResult runbook = RUNBOOK.matcher(finding.group())
                    .results()
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("This test cannot read the runbook of " + finding.group()));
            headings.add(runbook.group(2));
            if (runbook.group(1) != null) {
                headings.add(runbook.group(1));
            }
        }
        assertThat(headings).hasSizeGreaterThan(30);
        Pattern.compile("runbook: '([^']+)'")
                .matcher(Files.readString(CONSOLE.resolve("resources/io/raftify/console/console.js")))
                .results()
                .forEach(runbook -> headings.add(runbook.group(1)));

        List<String> links = headings.stream()
                .map(heading -> "docs/troubleshooting.md#" + DocumentationTest.anchor(heading))
                .toList();
        assertThat(broken(links)).isEmpty();
    }

    @Test
    void findsAMissingPageAndAMissingHeading() throws IOException {
        assertThat(broken(List.of("docs/README.md", "docs/README.md#guide", "docs/README.md#gone", "gone.md")))
                .containsExactly("docs/README.md#gone", "gone.md");
    }

    private static List<String> broken(List<String> links) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : links) {
            String[] parts = link.split("#", 2);
            Path page = ROOT.resolve(parts[0]);
            boolean resolves = Files.exists(page)
                    && (parts.length == 1 || DocumentationTest.headings(page).contains(parts[1]));
            if (!resolves) {
                broken.add(link);
            }
        }
        return broken;
    }

    private static List<String> linksIn(Path directory) throws IOException {
        List<String> links = new ArrayList<>();
        if (Files.notExists(directory)) {
            return links;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                // This charset also reads a file that is no text.
                LINK.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(link -> links.add(link.group()));
            }
        }
        return links;
    }
}
