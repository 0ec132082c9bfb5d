package io.raftify.replication.refresh;

import io.raftify.replication.analysis.Setting;
import io.raftify.replication.support.Proxies;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.target.AbstractBeanFactoryBasedTargetSource;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The {@code @ConfigurationProperties} beans that Spring Cloud binds again at each refresh. Spring Cloud is optional, so its types are used
 * by their names.
 */
final class ReboundBeans {

    private static final Logger log = LoggerFactory.getLogger(ReboundBeans.class);

    private static final String REBINDER =
            "org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder";

    /** The attribute in which Spring Boot records how it binds a bean. */
    private static final String BIND_METHOD = "org.springframework.boot.context.properties.bind.BindMethod";

    /** Nested properties are shallow. The bound keeps the search out of the services that such a bean may hold. */
    private static final int MAX_DEPTH = 4;

    /** Unrelated beans can share one of these, such as the empty list. */
    private static final Pattern IMMUTABLE_CONTAINERS = Pattern.compile(
            "java\\.util\\.(ImmutableCollections|Collections\\$(Empty|Singleton))|kotlin\\.collections\\.Empty");

    private final ConfigurableListableBeanFactory beanFactory;
    private final Set<String> excluded;

    /** The names of the beans, by their objects at the start. */
    private final IdentityHashMap<Object, String> names = new IdentityHashMap<>();

    private ReboundBeans(ConfigurableListableBeanFactory beanFactory, BeanWrapper rebinder) {
        this.beanFactory = beanFactory;
        this.excluded = strings(rebinder, "neverRefreshable");
        for (String name : new TreeSet<>(strings(rebinder, "beanNames"))) {
            if (beanFactory.containsBean(name) && beanFactory.isSingleton(name)) {
                Object bean = beanFactory.getBean(name);
                if (!excluded.contains(name)
                        && !excluded.contains(AopUtils.getTargetClass(bean).getName())) {
                    names.put(Proxies.target(bean), name);
                }
            }
        }
    }

    /** Empty if the application cannot be refreshed. */
    static Optional<ReboundBeans> of(ConfigurableListableBeanFactory beanFactory) {
        ClassLoader loader = beanFactory.getBeanClassLoader();
        if (!ClassUtils.isPresent(REBINDER, loader)) {
            return Optional.empty();
        }
        Object rebinder = beanFactory
                .getBeanProvider(ClassUtils.resolveClassName(REBINDER, loader))
                .getIfUnique();
        return Optional.ofNullable(rebinder).map(found -> new ReboundBeans(beanFactory, new BeanWrapperImpl(found)));
    }

    private static Set<String> strings(BeanWrapper rebinder, String property) {
        Set<String> strings = new LinkedHashSet<>();
        if (rebinder.getPropertyValue(property) instanceof Collection<?> values) {
            values.forEach(value -> strings.add(String.valueOf(value)));
        }
        return strings;
    }

    /** The beans whose refresh can change the setting, as {@link #exclusionOf} takes them. */
    Set<String> thatChange(Setting setting) {
        List<Object> changeable = new ArrayList<>(setting.owners());
        setting.held().stream().filter(ReboundBeans::isBoundInPlace).forEach(changeable::add);
        Set<String> changing = new TreeSet<>();
        for (Object bean : names.keySet()) {
            if (!isBoundByConstructor(bean) && changeable.stream().anyMatch(each -> holds(bean, each, 0))) {
                changing.add(excludableName(bean));
            }
        }
        return changing;
    }

    /** Whether the setting's field holds the proxy of a bean that each refresh creates again. */
    boolean holdsRefreshScope(Setting setting) {
        return setting.held().stream()
                .flatMap(held -> Stream.concat(Stream.of(held), elementsOf(held)))
                .anyMatch(value -> value instanceof Advised proxy
                        && proxy.getTargetSource() instanceof AbstractBeanFactoryBasedTargetSource source
                        && isInRefreshScope(source.getTargetBeanName()));
    }

    private static Stream<?> elementsOf(Object injected) {
        if (injected instanceof Object[] array) {
            return Stream.of(array);
        }
        if (injected instanceof Optional<?> optional) {
            return optional.stream();
        }
        return injected instanceof Advised ? Stream.empty() : partsOf(injected).stream();
    }

    private boolean isInRefreshScope(String name) {
        return beanFactory.containsBeanDefinition(name)
                && "refresh".equals(beanFactory.getBeanDefinition(name).getScope());
    }

    /** Spring Boot refills an existing map or collection, so every field that shares it changes. It replaces a value such as a text. */
    private static boolean isBoundInPlace(Object value) {
        return (value instanceof Map<?, ?> || value instanceof Collection<?>)
                && !IMMUTABLE_CONTAINERS.matcher(value.getClass().getName()).lookingAt();
    }

    /** Spring Boot binds such a bean only when it creates it. */
    private boolean isBoundByConstructor(Object bean) {
        String name = Objects.requireNonNull(names.get(bean));
        return beanFactory.containsBeanDefinition(name)
                && String.valueOf(beanFactory.getBeanDefinition(name).getAttribute(BIND_METHOD))
                        .equals("VALUE_OBJECT");
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean holds(Object holder, Object wanted, int depth) {
        return holder == wanted
                || (depth < MAX_DEPTH && partsOf(holder).stream().anyMatch(part -> holds(part, wanted, depth + 1)));
    }

    /** Only the JDK's own containers are read, because others could load their content. */
    private static List<Object> partsOf(Object holder) {
        List<Object> parts = new ArrayList<>();
        String type = holder.getClass().getName();
        if (type.startsWith("java.util.") && holder instanceof Map<?, ?> map) {
            parts.addAll(map.values());
        } else if (type.startsWith("java.util.") && holder instanceof Collection<?> elements) {
            parts.addAll(elements);
        } else if (!type.startsWith("org.springframework.") && !type.startsWith("java.")) {
            addFields(holder, parts);
        }
        parts.removeIf(Objects::isNull);
        return parts;
    }

    private static void addFields(Object holder, List<Object> parts) {
        try {
            ReflectionUtils.doWithFields(
                    holder.getClass(),
                    field -> parts.add(ReflectionUtils.getField(field, holder)),
                    field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        } catch (IllegalStateException unreadable) {
            // The properties of a library can have a field whose optional type is absent.
            log.debug("The fields of {} cannot be read", holder.getClass(), unreadable);
        }
    }

    /** The line that excludes these beans from every refresh. It repeats the current value, whose default protects a data source. */
    String exclusionOf(Set<String> beans) {
        Set<String> all = new LinkedHashSet<>(excluded);
        all.addAll(beans);
        return "spring.cloud.refresh.never-refreshable=" + String.join(",", all);
    }

    /** A refresh replaces the object behind a proxy, and changes any other bean in place. */
    Object current(Object atStart) {
        String name = names.get(atStart);
        return name == null ? atStart : Proxies.target(beanFactory.getBean(name));
    }

    /** Spring Cloud compares the exact class, and Spring generates a subclass of a {@code @Configuration}. It also accepts a bean's name. */
    private String excludableName(Object bean) {
        Class<?> type = bean.getClass();
        return type == ClassUtils.getUserClass(type) ? type.getName() : Objects.requireNonNull(names.get(bean));
    }
}
