package io.raftify.compatibility;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Names, types and defaults of the configuration properties, from the metadata that the compiler generates. */
final class PropertyFacts {

    private PropertyFacts() {}

    static void collect(Set<String> facts) throws IOException {
        for (Path module : Jvm.classPath().stream().filter(Jvm::isProduct).toList()) {
            for (byte[] metadata : Archives.read(module, "META-INF/spring-configuration-metadata.json"::equals)
                    .values()) {
                JsonMapper.shared().readTree(metadata).path("properties").forEach(each -> property(each, facts));
            }
        }
    }

    private static void property(JsonNode property, Set<String> facts) {
        if (property.at("/deprecation/level").asString("").equals("error")) {
            return; // This level marks a property that is no longer bound.
        }
        String subject = "property " + property.path("name").asString();
        facts.add(subject + " is " + property.path("type").asString("untyped")
                + (property.has("sourceType") ? "" : ", declared in metadata only"));
        if (property.has("defaultValue")) {
            facts.add(subject + " defaults to " + property.path("defaultValue"));
        }
    }
}
