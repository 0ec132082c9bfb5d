package io.raftify.replication.call;

import io.raftify.node.NodeStoppedException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.isolation.Copier;
import io.raftify.replication.isolation.MethodIsolation;
import io.raftify.replication.isolation.StateExits;
import io.raftify.replication.lost.CopySource;
import io.raftify.replication.lost.CopyWatch;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.Immutability;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.ResultForm;
import io.raftify.replication.scan.HeapReads;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.support.Proxies;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/** Resolves an intercepted method to a command, a query or an accessor, once per method. Thread-safe. */
public final class BeanCalls {

    /**
     * A command, a query with its isolation, or another method that reads the state with the copier of its result.
     *
     * @param heapReads the heap state that the method can read; analyzed on first use
     * @param source null unless the copies that the method returns are watched
     */
    record Call(
            @Nullable ReplicatedMethod command,
            @Nullable Freshness query,
            ResultForm form,
            @Nullable MethodIsolation isolation,
            @Nullable Copier accessor,
            Supplier<Set<String>> heapReads,
            @Nullable CopySource source) {}

    private final BeanCatalog catalog;
    private final StateExits exits;
    private final CopyWatch copyWatch;

    /** By bean name. A method may be called as the class's own or as an interface's. */
    private final Map<String, Map<Method, Call>> resolved = new ConcurrentHashMap<>();

    public BeanCalls(BeanCatalog catalog, StateExits exits, CopyWatch copyWatch) {
        this.catalog = catalog;
        this.exits = exits;
        this.copyWatch = copyWatch;
    }

    boolean isReady() {
        return catalog.isReady();
    }

    Call call(@Nullable Object target, Method called) {
        if (!isReady()) {
            throw new NodeStoppedException("The application is still starting, so"
                    + " " + Declarations.describe(called) + " cannot be called. Call it when the"
                    + " application is ready, for example from an ApplicationRunner.");
        }
        ReplicatedBean bean = target != null ? catalog.beanOf(Proxies.target(target)) : null;
        if (bean == null) {
            throw new IllegalStateException(describeUnknown(target));
        }
        return resolved.computeIfAbsent(bean.name(), name -> new ConcurrentHashMap<>())
                .computeIfAbsent(called, each -> resolve(bean, each));
    }

    private String describeUnknown(@Nullable Object target) {
        String event = "An object of " + (target != null ? target.getClass() : null)
                + " has replicated methods, but was not among the beans when the application started";
        String declare = "declare it as a singleton bean with its class as the declared type.";
        if (target == null
                || catalog.beans().stream().noneMatch(bean -> bean.type().isInstance(Proxies.target(target)))) {
            return event + "; " + declare;
        }
        return event
                + ". If its bean has @ConfigurationProperties, a refresh by Spring Cloud has replaced the original object."
                + " Move the properties to a bean of their own, or add the bean's class to spring.cloud.refresh.never-refreshable."
                + " Then restart this member. If your own code has created the object, " + declare;
    }

    private Call resolve(ReplicatedBean bean, Method called) {
        Method own = Declarations.own(called, bean.type());
        ReplicatedMethod command = bean.commands().get(own);
        Freshness query = bean.queries().get(own);
        ResultForm form = ResultForm.of(own, bean.type());
        MethodIsolation isolation = query != null ? exits.ofQuery(bean, own) : null;
        boolean watched =
                copyWatch.isEnabled() && (hasMutableResult(form) || (isolation != null && isolation.hasOutputs()));
        return new Call(
                command,
                query,
                form,
                isolation,
                command == null && query == null ? exits.ofAccessor(bean, own) : null,
                SingletonSupplier.of(() -> HeapReads.of(own, catalog.beans())),
                watched ? copyWatch.register(bean, own, form.isPromise()) : null);
    }

    private static boolean hasMutableResult(ResultForm form) {
        ResolvableType type = ResolvableType.forType(form.valueType());
        return !type.toClass().isPrimitive() && !Immutability.isGuaranteedBy(ValueType.of(type));
    }
}
