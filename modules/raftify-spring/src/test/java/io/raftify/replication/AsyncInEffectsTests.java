package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.LeaderEffect;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

@NullMarked
class AsyncInEffectsTests {

    private static final String EFFECT_THREAD = "raftify-effect";

    private final Server server = new Server();
    private final ApplicationContextRunner runner = context(
                    Asynchronous.class,
                    Script.class,
                    Effects.class,
                    Mailer.class,
                    WholeMailer.class,
                    LateMailer.class,
                    Implementation.class)
            .withBean(Server.class, () -> server)
            .withBean(Generated.class, this::generated);

    /** A client without a target, as Feign creates one. */
    private Generated generated() {
        ProxyFactory factory = new ProxyFactory(Generated.class, (MethodInterceptor) call -> {
            if (call.getMethod().getDeclaringClass() == Object.class) {
                return call.getMethod().invoke(server, call.getArguments());
            }
            server.send();
            return null;
        });
        return (Generated) factory.getProxy();
    }

    @Test
    void aMailThatFailsOnceIsRetried() {
        runner.run(context -> {
            PendingTimers timers = context.getBean(PendingTimers.class);
            for (String way : List.of("method", "composed", "class", "interface", "lazy", "listener", "generated")) {
                server.threads.clear();
                server.down.set(true);
                Script.run(context, command -> command.schedule("mail", way, Duration.ZERO));
                eventually(() -> assertThat(timers.find("mail", way))
                        .as(way)
                        .hasValueSatisfying(row -> assertThat(row.lastError()).contains("no connection")));

                server.down.set(false);
                timers.retry("mail", way);

                eventually(() -> assertThat(timers.size()).isZero());
                assertThat(server.threads).as(way).singleElement().asString().startsWith(EFFECT_THREAD);
            }
        });
    }

    @Test
    void aMethodWithAFutureAndAnyOtherCallerKeepTheExecutor() {
        runner.run(context -> {
            Script.run(context, command -> command.schedule("mail", "future", Duration.ZERO));
            context.getBean(Mailer.class).send();

            eventually(() -> assertThat(server.threads).hasSize(2));
            assertThat(server.threads)
                    .noneMatch(name -> name.startsWith(EFFECT_THREAD))
                    .doesNotContain(Thread.currentThread().getName());
        });
    }

    @EnableAsync(proxyTargetClass = true)
    static class Asynchronous {}

    static final class Server {
        final AtomicBoolean down = new AtomicBoolean();
        final List<String> threads = new CopyOnWriteArrayList<>();

        void send() throws IOException {
            if (down.get()) {
                throw new IOException("no connection");
            }
            threads.add(Thread.currentThread().getName());
        }
    }

    @Async
    @Retention(RetentionPolicy.RUNTIME)
    @interface InBackground {}

    record Paid() {}

    static class Mailer {
        private final Server server;

        Mailer(Server server) {
            this.server = server;
        }

        @Async
        public void send() throws IOException {
            server.send();
        }

        @InBackground
        public void sendInBackground() throws IOException {
            server.send();
        }

        @Async
        @EventListener(Paid.class)
        public void paid() throws IOException {
            server.send();
        }

        @Async
        public CompletableFuture<Boolean> sendLater() throws IOException {
            server.send();
            return CompletableFuture.completedFuture(true);
        }
    }

    @Async
    static class WholeMailer {
        public void send(Server server) throws IOException {
            server.send();
        }
    }

    @Lazy
    static class LateMailer {
        @Async
        public void send(Server server) throws IOException {
            server.send();
        }
    }

    interface Declared {
        @Async
        void send(Server server) throws IOException;
    }

    static class Implementation implements Declared {
        @Override
        public void send(Server server) throws IOException {
            server.send();
        }
    }

    interface Generated {
        @Async
        void send() throws IOException;
    }

    static class Effects {
        private final ApplicationContext beans;

        Effects(ApplicationContext beans) {
            this.beans = beans;
        }

        @LeaderEffect("mail")
        void mail(String way) throws IOException {
            Server server = beans.getBean(Server.class);
            switch (way) {
                case "method" -> beans.getBean(Mailer.class).send();
                case "composed" -> beans.getBean(Mailer.class).sendInBackground();
                case "class" -> beans.getBean(WholeMailer.class).send(server);
                case "interface" -> beans.getBean(Declared.class).send(server);
                case "lazy" -> beans.getBean(LateMailer.class).send(server);
                case "listener" -> beans.publishEvent(new Paid());
                case "generated" -> beans.getBean(Generated.class).send();
                default -> beans.getBean(Mailer.class).sendLater().join();
            }
        }
    }
}
