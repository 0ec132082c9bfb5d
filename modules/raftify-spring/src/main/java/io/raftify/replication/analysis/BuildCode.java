package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedState;
import io.raftify.asm.ClassReader;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.ClassFileReader;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/**
 * The code that some replicated beans can use: the application's classes that they name, in any jar, and those of the objects that were
 * injected into them. Unlike the {@link CodeFingerprint}, it may cover more in a later release.
 */
public final class BuildCode {

    private static final Logger log = LoggerFactory.getLogger(BuildCode.class);

    private static final int CONSTANT_UTF8 = 1;

    private static final int MAX_OBJECTS = 100_000;
    private static final String PUBLISHER = "org/springframework/context/ApplicationEventPublisher";
    private static final Pattern JAR = Pattern.compile("[^/!]+-\\d[^/!]*\\.jar");
    private static final Pattern IN_SIGNATURE = Pattern.compile("L([\\w$/]+)[;<]");
    private static final Pattern THREAD_STATE = Pattern.compile(
            "(ThreadLocal|ScopedValue|ContextHolder|SynchronizationManager|/MDC|ServletRequest|HttpSession|grpc/Context)$");

    /** The beans of the application. Where one is created on demand, its class stands for it. */
    public interface Context {
        /** Objects other than singletons may differ between members, as the content of a cache does. */
        boolean isSingleton(Object object);

        default Stream<?> beansOf(Class<?> type) {
            return Stream.empty();
        }

        /** The class whose {@code @Bean} method has created the singleton. */
        default Optional<Class<?>> factoryOf(Object singleton) {
            return Optional.empty();
        }

        /** Whether the bean in this field is part of the build. */
        default boolean follows(Field field) {
            return true;
        }

        /** The classes that the bean's state and arguments can hold although no declaration names them. */
        default Stream<Class<?>> subtypesIn(Class<?> bean) {
            return Stream.empty();
        }

        default Stream<?> eventListeners(ApplicationCode application) {
            return Stream.empty();
        }
    }

    private final Predicate<Object> isBean;
    private final Context context;
    private final ApplicationCode application;

    /** The file names of the libraries that the application's classes name, which include their versions. */
    private final Set<String> libraries = new TreeSet<>();

    private final Set<String> beanRoots = new HashSet<>();
    private final Set<String> named = new HashSet<>();

    /** A sum, so that the order in which classes are found does not matter. */
    private long checksums;

    /** A setting may choose between classes that every build has. */
    private final Set<String> injected = new TreeSet<>();

    private boolean scoped;

    /**
     * Reads the class files.
     *
     * @param unwrap gives the object behind a proxy, or the proxy if that object depends on the caller
     */
    public BuildCode(Collection<Object> beans, UnaryOperator<Object> unwrap, Context context) {
        this.context = context;
        this.isBean = object -> context.isSingleton(unwrap.apply(object));
        List<Class<?>> types =
                beans.stream().<Class<?>>map(ClassUtils::getUserClass).toList();
        application = new ApplicationCode(types);
        types.forEach(
                type -> beanRoots.add(CodeFingerprint.root(type, type.getName().replace('.', '/'))));
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> pending = new ArrayDeque<>(beans);
        types.stream().flatMap(context::subtypesIn).forEach(pending::add);
        while (!pending.isEmpty() && seen.size() < MAX_OBJECTS) {
            Object next = unwrap.apply(pending.remove());
            try {
                if (seen.add(next)) {
                    visit(next, pending);
                }
                if (named.contains(PUBLISHER) && seen.add(PUBLISHER)) {
                    context.eventListeners(application).forEach(pending::add);
                }
            } catch (ReflectiveOperationException | RuntimeException | LinkageError unreadable) {
                log.debug("The build's identity omits some code of {}", next.getClass(), unreadable);
            }
        }
    }

    /** Identifies the build in 32 bits, and is never 0. */
    public long identity(long fingerprint, String revision) {
        return Math.max(
                1,
                checksum((fingerprint + " " + checksums + " " + injected + libraries + revision)
                        .getBytes(StandardCharsets.UTF_8)));
    }

