package io.raftify.autoconfigure;

import io.raftify.node.InvalidSettingException;
import io.raftify.node.RaftNode;
import io.raftify.replication.support.Compatibility;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The cluster's format level.
 *
 * @param maxLevel Highest format level that the cluster may start at or be upgraded to. Never lowers the level. With raftify.compatibility=preview-4, the default is 3.
 */
@ConfigurationProperties("raftify.format")
record FormatProperties(@Nullable Integer maxLevel) {

    static final String LIMITED = "compatibilityLimited";

    void applyTo(RaftNode node, Compatibility compatibility) {
        if (compatibility.isPreview4()) {
            node.addWarning(LIMITED, () -> warningAt(node.formatLevel()));
        }
        if (maxLevel == null) {
            return;
        }
        if (maxLevel < 1) {
            throw new InvalidSettingException(
                    "raftify.format.max-level", "The format level must be at least 1, but is " + maxLevel + ".");
        }
        node.limitFormatLevel(maxLevel);
    }

    /** An application that allows the cluster's level has accepted its rules. */
    private @Nullable String warningAt(int level) {
        if (level <= Compatibility.PREVIEW_4_LEVEL || (maxLevel != null && level <= maxLevel)) {
            return null;
        }
        return Compatibility.AS_PREVIEW_4
                + " cannot restore all of that release's behavior, because the cluster is already at format level "
                + level + " instead of " + Compatibility.PREVIEW_4_LEVEL
                + ", and the level cannot be lowered. Commands follow the rules of their level: for example, "
                + "@Retryable and @Cacheable are skipped inside them. Adapt the application as docs/upgrading.md describes, and then set raftify.format.max-level="
                + level + ".";
    }
}
