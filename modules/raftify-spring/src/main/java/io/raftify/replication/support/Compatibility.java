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
    PREVIEW_3,
    PREVIEW_4,
    PREVIEW_5;

    public static final String PROPERTY = "raftify.compatibility";

    /** The setting of {@link #PREVIEW_3}, for messages. */
    public static final String AS_PREVIEW_3 = PROPERTY + "=preview-3";

    /** The setting of {@link #PREVIEW_4}, for messages. */
    public static final String AS_PREVIEW_4 = PROPERTY + "=preview-4";

    /** The highest format level of preview 4. A cluster at a higher level applies some commands differently. */
    public static final int PREVIEW_4_LEVEL = 3;

    /** The properties that have another default with {@link #PREVIEW_4}. A value that the application sets takes precedence. */
    public static final Map<String, Object> PREVIEW_4_DEFAULTS = Map.of(
            "raftify.format.max-level", PREVIEW_4_LEVEL,
            "raftify.deployment.standby", false,
            "raftify.client.discovery", false,
            "raftify.client.follow-other-cluster", true);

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

    public boolean isPreview3() {
        return this == PREVIEW_3;
    }

    /** The value {@code preview-3} does not include this one, because applications of preview 5 have set it. */
    public boolean isPreview4() {
        return this == PREVIEW_4;
    }
}
