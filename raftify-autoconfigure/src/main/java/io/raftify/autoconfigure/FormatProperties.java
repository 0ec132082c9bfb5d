package io.raftify.autoconfigure;

import io.raftify.node.RaftNode;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The cluster's format level.
 *
 * @param maxLevel Highest format level that the cluster may start at or be upgraded to, at least 4. Never lowers the level. Data below level 4 starts only with this property, and is then raised to level 4.
 */
@ConfigurationProperties("raftify.format")
record FormatProperties(@Nullable Integer maxLevel) {

    void applyTo(RaftNode node) {
        if (maxLevel != null) {
            node.limitFormatLevel(maxLevel);
        }
    }
}
