package io.raftify.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.example.behavior.Program;
import com.example.behavior.Programs;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

/**
 * Runs the {@link Programs} that notice the changes of previews 5 and 6 on this version. It behaves like
 * preview 5 by default, and like preview 4 with {@code raftify.compatibility=preview-4}. Each exception has its reason in the program's
 * annotation. {@value #FILTER} selects programs by a regular expression.
 */
class ReleasedBehaviorTests {

    private static final String FILTER = "raftify.programs";

    /** The changes of preview 5 that have no program, as {@code phrase | reason}. */
    private static final Path WITHOUT_PROGRAM = Release.PREVIEW_5.file("changes-without-program.txt");

    @Test
    @Tag("slow")
    void defaultIsTheBehaviorOfPreview5() throws Exception {
        assertObserved("default", Jvm.classPath(), "", ReleasedBehaviorTests::byDefault);
    }

    static String byDefault(Program program) {
        if (program.wrongOnPreview5().isEmpty()) {
            return program.onPreview5();
        }
        return program.corrected().isEmpty() ? program.onPreview4() : program.corrected();
    }

    @Test
    @Tag("slow")
    void propertyRestoresTheBehaviorOfPreview4() throws Exception {
        assertObserved(
                "as-preview-4",
                Jvm.classPath(),
                "preview-4",
                program -> program.notRestored().isEmpty() ? program.onPreview4() : program.onPreview5());
    }

    @Test
    void everyChangeAndFixHasEitherAProgramOrAReason() throws IOException {
        List<String> noticed = noticedPhrases().toList();
        List<String> excused = excusedPhrases();
        List<String> entries = Stream.of("Changed", "Fixed")
                .flatMap(kind -> entriesOfPreview5(kind).stream())
                .toList();

        assertThat(entries)
                .hasSizeGreaterThan(50)
                .filteredOn(entry -> noticed.stream().anyMatch(entry::contains)
                        == excused.stream().anyMatch(entry::contains))
                .as("Entries that have neither a program nor a line in %s, or have both", WITHOUT_PROGRAM)
                .isEmpty();
    }

    @Test
    void everyPhraseNamesOneEntry() throws IOException {
        List<String> entries = Stream.of("Added", "Changed", "Fixed")
                .flatMap(kind -> entriesOfPreview5(kind).stream())
                .toList();

        assertThat(Stream.concat(noticedPhrases(), excusedPhrases().stream()))
                .allSatisfy(phrase -> assertThat(entries)
                        .filteredOn(entry -> entry.contains(phrase))
                        .as("The entries with '%s'", phrase)
                        .hasSize(1));
    }

    @Test
    void onlyADifferenceHasAnExceptionAndOnlyOne() {
        assertThat(programs())
                .allSatisfy((name, program) -> assertThat(Stream.of(program.notRestored(), program.wrongOnPreview5())
                                .filter(reason -> !reason.isEmpty()))
                        .as(name)
                        .hasSizeLessThanOrEqualTo(program.onPreview4().equals(program.onPreview5()) ? 0 : 1));
    }

    static void assertObserved(
            String variant, List<Path> classPath, String compatibility, Function<Program, String> expectation)
            throws IOException, InterruptedException {
        Path directory = Path.of("target", "behavior", variant).toAbsolutePath();
        FileSystemUtils.deleteRecursively(directory);
        Path results = Files.createDirectories(directory).resolve("observations.properties");
        Path log = directory.resolve("programs.log");
        Pattern filter = Pattern.compile(System.getProperty(FILTER, ""));
        Map<String, String> expected = new TreeMap<>();
        List<String> arguments = new ArrayList<>(List.of(results.toString()));
        programs().forEach((name, program) -> {
            if (filter.matcher(name).find()) {
                arguments.add(name);
                expected.put(name, expectation.apply(program));
            }
        });

        // Spring Boot cannot configure logging for several applications at once.
        List<String> options = List.of(
                "-Xmx1g",
                "-Dorg.springframework.boot.logging.LoggingSystem=none",
                "-Draftify.compatibility=" + compatibility);
        ProcessBuilder run = Jvm.command(classPath, options, Programs.class, arguments);
        assertThat(Jvm.succeeds(run.directory(directory.toFile()), log))
                .as("The programs ran to their end; see %s", log)
                .isTrue();

        Properties observed = new Properties();
        try (Reader file = Files.newBufferedReader(results)) {
            observed.load(file);
        }
        assertThat(expected.keySet())
                .isNotEmpty()
                .filteredOn(name -> !Objects.equals(expected.get(name), observed.get(name)))
                .map(name -> name + " observed '" + observed.get(name) + "' instead of '" + expected.get(name) + "'")
                .as("See %s", log)
                .isEmpty();
    }

    private static Map<String, Program> programs() {
        Map<String, Program> programs = new TreeMap<>();
        Programs.all()
                .forEach((name, method) -> programs.put(name, requireNonNull(method.getAnnotation(Program.class))));
        return programs;
    }

    private static Stream<String> noticedPhrases() {
        return programs().values().stream().flatMap(program -> Stream.of(program.notices()));
    }

    private static List<String> excusedPhrases() throws IOException {
        List<String> lines = Files.readAllLines(WITHOUT_PROGRAM).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        assertThat(lines).allMatch(line -> line.matches(".+ \\| \\S.*"));
        return lines.stream()
                .map(line -> line.substring(0, line.indexOf(" | ")))
                .toList();
    }

    /** The list items under a heading, each as one line. */
    private static List<String> entriesOfPreview5(String kind) {
        String changes = contentOf(new File("../../docs/previews/preview-5-changes.md"), UTF_8) + "\n#";
        int start = changes.indexOf("## " + kind);
        return Stream.of(changes.substring(start, changes.indexOf("\n#", start)).split("\n- "))
                .skip(1)
                .map(entry -> entry.replaceAll("\\s+", " "))
                .toList();
    }
}
