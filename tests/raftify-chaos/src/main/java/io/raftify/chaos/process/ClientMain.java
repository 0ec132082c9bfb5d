package io.raftify.chaos.process;

import io.raftify.chaos.history.Action;
import io.raftify.chaos.round.WatchedCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;

/** The members' bean in client mode, in a process of its own. Its arguments are Spring Boot's, and it takes only calls. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(SharedObjects.class)
public final class ClientMain {

    ClientMain() {}

    public static void main(String[] args) {
        ApplicationContext context = new SpringApplicationBuilder(ClientMain.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .run(args);
        String name = context.getEnvironment().getRequiredProperty("spring.application.name");
        KeyedChanges calls = new KeyedChanges(context.getBean(SharedObjects.class));
        RigSocket socket = new RigSocket(Path.of(context.getEnvironment().getRequiredProperty(MemberMain.SOCKET)));
        socket.listen((request, channel) -> {
            Action action = Objects.requireNonNull(request.action());
            Duration deadline = Duration.ofMillis(request.deadlineMillis());
            socket.answer(
                    request.number(),
                    WatchedCall.begin(name, action, deadline, () -> calls.call(request.id(), action)),
                    channel);
        });
    }
}
