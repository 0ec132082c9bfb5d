package io.raftify.autoconfigure;

import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Makes the consensus engine log only errors, unless the application sets its level. The classes of raftify log everything else that an
 * operator needs from the engine.
 */
final class ApplicationDefaults implements EnvironmentPostProcessor {

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        Map<String, Object> defaults = new HashMap<>();
        defaults.put("logging.level.com.alipay.sofa.jraft", "error");
        // Asked for, since default properties of the application come after this source.
        defaults.keySet().removeIf(environment::containsProperty);
        environment.getPropertySources().addLast(new MapPropertySource("raftifyDefaults", defaults));
    }
}
