package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.compatibility.StoredTablesDataTests.Recording;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code raftify dump} reads what each release wrote. */
@Tag("extended")
class DumpedDataTests {

    private static final JsonMapper JSON = new JsonMapper();

    static Stream<Arguments> recordings() {
        return StoredDataTests.withEachStore(Release.tested());
    }

    static Stream<Recording> recordingsWithInvoices() {
        return StoredTablesDataTests.recordings().filter(recording -> recording.level() >= 3);
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void heapStateAndTheLogAfterItAreDumped(Release release, String store, @TempDir Path work) throws IOException {
        Archives.extract(release.file(store + "/members.zip"), work);
        JsonNode receipts =
                JSON.readTree(release.file(store + "/statement.json")).path("receipts");

        String backup = dump(release.file(store + "/backup.zip"));
        String directory = dump(work.resolve("n1"));

        assertThat(receipts).isNotEmpty();
        for (JsonNode receipt : receipts) {
            assertThat(backup)
                    .contains(receipt.path("key").toString(), receipt.path("id").toString());
            assertThat(directory).contains(receipt.path("key").toString());
        }
        assertThat(backup).contains("\"amount\":500.10,", "\"amount\":123456789012345678901234567890,");
    }

    @ParameterizedTest
    @MethodSource("io.raftify.compatibility.StoredTablesDataTests#recordings")
    void storedMapsTimersLocksAndMetadataAreDumped(Recording recording, @TempDir Path work) throws IOException {
        Path baseline = recording.directory();
        Archives.extract(baseline.resolve("members.zip"), work);

        String backup = dump(baseline.resolve("backup.zip"));

        List<String> numbers = backup.lines()
                .map(JSON::readTree)
                .filter(line ->
                        line.has("key") && line.path("field").asString("").equals("numbers"))
                .map(DumpedDataTests::describe)
                .toList();
        assertThat(numbers)
                .isEqualTo(Files.readAllLines(baseline.resolve("journal.txt")).stream()
                        .skip(1)
                        .map(line -> line.substring(0, line.indexOf(" Line[")))
                        .toList());
        assertThat(backup)
                .contains("\"task\":\"orders.expire\",\"key\":\"logged\"", "größe-logged", "\"name\":\"logged\"");
        assertThat(dump(work.resolve("n1")))
                .contains("größe-merged", "größe-unmerged", "\"field\":\"numbers\",\"key\"");
    }

    @ParameterizedTest
    @MethodSource("recordingsWithInvoices")
    void sealedValuesAndDeadLettersAreDumped(Recording recording) {
        assertThat(dump(recording.directory().resolve("backup.zip")))
                .contains("Transfer", "\"iban\":\"DE02\"", "NOTES")
                .contains("\"task\":\"invoices.remind\",\"key\":\"logged-3\"", "No address for logged-3");
    }

    private static String describe(JsonNode entry) {
        List<String> components = entry.path("key")
                .propertyStream()
                .map(component ->
                        component.getKey() + "=" + component.getValue().asString("null"))
                .toList();
        return "Key[" + String.join(", ", components) + "] " + entry.path("value");
    }

    private static String dump(Path source) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exit = CliFacts.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute("dump", "--commands", source.toString());
        assertThat(exit).as("%s", err).isZero();
        assertThat(err.toString()).doesNotContain("damaged");
        return out.toString();
    }
}
