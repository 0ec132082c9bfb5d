package io.raftify.autoconfigure;

import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * What an application with a member is set to, unless it says otherwise. It goes on running without a web server, as it does with
 * one. And the consensus engine logs errors only: what it has to say to an operator besides is said once by raftify's own classes.
 */
final class ApplicationDefaults implements EnvironmentPostProcessor {

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        Map<String, Object> defaults = new HashMap<>();
        defaults.put("logging.level.com.alipay.sofa.jraft", "error");
        // As text: a malformed value is reported later, with the name of the property.
        if (!new PropertyValues(environment, environment.getPropertySources())
                        .get("raftify.enabled")
                        .strip()
                        .matches("(?i)false|no|off|0")
                && !OnClientCondition.isClient(environment)) {
            defaults.put("spring.main.keep-alive", "true");
        }
        // Asked for, since default properties of the application come after this source.
        defaults.keySet().removeIf(environment::containsProperty);
        environment.getPropertySources().addLast(new MapPropertySource("raftifyDefaults", defaults));
    }
}
