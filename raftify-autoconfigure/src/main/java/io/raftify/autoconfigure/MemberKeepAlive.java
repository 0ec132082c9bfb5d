package io.raftify.autoconfigure;

import java.util.Map;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Keeps an application with a member running even if it has no web server, unless it sets {@code spring.main.keep-alive=false}. This is
 * decided after the initializers of the context have run, because they can add the properties that make the application a client.
 */
final class MemberKeepAlive implements ApplicationListener<ApplicationContextInitializedEvent> {

    /** Only Spring Cloud's bootstrap context has this property source. That context sees none of the application's own files. */
    private static final String BOOTSTRAP = "bootstrap";

    private static final String KEEP_ALIVE = "spring.main.keep-alive";
    private static final String SOURCE = "raftifyKeepAlive";

    @Override
    public void onApplicationEvent(ApplicationContextInitializedEvent event) {
        ConfigurableEnvironment environment = event.getApplicationContext().getEnvironment();
        boolean hasMember = !environment.getPropertySources().contains(BOOTSTRAP)
                && !isFalse(environment, "raftify.enabled")
                && !OnClientCondition.isClient(environment);
        if (hasMember && !isFalse(environment, KEEP_ALIVE)) {
            // Spring Boot's own thread would outlive a refresh that fails in a later listener.
            event.getSpringApplication().setKeepAlive(false);
            event.getApplicationContext().addApplicationListener(new KeepAliveThread(event.getApplicationContext()));
            // Spring Boot has read the property by now, but the application may still read it.
            if (!environment.containsProperty(KEEP_ALIVE)) {
                environment.getPropertySources().addLast(new MapPropertySource(SOURCE, Map.of(KEEP_ALIVE, "true")));
            }
        }
    }

    /** Reads the value as text, so that a malformed one is reported later, with the name of its property. */
    private static boolean isFalse(ConfigurableEnvironment environment, String property) {
        return new PropertyValues(environment, environment.getPropertySources())
                .get(property)
                .strip()
                .matches("(?i)false|no|off|0");
    }
}