    /** Whether the code may read what belongs to its caller's thread, such as the current user. */
    public boolean mayUseThreadState() {
        return scoped || named.stream().anyMatch(THREAD_STATE.asPredicate());
    }

    private void visit(Object object, Deque<Object> pending) throws IllegalAccessException {
        if (object instanceof Class<?> notYetCreated) {
            read(ClassUtils.getUserClass(notYetCreated));
            return;
        }
        Class<?> factory = context.factoryOf(object).orElse(null);
        if (factory != null) {
            read(factory);
        }
        scoped |= AopUtils.isAopProxy(object);
        Class<?> type = ClassUtils.getUserClass(object);
        if (type.getClassLoader() == null || type.isArray()) {
            elementsOf(object).filter(Objects::nonNull).filter(isBean).forEach(pending::add);
            return;
        }
        for (; type != null && read(type.isHidden() ? type.getNestHost() : type); type = type.getSuperclass()) {
            if (!type.isHidden() && !Proxy.isProxyClass(type)) {
                injected.add(type.getName());
            }
            for (Field field : type.getDeclaredFields()) {
                boolean injectable = !Modifier.isStatic(field.getModifiers())
                        && !field.getType().isPrimitive()
                        && !field.isAnnotationPresent(ReplicatedState.class)
                        && context.follows(field);
                Object value = injectable && field.trySetAccessible() ? field.get(object) : null;
                if (value == null) {
                    continue;
                }
                Collaborators.deferredType(field, value)
                        .filter(this::read)
                        .ifPresent(wanted -> context.beansOf(wanted).forEach(pending::add));
                // A container counts only for the beans in it.
                boolean isPart = Modifier.isFinal(field.getModifiers())
                        || value.getClass().getClassLoader() == null;
                if (isBean.test(value) || (isPart && isBean.test(object) && !(value instanceof Class<?>))) {
                    pending.add(value);
                }
            }
        }
    }

    /** Empty for an object that is no container. */
    static Stream<?> elementsOf(Object container) {
        if (container instanceof Map<?, ?> map) {
            return map.values().stream();
        }
        if (container instanceof Collection<?> collection) {
            return collection.stream();
        }
        if (container instanceof Optional<?> optional) {
            return optional.stream();
        }
        return container instanceof Object[] array ? Arrays.stream(array) : Stream.empty();
    }

    /** Adds the class and all that it names. Returns whether it is the application's. */
    private boolean read(Class<?> first) {
        String firstName = first.getName().replace('.', '/');
        Deque<String> pending = new ArrayDeque<>(List.of(firstName));
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (!named.add(name)) {
                continue;
            }
            if (application.isLibrary(name) && !application.isFramework(name)) {
                JAR.matcher(CodeFingerprint.root(first, name))
                        .results()
                        .reduce((outer, inner) -> inner)
                        .ifPresent(jar -> libraries.add(jar.group()));
            } else if (isApplication(first, name)) {
                ClassFileReader.bytes(name, first).ifPresent(file -> {
                    checksums += checksum(file);
                    addNames(file, pending);
                });
            }
        }
        return isApplication(first, firstName);
    }

    private boolean isApplication(Class<?> user, String name) {
        return !name.startsWith("[")
                && !application.isLibrary(name)
                && (!name.startsWith("io/raftify/") || beanRoots.contains(CodeFingerprint.root(user, name)));
    }

    private static void addNames(byte[] bytes, Deque<String> names) {
        ClassReader file = new ClassReader(bytes);
        ClassFileReader.classesNamedIn(file).forEach(names::add);
        ClassFileReader.constants(file, CONSTANT_UTF8)
                .mapToObj(at ->
                        new String(bytes, at + Character.BYTES, file.readUnsignedShort(at), StandardCharsets.UTF_8))
                .flatMap(text -> IN_SIGNATURE.matcher(text).results())
                .forEach(name -> names.add(name.group(1)));
    }

    private static long checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return checksum.getValue();
    }
}
