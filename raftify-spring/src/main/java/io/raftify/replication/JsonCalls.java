package io.raftify.replication;

import io.raftify.replication.call.CallProgress;
import io.raftify.replication.call.CallRules;
import io.raftify.replication.json.JsonArguments;
import io.raftify.replication.json.JsonResults;
import io.raftify.replication.json.RemoteJson;
import io.raftify.replication.kotlin.SuspendFunctions;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ReactiveResult;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.ResultForm;
import io.raftify.replication.support.CallScope;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls commands and queries by name and with JSON, as other programs do. The calls go through the beans' proxies, so that validation and
 * security hold for them as for any other. Thread-safe.
 */
public final class JsonCalls {

    private final BeanCatalog catalog;
    private final BeanFactory beanFactory;
    private final JsonResults results;
    private final JsonArguments reader;

    /** @param json reads and writes, but never by types that the JSON names */
    public JsonCalls(ReplicatedBeans beans, BeanFactory beanFactory, JsonMapper json) {
        this.catalog = beans.parts().catalog;
        this.beanFactory = beanFactory;
        JsonMapper remote = RemoteJson.mapper(json);
        this.results = new JsonResults(remote);
        this.reader = new JsonArguments(remote);
    }

    /**
     * Calls a command.
     *
     * @param arguments as an array, without the context; empty if there are none
     * @param key the same for calls that are to be applied once; empty if each is a new one. An argument that is an
     *     {@link io.raftify.annotation.IdempotencyKey} goes first
     * @return the result as JSON
     * @throws UnsupportedArgumentException if there is no such command, or the arguments are not its
     * @throws Exception as if the method was called
     */
    public String command(String name, String arguments, String key) throws Exception {
        BeanCatalog.Target target = catalog.command(name);
        if (target == null || !CallRules.isRemote(target.method().beanClass())) {
            throw refused("There is no command '" + name + "'. Its name is what its @ReplicatedCommand says.");
        }
        ReplicatedMethod command = target.method();
        if (AnnotatedElementUtils.hasAnnotation(command.method(), Async.class)
                || AnnotatedElementUtils.hasAnnotation(command.beanClass(), Async.class)) {
            throw refused(
                    "The " + command + " is @Async, and its key would not follow it to another thread. Remove @Async:"
                            + " a command that returns a CompletableFuture does not wait for its result anyway.");
        }
        return CallScope.withKey(
                key.isEmpty() ? null : key,
                () -> call(command.beanName(), command.beanClass(), command.method(), arguments));
    }

    /**
     * Calls a query.
     *
     * @param name the bean's and the method's, as in {@code inventory.available}
     * @param arguments as an array; empty if there are none
     * @return the result as JSON
     * @throws UnsupportedArgumentException if there is no such query, or the arguments are not its
     * @throws Exception as if the method was called
     */
    public String query(String name, String arguments) throws Exception {
        List<Method> named = new ArrayList<>();
        ReplicatedBean of = null;
        for (ReplicatedBean bean : catalog.beans()) {
            for (Method query : bean.queries().keySet()) {
                // Clients of a renamed bean keep working.
                if (CallRules.isRemote(bean.type())
                        && (isNamed(query, bean.name(), name)
                                || isNamed(query, bean.state().storedName(), name))) {
                    named.add(query);
                    of = bean;
                }
            }
        }
        if (of == null) {
            throw refused("There is no query '" + name + "'. Its name is that of the bean and of the method.");
        }
        if (named.size() > 1) {
            throw refused("There are several queries '" + name + "'. Give each a name of its own.");
        }
        return call(of.name(), of.type(), named.get(0), arguments);
    }

    /** Kotlin appends a suffix to the name of a function that is {@code internal} or uses a value class. */
    private static boolean isNamed(Method query, String bean, String name) {
        return name.equals(bean + "." + query.getName())
                || (KotlinDetector.isKotlinType(query.getDeclaringClass())
                        && name.equals(bean + "." + query.getName().split("[$-]", 2)[0]));
    }

    private String call(String beanName, Class<?> beanClass, Method method, String arguments) throws Exception {
        Object bean = beanFactory.getBean(beanName);
        @Nullable Object[] read = reader.read(method, beanClass, arguments.isEmpty() ? "[]" : arguments);
        Method callable = AopUtils.selectInvocableMethod(method, bean.getClass());
        ReflectionUtils.makeAccessible(callable);
        try {
            boolean suspending = SuspendFunctions.isSuspending(method);
            Object value =
                    suspending ? SuspendFunctions.callBlocking(callable, bean, read) : callable.invoke(bean, read);
            CallProgress.markStarted(); // Asynchronous advice may proceed on another thread.
            ReactiveResult reactive = ResultForm.of(method, beanClass).reactive();
            if (reactive != null && value != null && !suspending) {
                value = reactive.toFuture(value);
            }
            Object result = value instanceof CompletionStage<?> promise
                    ? promise.toCompletableFuture().get()
                    : value;
            CallProgress.markSucceeded();
            return results.write(method, beanClass, result);
        } catch (InvocationTargetException | ExecutionException thrown) {
            ReflectionUtils.rethrowException(thrown.getCause());
            throw thrown;
        }
    }

    private static UnsupportedArgumentException refused(String why) {
        return new UnsupportedArgumentException(new IllegalArgumentException(why));
    }
}
