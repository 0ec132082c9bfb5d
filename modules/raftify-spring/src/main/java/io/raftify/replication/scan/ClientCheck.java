package io.raftify.replication.scan;

import io.raftify.node.RaftNode;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.analysis.Inspection;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.RollbackPolicy;
import io.raftify.replication.model.Signatures;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.timers.TimerTable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringValueResolver;

/** Checks what a client needs beyond a member: it has no state, and its queries cross the network. */
public final class ClientCheck {

    /** The commands and queries of a bean that passed. */
    public record Calls(
            String name, Class<?> type, Map<Method, ReplicatedMethod> commands, Map<Method, Freshness> queries) {}

    private final Codecs codecs;
    private final StringValueResolver placeholders;
    private final RollbackPolicy rollback;
    private final ClassFiles files;

    public ClientCheck(Codecs codecs, StringValueResolver placeholders, RollbackPolicy rollback, ClassFiles files) {
        this.files = files;
        this.codecs = codecs;
        this.placeholders = placeholders;
        this.rollback = rollback;
    }

    /** Throws {@link ReplicatedBeanException} if the bean would not work on a client. */
    public Calls ofBean(ReplicatedBean bean) {
        CheckedBean checked = new CheckedBean(bean.name(), bean.type());
        if (!ReplicatedBean.isLibrary(bean.type()) && bean.type() != TimerTable.class) {
            Inspection.Refusal read =
                    Inspection.of(files, bean.type(), StreamedState.class).readOnClients();
            if (read != null) {
                throw checked.refused(read.method(), read.problem(), read.remedy());
            }
            checkQueries(checked, bean.queries().keySet());
        }
        return new Calls(bean.name(), bean.type(), bean.commands(), bean.queries());
    }

    /** Throws {@link ReplicatedBeanException} if the type cannot be imported. */
    public Calls ofInterface(CheckedBean bean, BeanFactory beanFactory) {
        if (!bean.type().isInterface()) {
            throw bean.refused(
                    null,
                    "@ImportReplicatedBean names a class.",
                    "Name an interface that has the annotated methods. To use the class, declare it as an ordinary bean.");
        }
        if (beanFactory.getBeanProvider(RaftNode.class).getIfAvailable() != null) {
            throw bean.refused(
                    null,
                    "The bean is imported, but this application is a member, and only a client can call another cluster.",
                    "Set raftify.client.members, or remove @ImportReplicatedBean.");
        }
        BeanScan scan = BeanScan.of(bean);
        for (Method method : bean.type().getMethods()) {
            if (Modifier.isAbstract(method.getModifiers())
                    && !ReflectionUtils.isObjectMethod(method)
                    && !scan.methods().contains(Declarations.own(method, bean.type()))) {
                throw bean.refused(
                        method,
                        "The method is neither a command nor a query, so a client cannot call it.",
                        "Annotate it in the interface as the members do, or move it to another interface.");
            }
        }
        scan.methods().forEach(bean::requireCoroutineSupport);
        SignatureCheck signatures = new SignatureCheck(bean, codecs, placeholders, rollback);
        Map<Method, ReplicatedMethod> commands = new HashMap<>();
        scan.commands().forEach((method, command) -> commands.put(method, signatures.command(command, method)));
        Map<Method, Freshness> queries = new HashMap<>();
        scan.queries().forEach((method, query) -> {
            signatures.query(method);
            queries.put(method, Freshness.of(bean, method, query, placeholders));
        });
        checkQueries(bean, queries.keySet());
        return new Calls(bean.name(), bean.type(), commands, queries);
    }

    private void checkQueries(CheckedBean bean, Set<Method> queries) {
        Set<String> names = new HashSet<>();
        for (Method method : queries) {
            if (!names.add(method.getName())) {
                throw bean.refused(
                        method,
                        "The query is overloaded, but a client calls a query by its name.",
                        "Give each query a name of its own.");
            }
            ReplicatedMethod query = Signatures.ofQuery(bean.name(), bean.type(), method);
            query.argumentTypes().forEach(type -> requireSerializable(bean, method, "An argument", type));
            requireSerializable(bean, method, "The result", query.resultType());
        }
    }

    private void requireSerializable(CheckedBean bean, Method query, String what, Type type) {
        codecs.primary().problemWith(type).ifPresent(problem -> {
            throw bean.refused(
                    query,
                    what + " of the query cannot be serialized, which a client needs: " + problem + ".",
                    "Use a type that a command could take or return, such as a record or a list.");
        });
    }
}
