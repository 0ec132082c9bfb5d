package io.raftify.autoconfigure;

import io.raftify.internal.DirectoryPath;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySources;

/** Reads properties as the binder does, and overrides them with values that the binder understands. */
final class PropertyValues {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}]+)}");

    private final Map<String, Object> overrides = new ConcurrentHashMap<>();
    private final Iterable<ConfigurationPropertySource> sources;
    private final PlaceholdersResolver placeholders;
    private final ConfigurableEnvironment environment;

    PropertyValues(ConfigurableEnvironment environment, PropertySources sources) {
        this.environment = environment;
        this.sources = ConfigurationPropertySources.from(sources);
        this.placeholders = new PropertySourcesPlaceholdersResolver(sources);
    }

    /** The sources, highest precedence first. */
    Iterable<ConfigurationPropertySource> sources() {
        return sources;
    }

    /** The value with its placeholders; empty if it is not set. */
    String raw(String name) {
        for (ConfigurationPropertySource source : sources) {
            ConfigurationProperty property = source.getConfigurationProperty(ConfigurationPropertyName.of(name));
            if (property != null) {
                return property.getValue().toString();
            }
        }
        return "";
    }

    /** The value, in which only unresolvable placeholders remain; empty if it is not set. */
    String get(String name) {
        return resolve(raw(name));
    }

    boolean isTrue(String name) {
        return get(name).strip().matches("(?i)true|yes|on|1");
    }

    String resolve(Object value) {
        return String.valueOf(placeholders.resolvePlaceholders(value));
    }

    void set(String name, String value) {
        overrides.put(name, value);
        // A new source each time, because the binder caches the names of a source.
        environment.getPropertySources().addFirst(new MapPropertySource("raftifyResolved", Map.copyOf(overrides)));
    }

    /** Describes the first unresolved placeholder in a value, or returns null. */
    static @Nullable String unresolved(String name, String value) {
        Matcher placeholder = PLACEHOLDER.matcher(value);
        return placeholder.find()
                ? "The property '" + name + "' is '" + value + "', but the variable '" + placeholder.group(1)
                        + "' is not set."
                : null;
    }

    /** Removes the surrounding spaces and quotes that properties files and environment files leave in a value. */
    static String unquote(String value) {
        return DirectoryPath.unquote(value);
    }
}
