package io.raftify.compatibility;

import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicationConfiguration;
import io.raftify.replication.ReplicationSettings;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.TypeConverter;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Runs the startup checks over beans, each in a context of its own and without a member. It uses only the API of the last release and no other
 * class of this module, so that it runs on the class path of that release.
 */
final class BeanStarter {

    /** Ends the name of the empty subclass that each bean has. */
    static final String HEIR = "Heir";

    enum Variant {
        /** The bean has its collaborators, as far as they can be created. */
        PLAIN,
        /** Its fields that are not replicated are null. */
        NULL,
        /** Its collaborators are proxies. */
        PROXIED,
        /** It inherits all its fields and methods. */
        INHERITED
    }

    /**
     * One start, as a line in a file.
     *
     * @param directory has the bean, if the class path does not; otherwise empty
     * @param level a name of {@link DeterminismCheck}
     * @param refusal empty if the bean starts, or has not been tried
     */
    record Start(String directory, String bean, Variant variant, String level, String refusal) {

        static Start parse(String line) {
            String[] parts = line.split("\t", -1);
            return new Start(parts[0], parts[1], Variant.valueOf(parts[2]), parts[3], parts[4]);
        }

        String line() {
            return String.join("\t", directory, bean, variant.name(), level, refusal);
        }

        Start with(String otherLevel, String otherRefusal) {
            return new Start(directory, bean, variant, otherLevel, otherRefusal);
        }

        boolean isRefused() {
            return !refusal.isEmpty();
        }
    }

    private final Class<?> bean;
    private final Variant variant;

    /** The bean, and the classes of its application that are injected into it at any depth. */
    private final List<Class<?>> types = new ArrayList<>();

    private BeanStarter(Class<?> bean, Variant variant) {
        this.bean = bean;
        this.variant = variant;
        add(bean);
    }

    /** Takes a file of starts, and a file for their results. */
    public static void main(String[] arguments) throws IOException {
        List<String> results = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of(arguments[0]))) {
            Start start = Start.parse(line);
            System.out.println("STARTING " + start.bean());
            results.add(start.with(start.level(), refusalOf(start)).line());
        }
        Files.write(Path.of(arguments[1]), results);
        // A bean may have left threads behind.
        System.exit(0);
    }

    private static String refusalOf(Start start) throws IOException {
        try {
            ClassLoader loader = loaderOf(start.directory());
            Thread.currentThread().setContextClassLoader(loader);
            String name = start.variant() == Variant.INHERITED ? start.bean() + HEIR : start.bean();
            BeanStarter starter = new BeanStarter(ClassUtils.resolveClassName(name, loader), start.variant());
            if (!starter.isSameAsPlain()) {
                starter.start(DeterminismCheck.valueOf(start.level()));
            }
            return "";
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError refused) {
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(refused);
            return (cause.getClass().getSimpleName() + ": " + cause.getMessage()).replaceAll("\\s+", " ");
        }
    }

    private static ClassLoader loaderOf(String directory) throws IOException {
        ClassLoader parent = BeanStarter.class.getClassLoader();
        return directory.isEmpty()
                ? parent
                : new URLClassLoader(new URL[] {new File(directory).toURI().toURL()}, parent);
    }

    private boolean isSameAsPlain() {
        return (variant == Variant.NULL && nullableFields().isEmpty())
                || (variant == Variant.PROXIED && types.size() == 1);
    }

    private List<Field> nullableFields() {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                bean,
                fields::add,
                field -> !Modifier.isStatic(field.getModifiers())
                        && !field.getType().isPrimitive()
                        && !field.isAnnotationPresent(ReplicatedState.class)
                        && field.trySetAccessible());
        return fields;
    }

    private void add(Class<?> type) {
        types.add(type);
        List<ResolvableType> injected = new ArrayList<>();
        Stream.of(type.getDeclaredConstructors())
                .flatMap(constructor -> Stream.of(constructor.getGenericParameterTypes()))
                .map(ResolvableType::forType)
                .forEach(injected::add);
        ReflectionUtils.doWithFields(
                type,
                field -> injected.add(ResolvableType.forField(field)),
                field -> field.isAnnotationPresent(Autowired.class));
        List<Class<?>> wanted = injected.stream()
                .flatMap(each -> Stream.concat(Stream.of(each), Stream.of(each.getGenerics())))
                .<Class<?>>map(ResolvableType::toClass)
                .filter(each -> each.getProtectionDomain().equals(bean.getProtectionDomain()))
                .toList();
        for (Class<?> each : wanted) {
            if (types.stream().noneMatch(each::isAssignableFrom)) {
                implementationsOf(each).findFirst().ifPresent(this::add);
            }
        }
    }

    private static Stream<Class<?>> implementationsOf(Class<?> type) {
        return Stream.concat(
                        Stream.of(type), Stream.of(type.getNestMembers()).sorted(Comparator.comparing(Class::getName)))
                .filter(type::isAssignableFrom)
                .filter(each ->
                        !Modifier.isAbstract(each.getModifiers()) && !each.isEnum() && !each.isAnonymousClass());
    }

    private void start(DeterminismCheck level) {
        DefaultListableBeanFactory factory = new LenientFactory();
        factory.addBeanPostProcessor(new Variation());
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(factory)) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(context);
            AopConfigUtils.forceAutoProxyCreatorToUseClassProxying(context);
            context.register(ReplicationConfiguration.class);
            context.registerBean(
                    ReplicationSettings.class,
                    () -> new ReplicationSettings("n1", Duration.ofSeconds(5), Duration.ofSeconds(5), level, null));
            // Registered this late, a class is not read as a configuration, which might start a whole application.
            context.addBeanFactoryPostProcessor(unused -> types.forEach(type -> factory.registerBeanDefinition(
                    ClassUtils.getShortNameAsProperty(type), new RootBeanDefinition(type))));
            context.refresh();
        }
    }

    /** Injects null or zero where only the bean's own test could supply a value. */
    @SuppressWarnings("serial")
    private final class LenientFactory extends DefaultListableBeanFactory {

        @Override
        public @Nullable Object resolveDependency(
                DependencyDescriptor wanted,
                @Nullable String beanName,
                @Nullable Set<String> injectedNames,
                @Nullable TypeConverter converter) {
            try {
                return super.resolveDependency(wanted, beanName, injectedNames, converter);
            } catch (BeansException missing) {
                if (types.stream().noneMatch(wanted.getMember().getDeclaringClass()::isAssignableFrom)) {
                    throw missing;
                }
                return Array.get(Array.newInstance(wanted.getDependencyType(), 1), 0);
            }
        }
    }

    private final class Variation implements BeanPostProcessor {

        @Override
        public Object postProcessAfterInitialization(Object created, String name) {
            Class<?> type = created.getClass();
            if (variant == Variant.NULL && type == bean) {
                nullableFields().forEach(field -> ReflectionUtils.setField(field, created, null));
            } else if (variant == Variant.PROXIED && types.contains(type) && canGetAProxy(type)) {
                ProxyFactory proxy = new ProxyFactory(created);
                proxy.setProxyTargetClass(true);
                return proxy.getProxy(type.getClassLoader());
            }
            return created;
        }

        /** A replicated bean, which has an heir, gets its proxy from raftify. */
        private boolean canGetAProxy(Class<?> type) {
            return !Modifier.isFinal(type.getModifiers())
                    && !ClassUtils.isPresent(type.getName() + HEIR, type.getClassLoader());
        }
    }
}
