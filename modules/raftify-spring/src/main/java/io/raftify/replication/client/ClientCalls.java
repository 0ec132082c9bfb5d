package io.raftify.replication.client;

import io.raftify.node.NodeStoppedException;
import io.raftify.replication.CommandListener;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.observe.CallObserver;
import io.raftify.replication.scan.ClientCheck;
import io.raftify.replication.scan.ImportedBean;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.support.Proxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Connects the beans of a client to the cluster: the application's own replicated beans, and imported interfaces. Thread-safe. */
public final class ClientCalls {

    private final BeanFactory beanFactory;
    private final ClientCheck check;
    private final Supplier<RemoteCaller> caller;

    /** By the object behind a bean's proxy; null until the application has started. */
    private volatile @Nullable IdentityHashMap<Object, Methods> beans;

    /** @param rules throws if the command must not be called on this thread */
    public ClientCalls(
            BeanFactory beanFactory,
            ClientCheck check,
            Codecs codecs,
            CborFormat format,
            Consumer<ReplicatedMethod> rules) {
        this.beanFactory = beanFactory;
        this.check = check;
        this.caller = SingletonSupplier.of(() -> new RemoteCaller(
                beanFactory.getBeanProvider(RemoteCluster.class).getIfAvailable(() -> {
                    throw new NodeStoppedException(
                            "An imported bean was called, but this application is not a client. Set raftify.client.members.");
                }),
                codecs,
                format,
                rules,
                beanFactory.getBeanProvider(CallObserver.class).orderedStream().toList(),
                beanFactory
                        .getBeanProvider(CommandListener.class)
                        .orderedStream()
                        .toList()));
    }

    /** Checks that a client can use the application's beans, and accepts their calls from then on. */
    public void start(Collection<ReplicatedBean> found) {
        IdentityHashMap<Object, Methods> byTarget = new IdentityHashMap<>();
        found.forEach(bean -> byTarget.put(bean.target(), new Methods(check.ofBean(bean))));
        beans = byTarget;
    }

    /** Takes the place of the interceptor of a member, once the application has started. */
    public MethodInterceptor interceptor(MethodInterceptor whileStarting) {
        return invocation -> {
            IdentityHashMap<Object, Methods> known = beans;
            Methods methods =
                    known == null ? null : known.get(Proxies.target(Objects.requireNonNull(invocation.getThis())));
            if (methods == null) {
                return whileStarting.invoke(invocation);
            }
            RemoteMethod method = methods.find(invocation.getMethod());
            if (method == null) {
                throw new IllegalStateException(Declarations.describe(invocation.getMethod())
                        + " reads replicated state, which a client does not have. Make it a @ReplicatedQuery.");
            }
            return caller.get().invoke(method, invocation.getArguments());
        };
    }

    /** Returns an implementation of the interface that calls the bean of that name on the members. */
    public Object importBean(CheckedBean bean) {
        Methods methods = new Methods(check.ofInterface(bean, beanFactory));
        ProxyFactory factory = new ProxyFactory(bean.type(), ImportedBean.class);
        factory.setOpaque(true);
        factory.addAdvice((MethodInterceptor) invocation -> {
            if (AopUtils.isToStringMethod(invocation.getMethod())) {
                return "imported bean '" + bean.name() + "'";
            }
            RemoteMethod method = methods.find(invocation.getMethod());
            return method != null ? caller.get().invoke(method, invocation.getArguments()) : invokeDefault(invocation);
        });
        return factory.getProxy(bean.type().getClassLoader());
    }

    private static @Nullable Object invokeDefault(MethodInvocation invocation) throws Throwable {
        Class<?> owner = invocation.getMethod().getDeclaringClass();
        return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                .unreflectSpecial(invocation.getMethod(), owner)
                .asFixedArity()
                .bindTo(((ProxyMethodInvocation) invocation).getProxy())
                .invokeWithArguments(invocation.getArguments());
    }

    /** Sends a command of this client with an unknown outcome again. */
    public @Nullable Object resolve(String commandId) throws Exception {
        return caller.get().resolve(commandId);
    }

    /** The commands and queries of one bean. A method may be called as that of the class or of an interface. */
    private static final class Methods {

        private final Class<?> type;
        private final Map<Method, RemoteMethod> own;
        private final Map<Method, RemoteMethod> called = new ConcurrentHashMap<>();

        Methods(ClientCheck.Calls bean) {
            this.type = bean.type();
            this.own = RemoteMethod.allOf(bean);
        }

        @Nullable RemoteMethod find(Method method) {
            return called.computeIfAbsent(method, each -> own.get(Declarations.own(each, type)));
        }
    }
}
