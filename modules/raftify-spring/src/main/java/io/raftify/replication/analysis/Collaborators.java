package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.UnknownReachException;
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
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.core.ResolvableType;

/**
 * Resolves the calls of commands and queries to the beans that were injected, or that they look up.
 *
 * @param containers matches the class names of the containers whose elements are followed
 */
@NullMarked
record Collaborators(
        ClassFiles files,
        Application application,
        ApplicationCode code,
        StateFields state,
        Consumer<String> unread,
        Pattern containers)
        implements HeldObjects.Guide {

    private static final int MAX_ELEMENTS = 1_000;

    /** A collection of any other library might load its content. */
    private static final Pattern PLAIN_CONTAINERS =
            Pattern.compile("(\\[|java\\.util\\.|com\\.google\\.common\\.collect\\.).*");

    Collaborators(
            ClassFiles files,
            Application application,
            ApplicationCode code,
            StateFields state,
            Consumer<String> unread) {
        this(files, application, code, state, unread, PLAIN_CONTAINERS);
    }

    /** Reads all code and objects that the entries lead to. */
    HeldObjects follow(Collection<Signature> entries) {
        return follow(entries, graph -> {});
    }

    /** The same, with a graph that is restricted or limited first. */
    HeldObjects follow(Collection<Signature> entries, Consumer<CallGraph> bounds) {
        HeldObjects objects = new HeldObjects(files, code::contains, this);
        CallGraph graph = objects.graph();
        bounds.accept(graph);
        for (Application.Bean bean : application.replicatedBeans()) {
            // A call through an interface reaches the bean only where it was injected.
            graph.receive(bean.type(), named -> !named.isInterface() && code.contains(named));
            objects.addOwner(bean.target());
        }
        state.valueClasses().filter(Collaborators::hasKnownObjects).forEach(graph::hold);
        entries.forEach(graph::call);
        complete(objects);
        return objects;
    }

    Reach reachOf(Collection<Signature> entries) {
        HeldObjects objects = follow(entries);
        Reach reach = new Reach(this, objects, entries);
        if (!new Validators(reach).addCalls()) {
            return reach;
        }
        complete(objects);
        return new Reach(this, objects, entries);
    }

    private void complete(HeldObjects objects) {
        CallGraph graph = objects.graph();
        Set<Object> lookedUp = new HashSet<>();
        int before;
        do {
            objects.complete();
            before = lookedUp.size();
            for (Field field : objects.usedFields()) {
                objects.valuesOf(field).stream()
                        .flatMap(value -> deferredType(field, value).stream())
                        .filter(wanted -> lookedUp.add(field) && code.contains(wanted))
                        .forEach(wanted -> addBeans(new CallGraph.Access(field, false), wanted, objects));
            }
            graph.callsWithoutReceiver().stream().filter(lookedUp::add).forEach(call -> lookUp(call, objects));
        } while (lookedUp.size() > before);
    }

    /** The type of the bean that is looked up at each use, if the field holds a provider or a lazy or scoped proxy. */
    static Optional<Class<?>> deferredType(Field field, Object injected) {
        if (injected instanceof ObjectFactory<?>) {
            return Optional.of(ResolvableType.forField(field).getGeneric(0).toClass());
        }
        boolean lazy = injected instanceof Advised && AopProxyUtils.getSingletonTarget(injected) == null;
        return lazy ? Optional.of(ResolvableType.forField(field).toClass()) : Optional.empty();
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
        return state.contains(field)
                || ApplicationCode.classesIn(field)
                        .anyMatch(raw -> !raw.isArray()
                                && !hasKnownObjects(raw)
                                && !Iterable.class.isAssignableFrom(raw)
                                && !Map.class.isAssignableFrom(raw));
    }

    @Override
    public Collection<?> contentOf(Object container) {
        boolean plain = containers.matcher(container.getClass().getName()).matches();
        try {
            return plain ? BuildCode.elementsOf(container).limit(MAX_ELEMENTS).toList() : List.of();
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
