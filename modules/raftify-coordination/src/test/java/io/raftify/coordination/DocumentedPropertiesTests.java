package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the page on locks and their adapters with this module's configuration metadata. */
class DocumentedPropertiesTests {

    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(raftify\\.[a-z0-9.-]+)` \\| `?([^`|]+?)`? \\|");
    private static final Pattern NAME = Pattern.compile("`(raftify\\.coordination\\.[a-z0-9.-]+)[`=]");

    @Test
    void pageNamesExactlyTheExistingPropertiesWithTheirDefaults() throws IOException {
        String page = Files.readString(Path.of("../../docs/locks.md"));
        JsonNode metadata =
                new JsonMapper().readTree(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));
        Map<String, String> defaults = new HashMap<>();
        for (JsonNode property : metadata.path("properties")) {
            JsonNode value = property.path("defaultValue");
            defaults.put(property.path("name").asString(), value.isMissingNode() ? "none" : value.asString());
        }
        defaults.keySet().removeIf(name -> name.startsWith("management."));

        assertThat(ROW.matcher(page).results().collect(Collectors.toMap(row -> row.group(1), row -> row.group(2))))
                .isNotEmpty()
                .isEqualTo(defaults);
        assertThat(NAME.matcher(page).results().map(name -> name.group(1))).isSubsetOf(defaults.keySet());
    }
}
