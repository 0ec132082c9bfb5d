package io.raftify.autoconfigure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A {@code raftify.*} property from the configuration metadata of any module on the class path.
 *
 * @param sourceType the class that it is bound to; empty if code reads it from the environment
 */
record KnownProperty(ConfigurationPropertyName name, String type, String sourceType) {

    static List<KnownProperty> load(@Nullable ClassLoader classLoader) {
        Map<String, KnownProperty> found = new TreeMap<>();
        try {
            for (String prefix : List.of("", "additional-")) {
                for (Resource file : new PathMatchingResourcePatternResolver(classLoader)
                        .getResources("classpath*:META-INF/" + prefix + "spring-configuration-metadata.json")) {
                    read(file.getContentAsString(StandardCharsets.UTF_8), found);
                }
            }
        } catch (IOException | JacksonException unreadable) {
            LoggerFactory.getLogger(KnownProperty.class)
                    .warn(
                            "Properties are not checked, because configuration metadata cannot be read: {}",
                            unreadable.toString());
            return List.of();
        }
        // Shading can drop the generated metadata. Valid properties would then be reported as unknown.
        return found.containsKey("raftify.node-id") ? List.copyOf(found.values()) : List.of();
    }

    private static void read(String metadata, Map<String, KnownProperty> found) {
        if (!metadata.contains("\"raftify.")) {
            return;
        }
        for (JsonNode property : JsonMapper.shared().readTree(metadata).path("properties")) {
            String name = property.path("name").asString("");
            if (name.startsWith("raftify.") && ConfigurationPropertyName.isValid(name)) {
                found.putIfAbsent(
                        name,
                        new KnownProperty(
                                ConfigurationPropertyName.of(name),
                                property.path("type").asString(""),
                                property.path("sourceType").asString("")));
            }
        }
    }

    boolean is(Class<?> expected) {
        return type.equals(expected.getName());
    }

    /** Whether it is a map, a collection or an array. */
    boolean hasElements() {
        return type.contains("<") || type.endsWith("[]");
    }
}
