package io.raftify.autoconfigure;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for monitoring.
 *
 * @param slowCallThreshold Commands and queries that take this long log where their time went. 0 disables the log.
 */
@ConfigurationProperties("raftify.monitoring")
record MonitoringProperties(@DefaultValue("1s") Duration slowCallThreshold) {

    MonitoringProperties {
        if (slowCallThreshold.isNegative()) {
            throw new IllegalArgumentException(
                    "raftify.monitoring.slow-call-threshold is negative. Use a duration such as 500ms, or 0 to disable the log.");
        }
    }
}
