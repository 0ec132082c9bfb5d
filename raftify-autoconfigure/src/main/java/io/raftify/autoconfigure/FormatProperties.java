package io.raftify.autoconfigure;

import io.raftify.node.InvalidSettingException;
import io.raftify.node.RaftNode;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The cluster's format level.
 *
 * @param maxLevel Highest format level that the cluster may start at or be upgraded to. Never lowers the level.
 */
@ConfigurationProperties("raftify.format")
record FormatProperties(@Nullable Integer maxLevel) {

    void applyTo(RaftNode node) {
        if (maxLevel == null) {
            return;
        }
        if (maxLevel < 1) {
            throw new InvalidSettingException(
                    "raftify.format.max-level", "The format level must be at least 1, but is " + maxLevel + ".");
        }
        node.limitFormatLevel(maxLevel);
    }
}
