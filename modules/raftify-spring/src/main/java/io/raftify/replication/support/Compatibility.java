package io.raftify.replication.support;

import io.raftify.node.InvalidSettingException;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.env.PropertyResolver;

/**
 * The release whose behavior applies where two releases differ. Members may have different values, so it must never decide how an entry
 * is applied, except through what the proposer writes into that entry.
 *
 * @since 0.1.0
 */
@NullMarked
public enum Compatibility {
    PREVIEW_3(2),
    PREVIEW_4(3),
    PREVIEW_5(4);

    public static final String PROPERTY = "raftify.compatibility";

    /** The setting of {@link #PREVIEW_3}, for messages. */
    public static final String AS_PREVIEW_3 = PROPERTY + "=preview-3";

    private final int formatLevel;

    Compatibility(int formatLevel) {
        this.formatLevel = formatLevel;
    }

    /**
     * Reads the property.
     *
     * @throws InvalidSettingException if it names no known release
     */
    public static Compatibility of(PropertyResolver environment) {
        String value = environment.getProperty(PROPERTY, "").strip();
        return switch (value.toLowerCase(Locale.ROOT).replaceAll("[-_]", "")) {
            case "", "preview5" -> PREVIEW_5;
            case "preview4" -> PREVIEW_4;
            case "preview3" -> PREVIEW_3;
            default ->
                throw new InvalidSettingException(
                        PROPERTY,
                        "The value '" + value + "' of " + PROPERTY
                                + " names no release whose behavior is available. Write preview-3 or preview-4 for the behavior"
                                + " of that release, or remove the property for the default, preview-5.");
        };
    }

    /** The highest format level of the release. A cluster at a higher level applies some commands differently. */
    public int formatLevel() {
        return formatLevel;
    }

    /** The properties whose default is another one for this release. A value that the application sets takes precedence. */
    public Map<String, Object> defaults() {
        return isBeforePreview5()
                ? Map.of(
                        "raftify.format.max-level", formatLevel,
                        "raftify.deployment.standby", false,
                        "raftify.client.discovery", false,
                        "raftify.client.follow-other-cluster", true)
                : Map.of();
    }

    /** The setting that selects this release, such as {@code raftify.compatibility=preview-4}. */
    public String setting() {
        return PROPERTY + "=" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean isPreview3() {
        return this == PREVIEW_3;
    }

    /** Whether the behavior that preview 5 changed is restored. The value {@code preview-3} includes that. */
    public boolean isBeforePreview5() {
        return this != PREVIEW_5;
    }
}
