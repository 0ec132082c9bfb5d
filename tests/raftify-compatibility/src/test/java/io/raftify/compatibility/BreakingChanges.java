package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The deliberate breaks of the last release, as {@value #FILE} lists them. That file describes its format. */
final class BreakingChanges {

    static final String FILE = "breaking-changes.txt";

    private static final String STEP = "step: ";
    private static final String HARMLESS = "harmless: ";
    private static final Pattern BOLD_LEAD = Pattern.compile("(?m)^- \\*\\*(.+?)\\*\\*");

    enum Kind {
        API,
        CONTRACT,
        TEST,
        BEAN;

        String prefix() {
            return name().toLowerCase(Locale.ROOT) + " ";
        }

        boolean covers(String entry, String found) {
            return switch (this) {
                case API, CONTRACT -> found.equals(entry);
                case TEST -> found.equals(entry) || found.startsWith(entry + "/");
                case BEAN -> Pattern.compile(entry).matcher(found).find();
            };
        }
    }

    private final List<String> lines;

    BreakingChanges(String text) {
        lines = text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    static BreakingChanges read() throws IOException {
        return new BreakingChanges(Files.readString(Path.of(FILE)));
    }

    /**
     * Fails unless the entries of one kind are exactly the breaks that a test has found.
     *
     * @param advice how to avoid a break, as a sentence
     */
    void assertLists(Kind kind, Collection<String> found, String advice) {
        List<String> entries = withPrefix(kind.prefix());
        Stream<String> missing = found.stream()
                .filter(each -> entries.stream().noneMatch(entry -> kind.covers(entry, each)))
                .map(each -> kind.prefix() + each);
        Stream<String> stale = entries.stream()
                .filter(entry -> found.stream().noneMatch(each -> kind.covers(entry, each)))
                .map(entry -> "Remove the entry that is no break: " + kind.prefix() + entry);
        List<String> problems = Stream.concat(missing, stale).distinct().toList();

        assertThat(problems)
                .withFailMessage(() -> "The breaks of " + Release.latest().name() + " differ from " + FILE + ". "
                        + advice + " If users gain from a break, add its line under its step.\n"
                        + String.join("\n", problems))
                .isEmpty();
    }

    /** Lists each line that is malformed or has no group, each group without entries, and each step that the changelog lacks. */
    List<String> problems(String changelog) {
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (beginsGroup(line)) {
                if (i + 1 == lines.size() || beginsGroup(lines.get(i + 1))) {
                    problems.add("The group has no entries: " + line);
                }
            } else if (Stream.of(Kind.values()).noneMatch(kind -> line.startsWith(kind.prefix()))) {
                problems.add("The line has no known kind: " + line);
            } else if (i == 0) {
                problems.add("The entry has no group: " + line);
            }
        }
        List<String> steps = stepsIn(changelog);
        withPrefix(STEP).stream()
                .filter(step -> !steps.contains(step))
                .forEach(step -> problems.add("The changelog lacks the step: " + step));
        return problems;
    }

    private static boolean beginsGroup(String line) {
        return line.startsWith(STEP) || line.startsWith(HARMLESS);
    }

    private List<String> withPrefix(String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    /** Only the first section counts, because the later ones give the steps of earlier upgrades. */
    private static List<String> stepsIn(String changelog) {
        return Pattern.compile("(?m)^## ")
                .splitAsStream(changelog)
                .skip(1)
                .limit(1)
                .flatMap(Pattern.compile("(?m)^### ")::splitAsStream)
                .filter(part -> part.startsWith("Breaking changes\n"))
                .flatMap(part -> BOLD_LEAD.matcher(part).results())
                .map(lead -> lead.group(1))
                .toList();
    }
}
