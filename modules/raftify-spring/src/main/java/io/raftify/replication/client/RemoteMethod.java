package io.raftify.replication.client;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.ResultForm;
import io.raftify.replication.model.Signatures;
import io.raftify.replication.scan.ClientCheck;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command or query that a client can call.
 *
 * @param query null for a command
 */
record RemoteMethod(
        ReplicatedMethod signature,
        ResultForm form,
        @Nullable Freshness query) {

    /** Describes the commands and queries of a bean, by the methods of its type. */
    static Map<Method, RemoteMethod> allOf(ClientCheck.Calls bean) {
        Map<Method, RemoteMethod> methods = new HashMap<>();
        bean.commands()
                .forEach((method, command) ->
                        methods.put(method, new RemoteMethod(command, ResultForm.of(method, bean.type()), null)));
        bean.queries()
                .forEach((method, query) -> methods.put(
                        method,
                        new RemoteMethod(
                                Signatures.ofQuery(bean.name(), bean.type(), method),
                                ResultForm.of(method, bean.type()),
                                query)));
        return Map.copyOf(methods);
    }

    boolean isCommand() {
        return query == null;
    }

    Duration timeout(Duration byDefault) {
        Duration timeout = Objects.requireNonNullElse(signature.timeout(), byDefault);
        Duration snapshot = query != null ? query.snapshotTimeout() : null;
        return snapshot != null ? timeout.plus(snapshot) : timeout;
    }

    @Override
    public String toString() {
        return isCommand()
                ? signature.toString()
                : "query " + signature.beanClass().getSimpleName() + "." + Declarations.describe(signature.method());
    }
}
