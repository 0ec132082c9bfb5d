package io.raftify.coordination;

import java.util.HashSet;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Has a bean destroyed after all that it does not need itself. An executor that awaits its tasks at shutdown does not depend on the
 * locks that they hold, and could otherwise outlive their renewal.
 */
final class ShutdownOrder implements ApplicationListener<ContextClosedEvent> {

    private final ConfigurableApplicationContext context;
    private final String last;

    ShutdownOrder(ConfigurableApplicationContext context, String last) {
        this.context = context;
        this.last = last;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (!event.getApplicationContext().equals(context)) {
            return;
        }
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        Set<String> needed = new HashSet<>();
        addWithDependencies(last, needed);
        String[] singletons = beans.getSingletonNames();
        // Dependents are destroyed in the order of their registration, which must stay the reverse of their creation.
        for (int i = singletons.length - 1; i >= 0; i--) {
            if (!needed.contains(singletons[i])) {
                beans.registerDependentBean(last, singletons[i]);
            }
        }
    }

    private void addWithDependencies(String bean, Set<String> names) {
        if (names.add(bean)) {
            for (String dependency : context.getBeanFactory().getDependenciesForBean(bean)) {
                addWithDependencies(dependency, names);
            }
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
