package io.raftify.compatibility;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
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
        String name = property.path("name").asString();
        if (name.startsWith("raftify.")
                && property.has("sourceType")
                && !isBound(name, property.path("sourceType").asString())) {
            return; // An incremental build keeps removed properties in the metadata.
        }
        String subject = "property " + name;
        facts.add(subject + " is " + property.path("type").asString("untyped")
                + (property.has("sourceType") ? "" : ", declared in metadata only"));
        if (property.has("defaultValue")) {
            facts.add(subject + " defaults to " + property.path("defaultValue"));
        }
    }

    private static boolean isBound(String property, String sourceType) {
        Class<?> root = ClassUtils.resolveClassName(sourceType.replaceFirst("\\$.*", ""), null);
        String prefix =
                MergedAnnotations.from(root).get(ConfigurationProperties.class).getString("prefix");
        AtomicBoolean requested = new AtomicBoolean();
        new Binder(new MapConfigurationPropertySource(Map.of(property, "")))
                .bind(prefix, Bindable.of(root), new BindHandler() {
                    @Override
                    public <T> @Nullable Bindable<T> onStart(
                            ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                        if (name.equals(ConfigurationPropertyName.of(property))) {
                            requested.set(true);
                            return null;
                        }
                        return target;
                    }
                });
        return requested.get();
    }
}
