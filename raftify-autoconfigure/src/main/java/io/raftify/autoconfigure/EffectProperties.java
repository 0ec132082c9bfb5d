package io.raftify.autoconfigure;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for all effects. They are declared here for their metadata; the runtime, which does not need Spring Boot, reads them itself.
 *
 * @param drainTimeout Longest time that a leader waits for its running effects at shutdown, and a new leader for those of its predecessor.
 */
@ConfigurationProperties("raftify.effects")
record EffectProperties(@DefaultValue("10s") Duration drainTimeout) {}
