package io.raftify.replication.scan;

import io.raftify.replication.model.CheckedBean;
import java.lang.reflect.Method;
import java.util.Set;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.ClassUtils;

/**
 * In a hierarchy of application contexts the beans of one are replicated, of that which has the member. Marked beans above
 * it are found when it starts, those below when their own context has started; both would be local without a word.
 */
public final class OtherContexts implements ApplicationListener<ContextRefreshedEvent> {

    /** The name of the bean that marks a context with replicated beans. */
    public static final String REPLICATED_BEANS = "replicatedBeans";

    private final ApplicationContext own;

    public OtherContexts(ApplicationContext own) {
        this.own = own;
    }

    /** A context's event is published to those above it too. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() != own
                && event.getApplicationContext() instanceof ConfigurableApplicationContext below) {
            refuseIn(below.getBeanFactory());
        }
    }

    static void refuseAbove(ConfigurableListableBeanFactory beanFactory) {
        BeanFactory parent = beanFactory.getParentBeanFactory();
        if (parent instanceof ConfigurableApplicationContext context) {
            parent = context.getBeanFactory();
        }
        if (parent instanceof ConfigurableListableBeanFactory above) {
            refuseIn(above);
            refuseAbove(above);
        }
    }

    private static void refuseIn(ConfigurableListableBeanFactory beanFactory) {
        if (beanFactory.containsLocalBean(REPLICATED_BEANS)) {
            // It has a member of its own.
            return;
        }
        for (String name : beanFactory.getBeanNamesForType(Object.class, false, false)) {
            Class<?> type = AutoProxyUtils.determineTargetClass(beanFactory, name);
            if (type == null) {
                continue;
            }
            CheckedBean bean = new CheckedBean(name, ClassUtils.getUserClass(type));
            Set<Method> marked = BeanScan.marked(bean.type());
            if (BeanScan.isAnnotated(bean.type()) && !Mocks.isMock(beanFactory.getBean(name))) {
                throw bean.refused(
                        marked.stream().findFirst().orElse(null),
                        "The bean belongs to another application context than the member, a parent or a child of it, so"
                                + " its calls would stay local.",
                        "Declare the bean in the context that has the RaftNode bean.");
            }
        }
    }
}
