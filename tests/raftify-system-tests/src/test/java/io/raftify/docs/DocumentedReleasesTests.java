package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pages call a release by its name, because a commit hash does not tell a reader which release is older. */
class DocumentedReleasesTests {

    private static final Path OLD_DATA =
            Path.of("../../docs/old-data.md").toAbsolutePath().normalize();

    /** The first seven digits also match every longer form of a hash. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bc57241", "8d85181", "6886a1c", "85fef84", "303b952", "9868641", "764bc21", "293261d", "2bec24e",
                "ed28f52"
            })
    void onlyThePageOnOldDataNamesTheCommitOfARelease(String commit) throws IOException {
        Pattern hash = Pattern.compile(commit);
        List<Path> pagePerMention = new ArrayList<>();
        for (Path page : DocumentationTest.pages()) {
            hash.matcher(Files.readString(page)).results().forEach(mention -> pagePerMention.add(page));
        }

        assertThat(pagePerMention)
                .as("Mentions of %s. Write the name that docs/old-data.md gives the release", commit)
                .containsExactly(OLD_DATA);
    }
}
