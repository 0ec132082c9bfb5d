package io.raftify.autoconfigure;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Rejects an unsupported Spring Boot before a missing class does. Uses only API that Spring Boot 2 and 3 also have. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class BootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        check(SpringBootVersion.getVersion());
    }

    static void check(@Nullable String version) {
        if (version != null && version.matches("[1-3]\\..*")) {
            throw new ConfigurationException(
                    "raftify needs Spring Boot 4.0 or later, but this application uses " + version + ".",
                    "Upgrade Spring Boot.");
        }
    }
}
