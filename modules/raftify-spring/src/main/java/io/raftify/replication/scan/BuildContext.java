package io.raftify.replication.scan;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.analysis.BuildCode;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.support.Proxies;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListener;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Shows an application context to {@link BuildCode}, and creates no bean. */
@NullMarked
public final class BuildContext implements BuildCode.Context {
    private final ConfigurableListableBeanFactory beans;
    private final @Nullable Set<Field> fieldsOfOtherCode;
    private final IdentityHashMap<Object, String> singletons = new IdentityHashMap<>();

    /** @param fieldsOfOtherCode the fields that no command uses; null if commands may use any field, and any event listener */
    public BuildContext(ConfigurableListableBeanFactory beans, @Nullable Set<Field> fieldsOfOtherCode) {
        this.beans = beans;
        this.fieldsOfOtherCode = fieldsOfOtherCode;
        for (String name : beans.getSingletonNames()) {
            Object singleton = beans.getSingleton(name);
            if (singleton != null) {
                singletons.put(Proxies.target(singleton), name);
            }
        }
    }

    @Override
    public boolean isSingleton(Object object) {
        return singletons.containsKey(object);
    }

    @Override
    public Stream<?> beansOf(Class<?> type) {
        return Stream.of(beans.getBeanNamesForType(type, true, false))
                .flatMap(name -> Stream.ofNullable(
                        beans.containsSingleton(name) ? beans.getSingleton(name) : beans.getType(name, false)));
    }

    @Override
    public Optional<Class<?>> factoryOf(Object singleton) {
        String name = singletons.get(singleton);
        return name != null
                        && beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? Optional.ofNullable(definition.getResolvedFactoryMethod()).map(Method::getDeclaringClass)
                : Optional.empty();
    }

    @Override
    public boolean follows(Field field) {
        return fieldsOfOtherCode == null || !fieldsOfOtherCode.contains(field);
    }

    @Override
    public Stream<Class<?>> subtypesIn(Class<?> bean) {
        List<ValueType> roots = new ArrayList<>();
        ReflectionUtils.doWithFields(
                bean,
                field -> roots.add(ValueType.of(ResolvableType.forField(field, bean))),
                field -> field.isAnnotationPresent(ReplicatedState.class));
        ReflectionUtils.doWithMethods(
                bean,
                method -> IntStream.range(0, method.getParameterCount())
                        .forEach(i -> roots.add(ValueType.of(ResolvableType.forMethodParameter(method, i, bean)))),
                method -> AnnotatedElementUtils.hasAnnotation(method, ReplicatedCommand.class));
        return ValueType.reach(roots, ValueType::partTypes)
                .filter(type -> SealedTypes.hasOpenLevel(type.raw()))
                .flatMap(type -> type.partTypes().stream().map(ValueType::raw));
    }

    @Override
    public Stream<?> eventListeners(ApplicationCode application) {
        if (fieldsOfOtherCode != null) {
            return Stream.empty();
        }
        return singletons.keySet().stream()
                .filter(bean -> application.contains(ClassUtils.getUserClass(bean)))
                .filter(bean -> bean instanceof ApplicationListener<?>
                        || Stream.of(ReflectionUtils.getAllDeclaredMethods(bean.getClass()))
                                .anyMatch(method -> AnnotatedElementUtils.hasAnnotation(method, EventListener.class)));
    }
}
