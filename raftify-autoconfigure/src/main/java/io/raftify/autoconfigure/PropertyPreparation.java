package io.raftify.autoconfigure;

import io.raftify.check.AdvisoryCheck;
import io.raftify.node.StorageType;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.support.DevToolsRun;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySources;
import org.springframework.util.ClassUtils;

/**
 * Checks, normalizes and completes the {@code raftify.*} properties just before the first bean reads them. Not earlier: beans of the
 * application may still add some, such as the peers.
 */
final class PropertyPreparation implements BeanFactoryPostProcessor {

    private final ConfigurableEnvironment environment;
    private Map<String, String> peers = Map.of();
    private boolean prepared;
    private volatile @Nullable String warning;

    PropertyPreparation(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        OnClientCondition.rejectEarlyDecisions(beans);
        beans.addBeanPostProcessor(new InstantiationAwareBeanPostProcessor() {
            @Override
            public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
                if (readsProperties(type)) {
                    prepareOnce(beans);
                }
                return null;
            }
        });
    }

    private static boolean readsProperties(Class<?> type) {
        return type == ReplicatedBeans.class
                || (type.getName().startsWith("io.raftify.")
                        && type.isAnnotationPresent(ConfigurationProperties.class));
    }

    private synchronized void prepareOnce(ConfigurableListableBeanFactory beans) {
        if (prepared) {
            return;
        }
        PropertyValues values = new PropertyValues(environment, sources(beans));
        List<KnownProperty> known = KnownProperty.load(beans.getBeanClassLoader());
        if (known.isEmpty()) {
            warning =
                    "Misspelled raftify properties are not reported, because the configuration metadata of raftify is missing or unreadable."
                            + " Keep the file META-INF/spring-configuration-metadata.json of raftify-autoconfigure when you repackage it.";
            LoggerFactory.getLogger(PropertyPreparation.class).warn("{}", warning);
        }
        new UnknownProperties(known, values).check();
        AdvisoryCheck.run(
                "whether a client has the settings of a member", () -> OnClientCondition.reportConflict(environment));
        known.forEach(property -> ScalarProperties.normalize(property, values));
        if (configuresMember(beans)) {
            requireEngine(beans.getBeanClassLoader());
            Standalone standalone = new Standalone(values, environment, beans.getBeanClassLoader());
            prepareMember(values, standalone);
            if (standalone.underDevTools()) {
                beans.registerSingleton("raftDevToolsRun", new DevToolsRun());
            }
        }
        if (!values.raw(PeersProperty.NAME).isEmpty() && peers.isEmpty()) {
            values.set(PeersProperty.NAME, ""); // Unused, but the binder would reject a string.
        }
        prepared = true;
    }

    private static void requireEngine(@Nullable ClassLoader loader) {
        if (!ClassUtils.isPresent("com.alipay.sofa.jraft.Node", loader)) {
            throw new ConfigurationException(
                    "The property 'raftify.client.members' is not set, and this application cannot be a member, because it has no consensus engine.",
                    "Set 'raftify.client.members' to the members' gRPC servers, as in 'app-0:9090, app-1:9090'. To run a member,"
                            + " add raftify-spring-boot-starter. In a test with mocks, set 'raftify.enabled' to false.");
        }
    }

    /** Null if the properties were checked. */
    @Nullable String warning() {
        return warning;
    }

    private void prepareMember(PropertyValues values, Standalone standalone) {
        for (String name : List.of("raftify.node-id", "raftify.cluster.name")) {
            String unresolved = PropertyValues.unresolved(name, values.get(name));
            if (unresolved != null) {
                throw ConfigurationException.unsetVariable(unresolved);
            }
        }
        peers = standalone.complete(new PeersProperty(values).read());
        // A missing node id is reported later, and is the cause if the directory refers to it.
        if (!values.get("raftify.node-id").isBlank()
                && !values.get("raftify.storage.type").strip().equalsIgnoreCase(StorageType.MEMORY)) {
            DataDirProperty.normalize(values);
        }
        standalone.checkAlone(peers);
        // For the binder and the failure analyzers, which know only the map form.
        peers.forEach((id, address) -> values.set(PeersProperty.NAME + "." + id, address));
    }

    /** The addresses by node id, in whichever form they were configured. */
    synchronized Map<String, String> peers() {
        return peers;
    }

    /** False if the member is disabled, or if the application defines its own settings bean. */
    private static boolean configuresMember(ConfigurableListableBeanFactory beans) {
        return beans.containsBeanDefinition("raftNodeSettings")
                && MemberConfiguration.class
                        .getName()
                        .equals(beans.getBeanDefinition("raftNodeSettings").getFactoryBeanName());
    }

    /** The sources that Spring Boot binds from, which include the files of a placeholder configurer. */
    private PropertySources sources(ConfigurableListableBeanFactory beans) {
        Collection<PropertySourcesPlaceholderConfigurer> configurers = beans.getBeansOfType(
                        PropertySourcesPlaceholderConfigurer.class, false, false)
                .values();
        return configurers.size() == 1
                ? configurers.iterator().next().getAppliedPropertySources()
                : environment.getPropertySources();
    }
}
