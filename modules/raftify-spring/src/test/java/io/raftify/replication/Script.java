package io.raftify.replication;

import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.support.Proxies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** A replicated bean whose commands run the code that a test supplies. */
@NullMarked
public class Script {

    @ReplicatedState
    private final List<String> fired = new ArrayList<>();

    private volatile Consumer<CommandContext> body = context -> {};

    /** Runs the body as a command. */
    public static void run(ApplicationContext context, Consumer<CommandContext> body) {
        with(context, body).plain(null);
    }

    public static Script with(ApplicationContext context, Consumer<CommandContext> body) {
        Script proxy = context.getBean(Script.class);
        ((Script) Proxies.target(proxy)).body = body;
        return proxy;
    }

    @ReplicatedCommand(value = "script.plain", atomic = false)
    public void plain(@Nullable CommandContext context) {
        body.accept(Objects.requireNonNull(context));
    }

    @ReplicatedCommand(value = "script.atomic", atomic = true)
    public void atomic(@Nullable CommandContext context) {
        body.accept(Objects.requireNonNull(context));
    }

    @ReplicatedCommand("script.add")
    public void add(String key, @Nullable CommandContext context) {
        fired.add(key);
        Objects.requireNonNull(context).publish(key);
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public List<String> fired() {
        return List.copyOf(fired);
    }

    public static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(5))
                .untilAsserted(assertion);
    }
}
