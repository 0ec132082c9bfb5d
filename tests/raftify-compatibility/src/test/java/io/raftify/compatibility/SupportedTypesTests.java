package io.raftify.compatibility;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class SupportedTypesTests {

    private static final String ADVICE = "Add them to supported-types.txt and to the table in docs/compatibility.md";
    private static final Path DOCS = Path.of("../..", "docs");

    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");

    /** A word that two lowercase words follow begins a quoted message. */
    private static final Pattern TYPE_NAME =
            Pattern.compile("\\b(io\\.raftify(\\.[a-z]+)+\\.)?[A-Z]\\w++(?! [a-z]+ [a-z]+)");

    private static final Set<String> publicClassFiles = new TreeSet<>();
    private static final List<String> supported = new ArrayList<>();

    @BeforeAll
    static void readTypes() throws IOException {
        supported.addAll(JavaApi.supportedTypes(JavaApi.SUPPORTED_TYPES));
        publicClassFiles.addAll(JavaApi.productStubs(file -> !file.contains("/wire/")
                        && !file.startsWith("io/raftify/asm/")
                        && (file.startsWith("io/raftify/") || supported.contains(JavaApi.topLevelType(file))))
                .keySet());
    }

    @Test
    void listedTypesExistAndArePublic() {
        assertThat(supported).isSorted().doesNotHaveDuplicates();
        assertThat(supported.stream().filter(type -> !publicTypes().contains(type)))
                .isEmpty();
    }

    @Test
    void compatibilityPageListsTheSameTypes() throws IOException {
        String page = Files.readString(DOCS.resolve("compatibility.md"));
        List<String> listed = new ArrayList<>();
        for (String row :
                page.substring(page.indexOf("## Supported API")).lines().toList()) {
            if (row.startsWith("| `")) {
                List<String> names = matches(CODE, row)
                        .map(code -> code.replaceAll("[`@]", ""))
                        .toList();
                names.stream().skip(1).forEach(name -> listed.add(names.get(0) + "." + name));
            }
        }

        assertThat(listed).containsExactlyInAnyOrderElementsOf(supported);
    }

    @Test
    void packagesWithoutInternalTypesAreListedWhole() {
        assertThat(publicTypes())
                .filteredOn(type -> type.matches("io\\.raftify\\.(annotation|client|leadership|node|test)\\.\\w+"))
                .isNotEmpty()
                // The Spring modules need these, and RaftClient uses them too.
                .filteredOn(type -> !type.matches(
                        "io\\.raftify\\.client\\.(ClusterConnection|ClusterWatch|Protocol|RemovedProperty|RetryKeys)"))
                // These keep their names, which stored data, serial forms or service files hold.
                .filteredOn(
                        type -> !type.matches(
                                "io\\.raftify\\.(node\\.(ExpiredCallException|RaftNodeProvider)|leadership\\.LeaderOnlyAdvisor)"))
                // The stores and the member share it.
                .filteredOn(type -> !type.equals("io.raftify.node.FormatVersion"))
                .filteredOn(type -> !supported.contains(type))
                .as("Public types that are not listed. " + ADVICE)
                .isEmpty();
    }

    @Test
    void manualUsesOnlySupportedTypes() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(Path.of("../..", "README.md")));
        try (Stream<Path> files = Files.list(DOCS)) {
            files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
        }
        List<String> found = new ArrayList<>();
        for (Path page : pages) {
            internalTypesIn(Files.readString(page).replace("Map.Entry", "Map"))
                    .forEach(type -> found.add(page.getFileName() + ": " + type));
        }

        assertThat(pages).contains(DOCS.resolve("locks.md"));
        assertThat(found).as("Internal types in the manual. " + ADVICE).isEmpty();
    }

    @Test
    void findsInternalTypesInCodeOnly() {
        assertThat(internalTypesIn("""
                        Membership, `Waiting for member n1`, `StoredMap`, `List`, `@ReplicatedState` and `CborFormat.create()`:
                        ```java
                        import io.raftify.member.consensus.Outcome;
                        import io.raftify.coordination.Lease;
                        ```
                        """)).containsExactly("CborFormat", "io.raftify.member.consensus.Outcome");
    }

    /** A simple name is accepted if any supported type, possibly a nested one, has it. */
    private static List<String> internalTypesIn(String markdown) {
        Set<String> internal = new TreeSet<>(publicTypes());
        publicTypes().forEach(type -> internal.add(type.substring(type.lastIndexOf('.') + 1)));
        supported.forEach(internal::remove);
        publicClassFiles.stream()
                .filter(file -> supported.contains(JavaApi.topLevelType(file)))
                .forEach(file -> internal.remove(file.replaceAll(".*[/$]|\\.class$", "")));
        return matches(CODE, markdown)
                .flatMap(code -> matches(TYPE_NAME, code))
                .filter(internal::contains)
                .distinct()
                .toList();
    }

    private static Set<String> publicTypes() {
        return publicClassFiles.stream().map(JavaApi::topLevelType).collect(toSet());
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group);
    }
}
