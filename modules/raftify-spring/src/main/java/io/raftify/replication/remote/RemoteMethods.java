package io.raftify.replication.remote;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.Signatures;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/** Finds commands and queries by the names that remote clients use. Thread-safe. */
public final class RemoteMethods {

    private final BeanCatalog catalog;
    private final BeanFactory beanFactory;
    private final Predicate<Class<?>> open;
    private final Map<String, RemoteMethod> commands = new ConcurrentHashMap<>();
    private final Map<String, RemoteMethod> queries = new ConcurrentHashMap<>();

    /** @param open whether clients may call the beans of a class */
    public RemoteMethods(BeanCatalog catalog, BeanFactory beanFactory, Predicate<Class<?>> open) {
        this.catalog = catalog;
        this.beanFactory = beanFactory;
        this.open = open;
    }

    /**
     * Returns null if there is no such method.
     *
     * @throws UnsupportedArgumentException if it exists, but cannot be called remotely
     */
    public @Nullable RemoteMethod find(boolean query, String name) {
        return query ? queries.computeIfAbsent(name, this::query) : commands.computeIfAbsent(name, this::command);
    }

    /** The names of the queries that run for clients now. */
    Stream<String> running() {
        return queries.entrySet().stream()
                .filter(query -> query.getValue().isRunning())
                .map(Map.Entry::getKey);
    }

    /** The message for a name that {@link #find} does not know. */
    public static String unknown(boolean query, String name) {
        return query
                ? "There is no query '" + name + "'. Its name is that of the bean and of the method."
                : "There is no command '" + name + "'. Its name is what its @ReplicatedCommand says.";
    }

    /** Rejects a call that would be rejected again. */
    public static UnsupportedArgumentException rejected(String why) {
        return new UnsupportedArgumentException(new IllegalArgumentException(why));
    }

    private @Nullable RemoteMethod command(String name) {
        BeanCatalog.Target target = catalog.command(name);
        if (target == null || !open.test(target.method().beanClass())) {
            return null;
        }
        ReplicatedMethod command = target.method();
        if (AnnotatedElementUtils.hasAnnotation(command.method(), Async.class)
                || AnnotatedElementUtils.hasAnnotation(command.beanClass(), Async.class)) {
            throw rejected("The " + command
                    + " is @Async, so a client could get its answer before it is applied. Remove @Async:"
                    + " a command that returns a CompletableFuture does not wait for its result anyway.");
        }
        return new RemoteMethod(command, null, beanFactory.getBean(command.beanName()));
    }

    private @Nullable RemoteMethod query(String name) {
        List<RemoteMethod> named = new ArrayList<>();
        for (ReplicatedBean bean : catalog.beans()) {
            bean.queries().forEach((query, freshness) -> {
                // Clients of a renamed bean keep working.
                if ((isNamed(query, bean.name(), name)
                                || isNamed(query, bean.state().storedName(), name))
                        && open.test(bean.type())) {
                    named.add(new RemoteMethod(
                            Signatures.ofQuery(bean.name(), bean.type(), query),
                            freshness,
                            beanFactory.getBean(bean.name())));
                }
            });
        }
        if (named.size() > 1) {
            throw rejected("There are several queries '" + name + "'. Give each a name of its own.");
        }
        return named.isEmpty() ? null : named.get(0);
    }

    /** Kotlin appends a suffix to the name of a function that is {@code internal} or uses a value class. */
    private static boolean isNamed(Method query, String bean, String name) {
        return name.equals(bean + "." + query.getName())
                || (KotlinDetector.isKotlinType(query.getDeclaringClass())
                        && name.equals(bean + "." + query.getName().split("[$-]", 2)[0]));
    }
}
