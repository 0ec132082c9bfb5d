package io.raftify.autoconfigure;

import io.raftify.internal.FormatFeature;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.RaftNode;
import io.raftify.replication.support.Compatibility;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The cluster's format level.
 *
 * @param maxLevel Highest format level that the cluster may start at or be upgraded to. Never lowers the level. With raftify.compatibility, the default is the level of that release.
 */
@ConfigurationProperties("raftify.format")
record FormatProperties(@Nullable Integer maxLevel) {

    static final String LIMITED = "compatibilityLimited";

    void applyTo(RaftNode node, Compatibility compatibility) {
        if (compatibility.isBeforePreview5()) {
            node.addWarning(LIMITED, () -> warningAt(node.formatLevel(), compatibility));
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
    private @Nullable String warningAt(int level, Compatibility compatibility) {
        if (level <= compatibility.formatLevel() || (maxLevel != null && level <= maxLevel)) {
            return null;
        }
        return compatibility.setting()
                + " cannot restore all of that release's behavior, because the cluster is already at format level "
                + level + " instead of " + compatibility.formatLevel()
                + ", and the level cannot be lowered. Commands follow the rules of their level: for example, "
                + (FormatFeature.NESTED_ADVICE.isOn(level)
                        ? "@Retryable and @Cacheable are skipped inside them"
                        : "their size is limited")
                + ". Adapt the application as docs/upgrading.md describes, and then set raftify.format.max-level="
                + level + ".";
    }
}
