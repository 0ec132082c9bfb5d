package io.raftify.autoconfigure;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for all timers. They are declared here for their metadata; the runtime, which does not need Spring Boot, reads them itself.
 *
 * @param paused Whether this member fires no timers, and runs no effects and no leader-only methods, while it leads. Set it on all members
 *     until a restored cluster has adopted the newer data.
 */
@ConfigurationProperties("raftify.timers")
record TimerProperties(@DefaultValue("false") boolean paused) {}
