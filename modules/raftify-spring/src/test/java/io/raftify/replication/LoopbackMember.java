package io.raftify.replication;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftify.client.ClusterConnection;
import io.raftify.client.wire.Answers;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Invocations;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.replication.client.RemoteCluster;
import io.raftify.replication.remote.CallOrigin;
import io.raftify.replication.remote.CallScopes;
import io.raftify.replication.remote.StreamedCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import tools.jackson.databind.json.JsonMapper;

/**
 * The member of a client context. Both sides of a call are the product's. Only the stream, with its limits and security, is replaced,
 * because it belongs to a later module; the tests of the test kit use the real one.
 */
@NullMarked
public final class LoopbackMember extends RaftServiceGrpc.RaftServiceImplBase implements CallOrigin, AutoCloseable {

    private final CallScopes scopes = new CallScopes();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final ExecutorService quick = Executors.newSingleThreadExecutor();
    private final ExecutorService blocking = Executors.newCachedThreadPool();
    private final StreamedCalls calls;
    private final Server server;
    private final ClusterConnection connection;

    /** A client whose member has the same beans. */
    public static ApplicationContextRunner client(Class<?>... beans) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
                .withUserConfiguration(ReplicationConfiguration.class)
                .withUserConfiguration(beans)
                .withBean(
                        ReplicationSettings.class,
                        () -> new ReplicationSettings("", TIMEOUT, TIMEOUT, DeterminismCheck.WARN, null))
                .withBean(LoopbackMember.class, () -> new LoopbackMember(beans))
                .withInitializer(client -> ((GenericApplicationContext) client)
                        .registerBean(
                                RemoteCluster.class,
                                () -> new RemoteCluster(
                                        client.getBean(LoopbackMember.class).connection, List.of(), TIMEOUT)));
    }

    private LoopbackMember(Class<?>... beans) {
        context.setClassLoader(beans[0].getClassLoader());
        context.register(ReplicationConfiguration.class, ReplicationTestSupport.Member.class);
        context.register(beans);
        context.register(AopAutoConfiguration.class);
        context.refresh();
        calls = StreamedCallsFactory.create(
                context, new JsonCalls(context.getBean(ReplicatedBeans.class), context, new JsonMapper()));
        try {
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(this)
                    .build()
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        connection = new ClusterConnection(
                List.of("localhost:" + server.getPort()), InsecureChannelCredentials.create(), channel -> {});
    }

    ApplicationContext context() {
        return context;
    }

    @Override
    public StreamObserver<Invocations> invoke(StreamObserver<Answers> client) {
        Object sending = new Object();
        client.onNext(Answers.newBuilder().setLeader(true).build());
        return new StreamObserver<>() {
            @Override
            public void onNext(Invocations frame) {
                for (Invocation call : frame.getCallsList()) {
                    calls.start(call, LoopbackMember.this, answer -> {
                        synchronized (sending) {
                            client.onNext(Answers.newBuilder()
                                    .setLeader(true)
                                    .addAnswers(answer)
                                    .build());
                        }
                    });
                }
            }

            @Override
            public void onError(Throwable cancelled) {}

            @Override
            public void onCompleted() {}
        };
    }

    @Override
    public Executor quick() {
        return quick;
    }

    @Override
    public Executor blocking() {
        return blocking;
    }

    @Override
    public CallScopes scopes() {
        return scopes;
    }

    @Override
    public void runAs(Invocation call, Runnable step) {
        step.run();
    }

    @Override
    public @Nullable String refusal() {
        return null;
    }

    @Override
    public @Nullable Status denial(Exception failure) {
        return null;
    }

    @Override
    public void close() {
        connection.close();
        server.shutdownNow();
        context.close();
        quick.shutdownNow();
        blocking.shutdownNow();
    }
}
