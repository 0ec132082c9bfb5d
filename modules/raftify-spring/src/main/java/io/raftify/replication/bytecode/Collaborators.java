package io.raftify.replication.bytecode;

import io.raftify.replication.bytecode.CallGraph.Signature;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.core.ResolvableType;

/** Resolves the calls of commands and queries to the beans that were injected, or that they look up. */
@NullMarked
final class Collaborators implements HeldObjects.Guide {

    private static final int MAX_ELEMENTS = 1_000;

    private final ClassFiles files;
    private final Application application;
    private final ApplicationCode code;
    private final StateFields state;
    private final Consumer<String> unread;

    Collaborators(
            ClassFiles files,
            Application application,
            ApplicationCode code,
            StateFields state,
            Consumer<String> unread) {
        this.files = files;
        this.application = application;
        this.code = code;
        this.state = state;
        this.unread = unread;
    }

    Reach reachOf(Collection<Signature> entries) {
        HeldObjects objects = new HeldObjects(files, code::contains, this);
        CallGraph graph = objects.graph();
        for (Application.Bean bean : application.replicatedBeans()) {
            // A call through an interface reaches the bean only where it was injected.
            graph.receive(bean.type(), named -> !named.isInterface() && code.contains(named));
            objects.addOwner(bean.target());
        }
        state.valueClasses().filter(Collaborators::hasKnownObjects).forEach(graph::hold);
        entries.forEach(graph::call);
        complete(objects);
        Reach reach = new Reach(files, objects, entries);
        if (!new Validators(code, state).addTo(reach)) {
            return reach;
        }
        complete(objects);
        return new Reach(files, objects, entries);
    }

    private void complete(HeldObjects objects) {
        CallGraph graph = objects.graph();
        Set<Object> lookedUp = new HashSet<>();
        int before;
        do {
            objects.complete();
            before = lookedUp.size();
            for (Field field : objects.usedFields()) {
                if (objects.valuesOf(field).stream().anyMatch(Collaborators::isDeferred) && lookedUp.add(field)) {
                    ResolvableType type = ResolvableType.forField(field);
                    Class<?> wanted = (ObjectFactory.class.isAssignableFrom(field.getType())
                                    ? type.getGeneric(0)
                                    : type)
                            .toClass();
                    if (code.contains(wanted)) {
                        addBeans(new CallGraph.Access(field, false), wanted, objects);
                    }
                }
            }
            graph.callsWithoutReceiver().stream().filter(lookedUp::add).forEach(call -> lookUp(call, objects));
        } while (lookedUp.size() > before);
    }

    private static boolean isDeferred(Object injected) {
        return injected instanceof ObjectFactory<?>
                || (injected instanceof Advised && AopProxyUtils.getSingletonTarget(injected) == null);
    }

    private void addBeans(CallGraph.Node holder, Class<?> type, HeldObjects objects) {
        for (Object bean : application.beansOf(type)) {
            if (bean instanceof Class<?> notYetCreated) {
                objects.graph().hold(notYetCreated);
            } else {
                objects.add(holder, bean);
            }
        }
    }

    /** The receiver comes from the application context, a static field or a library. */
    private void lookUp(Signature call, HeldObjects objects) {
        addBeans(call, call.owner(), objects);
        if (call.owner().isEnum()) {
            objects.graph().instantiate(call.owner());
        } else if (application.beansOf(call.owner()).isEmpty()) {
            objects.graph().hold(call.owner());
        }
    }

    private static boolean hasKnownObjects(Class<?> type) {
        return type.isSealed() || !Modifier.isAbstract(type.getModifiers());
    }

    @Override
    public boolean entersField(Field field) {
        return !field.getType().isPrimitive();
    }

    @Override
    public boolean entersObject(Object value) {
        return !state.holds(value) && !application.isMock(value);
    }

    @Override
    public boolean mayHoldCallbacks(Field field) {
        ResolvableType type = ResolvableType.forField(field);
        return state.contains(field)
                || Stream.concat(Stream.of(type), Stream.of(type.getGenerics()))
                        .map(ResolvableType::toClass)
                        .anyMatch(raw -> !raw.isArray()
                                && !hasKnownObjects(raw)
                                && !Iterable.class.isAssignableFrom(raw)
                                && !Map.class.isAssignableFrom(raw));
    }

    @Override
    public Collection<?> contentOf(Object container) {
        return elementsOf(container);
    }

    /** A collection of any other library might load its content. */
    static Collection<?> elementsOf(Object container) {
        if (container instanceof Object[] array) {
            return Stream.of(array).limit(MAX_ELEMENTS).toList();
        }
        String type = container.getClass().getName();
        if (!type.startsWith("java.util.") && !type.startsWith("com.google.common.collect.")) {
            return List.of();
        }
        if (container instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        try {
            Object content = container instanceof Map<?, ?> map ? map.values() : container;
            return content instanceof Collection<?> elements
                    ? elements.stream().limit(MAX_ELEMENTS).toList()
                    : List.of();
        } catch (ConcurrentModificationException | IllegalStateException inUse) {
            // Injected beans do not change, so this is data, or a view of a stored map.
            return List.of();
        }
    }

    @Override
    public Set<String> creatorsOf(Object lambda) {
        String factory = application.factoryMethodOf(lambda);
        return factory != null ? Set.of(factory) : Set.of("<init>", "<clinit>");
    }

    @Override
    public void unknown(Throwable reason) {
        unread.accept(describe(reason));
    }

    static String describe(Throwable reason) {
        return reason instanceof UnknownReachException ? String.valueOf(reason.getMessage()) : reason.toString();
    }
}
