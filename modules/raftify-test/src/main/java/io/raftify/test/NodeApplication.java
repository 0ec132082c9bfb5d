package io.raftify.test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.support.PropertySourceDescriptor;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.cache.DefaultCacheAwareContextLoaderDelegate;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.util.StringUtils;

/** Starts the application under test once for each node, so that several of them get on in one JVM. */
final class NodeApplication {

    /** Where there is such a bean, Boot does not register the one that would take logging down with its context. */
    private static final String LOGGING_LIFECYCLE = "springBootLoggingLifecycle";

    private static final String SCAN_FILTER = "ExcludeFilterContextCustomizer";
    private static final String DYNAMIC_PROPERTIES = "DynamicPropertiesContextCustomizer";

    private final MergedContextConfiguration configuration;
    private final boolean web;

    NodeApplication(MergedContextConfiguration configuration, WebEnvironment webEnvironment) {
        this.configuration = configuration;
        this.web = webEnvironment == WebEnvironment.RANDOM_PORT;
    }

    private NodeApplication(MergedContextConfiguration configuration, boolean web) {
        this.configuration = configuration;
        this.web = web;
    }

    /** Another application, without the test's beans, profiles and properties. Its component scan still skips test classes. */
    NodeApplication other(Class<?> application) {
        return new NodeApplication(
                new MergedContextConfiguration(
                        configuration.getTestClass(),
                        null,
                        new Class<?>[] {application},
                        null,
                        null,
                        List.<PropertySourceDescriptor>of(),
                        null,
                        customizers(SCAN_FILTER),
                        configuration.getContextLoader(),
                        new DefaultCacheAwareContextLoaderDelegate(),
                        null),
                web);
    }

    /**
     * A version with the test's profiles and properties, and further ones.
     *
     * @param application replaces the configuration and the test's beans; null keeps both
     */
    NodeApplication version(@Nullable Class<?> application, List<String> properties) {
        return new NodeApplication(
                new MergedContextConfiguration(
                        configuration.getTestClass(),
                        null,
                        application == null ? configuration.getClasses() : new Class<?>[] {application},
                        null,
                        configuration.getActiveProfiles(),
                        configuration.getPropertySourceDescriptors(),
                        Stream.concat(Stream.of(configuration.getPropertySourceProperties()), properties.stream())
                                .toArray(String[]::new),
                        application == null
                                ? configuration.getContextCustomizers()
                                : customizers(SCAN_FILTER, DYNAMIC_PROPERTIES),
                        configuration.getContextLoader(),
                        new DefaultCacheAwareContextLoaderDelegate(),
                        null),
                web);
    }

    private Set<ContextCustomizer> customizers(String... simpleNames) {
        return configuration.getContextCustomizers().stream()
                .filter(customizer ->
                        List.of(simpleNames).contains(customizer.getClass().getSimpleName()))
                .collect(Collectors.toSet());
    }

    Class<?> applicationClass() {
        return Stream.of(configuration.getClasses())
                .filter(each -> AnnotatedElementUtils.hasAnnotation(each, EnableAutoConfiguration.class))
                .findFirst()
                .orElse(configuration.getClasses()[0]);
    }

    /**
     * @param properties win over those of the test
     * @param prepared runs when what is shared by all applications of this JVM, such as logging, has been set up
     */
    ConfigurableApplicationContext start(
            ApplicationContextInitializer<GenericApplicationContext> role, List<String> properties, Runnable prepared) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        ClassLoader loader = applicationClass().getClassLoader() instanceof BuildClassLoader build ? build : before;
        thread.setContextClassLoader(loader);
        try {
            return run(
                    context -> {
                        context.setClassLoader(loader);
                        role.initialize(context);
                    },
                    properties,
                    prepared);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private ConfigurableApplicationContext run(
            ApplicationContextInitializer<GenericApplicationContext> role, List<String> properties, Runnable prepared) {
        SpringApplication application = new SpringApplication(configuration.getClasses());
        application.setMainApplicationClass(configuration.getTestClass());
        if (!web) {
            application.setWebApplicationType(WebApplicationType.NONE);
        }
        application.setBannerMode(Banner.Mode.OFF);
        application.setRegisterShutdownHook(false);
        List<ApplicationListener<?>> listeners = new ArrayList<>();
        for (ApplicationListener<?> listener : application.getListeners()) {
            listeners.add(
                    listener instanceof LoggingApplicationListener logging ? new LoggingThatStays(logging) : listener);
        }
        listeners.add(new TestProperties(properties));
        application.setListeners(listeners);
        application.addInitializers((ApplicationContextInitializer<ConfigurableApplicationContext>) context -> {
            prepared.run();
            context.getBeanFactory().registerSingleton(LOGGING_LIFECYCLE, LOGGING_LIFECYCLE);
            for (ContextCustomizer customizer : configuration.getContextCustomizers()) {
                customizer.customizeContext(context, configuration);
            }
        });
        application.addInitializers(role);
        return application.run();
    }

    /** Before the application's own files are read, since profiles decide which. */
    private final class TestProperties implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

        private final List<String> overrides;

        TestProperties(List<String> overrides) {
            this.overrides = overrides;
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            ConfigurableEnvironment environment = event.getEnvironment();
            TestPropertySourceUtils.addPropertySourcesToEnvironment(
                    environment, new DefaultResourceLoader(), configuration.getPropertySourceDescriptors());
            if (configuration.getActiveProfiles().length > 0) {
                TestPropertySourceUtils.addInlinedPropertiesToEnvironment(
                        environment,
                        "spring.profiles.active="
                                + StringUtils.arrayToCommaDelimitedString(configuration.getActiveProfiles()));
            }
            // Of several applications in one JVM only one can have a port, or a name in the JVM's own registry.
            TestPropertySourceUtils.addInlinedPropertiesToEnvironment(
                    environment,
                    "server.port=0",
                    "spring.grpc.server.port=0",
                    "spring.jmx.unique-names=true",
                    "spring.application.admin.enabled=false");
            TestPropertySourceUtils.addInlinedPropertiesToEnvironment(
                    environment, configuration.getPropertySourceProperties());
            TestPropertySourceUtils.addInlinedPropertiesToEnvironment(environment, overrides.toArray(String[]::new));
        }
    }

    /**
     * Boot sets logging up with the first application, and takes it down with each one that closes, under the feet of the
     * others.
     */
    private record LoggingThatStays(LoggingApplicationListener logging) implements GenericApplicationListener {

        @Override
        public boolean supportsEventType(ResolvableType eventType) {
            return logging.supportsEventType(eventType)
                    && !eventType.isAssignableFrom(ContextClosedEvent.class)
                    && !eventType.isAssignableFrom(ApplicationFailedEvent.class);
        }

        @Override
        public boolean supportsSourceType(@Nullable Class<?> sourceType) {
            return logging.supportsSourceType(sourceType);
        }

        @Override
        public void onApplicationEvent(ApplicationEvent event) {
            logging.onApplicationEvent(event);
        }

        @Override
        public int getOrder() {
            return logging.getOrder();
        }
    }
}
