package com.example.behavior;

import static com.example.behavior.Observations.happensWithin;
import static com.example.behavior.Observations.inBackground;
import static com.example.behavior.Observations.outcomeOf;
import static com.example.behavior.Observations.waitFor;
import static java.util.Objects.requireNonNull;

import io.grpc.InsecureChannelCredentials;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.RaftClient;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Component;

/** Applications in client mode, and {@link RaftClient}. */
final class ClientPrograms {

    private static final String SERVICE = "raftify.service.enabled=true";
    private static final String HEALTH_AND_SHUTDOWN = "A client's health is `UP` only if";
    private static final List<Class<?>> COUNTER = List.of(Counter.class);
    private static final List<Class<?>> WORKSHOP = List.of(Workshop.class, Gate.class);

    private ClientPrograms() {}

    @Component("workshop")
    static class Workshop {

        @ReplicatedState
        private int done;

        private final Gate gate;

        Workshop(Gate gate) {
            this.gate = gate;
        }

        @ReplicatedCommand("workshop.work")
        public CompletableFuture<Integer> work() {
            gate.pass();
            return CompletableFuture.completedFuture(++done);
        }

        @ReplicatedCommand("workshop.store")
        public int store(byte[] drawing) {
            done++;
            return drawing.length;
        }

        @ReplicatedQuery
        public int report() {
            gate.pass();
            return done;
        }
    }

    @Program(notices = HEALTH_AND_SHUTDOWN, onPreview4 = "UP", onPreview5 = "DOWN")
    static String healthWithoutAQuorum(Applications applications) {
        List<ConfigurableApplicationContext> members = applications.cluster(2, COUNTER, SERVICE);
        ApplicationContext client = applications.client(applications.service(1), COUNTER);
        HealthIndicator health = client.getBean("raftClientHealthIndicator", HealthIndicator.class);
        client.getBean(Counter.class).add(1);
        waitFor(() -> statusOf(health).equals("UP"));

        members.get(1).close();
        waitFor(() -> members.get(0).getBean(RaftNode.class).status().leaderId() == null);

        return happensWithin(Duration.ofSeconds(10), () -> statusOf(health).equals("DOWN")) ? "DOWN" : statusOf(health);
    }

    private static String statusOf(HealthIndicator health) {
        return requireNonNull(health.health()).getStatus().getCode();
    }

    @Program(notices = HEALTH_AND_SHUTDOWN, onPreview4 = "ends the call", onPreview5 = "waits for the call")
    static String shutdownDuringACall(Applications applications) {
        Gate gate = applications.member(WORKSHOP, SERVICE).getBean(Gate.class);
        ConfigurableApplicationContext client = applications.client(applications.service(1), WORKSHOP);
        return closeDuring(client.getBean(Workshop.class).work(), gate, client::close, Duration.ofSeconds(10));
    }

    @Program(notices = HEALTH_AND_SHUTDOWN, onPreview4 = "ends the call", onPreview5 = "waits for the call")
    static String closeOfARaftClientDuringACall(Applications applications) {
        Gate gate = applications.member(WORKSHOP, SERVICE).getBean(Gate.class);
        RaftClient client = new RaftClient(
                List.of(applications.service(1)), InsecureChannelCredentials.create(), Duration.ofMinutes(1));
        return closeDuring(client.callAsync("workshop.work", "[]"), gate, client::close, Duration.ofSeconds(3));
    }

    private static String closeDuring(CompletableFuture<?> call, Gate gate, Runnable close, Duration patience) {
        waitFor(() -> gate.arrivals() == 1);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(close);
        happensWithin(patience, call::isDone);
        gate.open();
        closed.join();
        waitFor(call::isDone);
        return call.isCompletedExceptionally() ? "ends the call" : "waits for the call";
    }

    @Program(notices = "and learn the members", onPreview4 = "the call fails", onPreview5 = "the call succeeds")
    static String operatorClosesTheProxy(Applications applications) throws IOException {
        applications.member(COUNTER, SERVICE);
        Counter counter;
        try (Proxy proxy = new Proxy(applications.service(1))) {
            counter = applications
                    .client(proxy.address(), COUNTER, "raftify.client.timeout=10s")
                    .getBean(Counter.class);
            counter.add(1);
        }
        try {
            counter.add(1);
            return "the call succeeds";
        } catch (RaftException unreachable) {
            return "the call fails";
        }
    }

    @Program(
            notices = "could be applied by another cluster",
            onPreview4 = "writes to green",
            onPreview5 = "writes to blue",
            wrongOnPreview5 = "It went around the proxy, and wrote to the cluster that the operator had left.",
            corrected = "the call fails")
    static String operatorSwitchesTheProxy(Applications applications) throws IOException {
        applications.member(COUNTER, SERVICE).getBean(Counter.class).add(100);
        try (Applications other = new Applications(applications.directory().resolve("green"));
                Proxy proxy = new Proxy(applications.service(1))) {
            other.member(COUNTER, SERVICE).getBean(Counter.class).add(200);
            Counter counter = applications
                    .client(proxy.address(), COUNTER, "raftify.client.timeout=10s")
                    .getBean(Counter.class);
            counter.add(1);
            proxy.switchTo(other.service(1));
            // The first call may still use the connection that has just been closed.
            var unused = outcomeOf(() -> counter.add(0));
            try {
                return counter.add(1) > 200 ? "writes to green" : "writes to blue";
            } catch (RaftException refused) {
                return "the call fails";
            }
        }
    }

    @Program(
            notices = "use a session and store no key",
            onPreview4 = "a key for each command",
            onPreview5 = "fewer keys")
    static String keysOfAClient(Applications applications) {
        ApplicationContext member = applications.member(COUNTER, SERVICE);
        member.getBean(Counter.class).add(1);
        Counter counter = applications.client(applications.service(1), COUNTER).getBean(Counter.class);
        for (int i = 0; i < 20; i++) {
            counter.add(1);
        }
        return member.getBean(RaftNode.class).keyRetention().keys() >= 20 ? "a key for each command" : "fewer keys";
    }

    @Program(notices = "A client warns if it has the node id", onPreview4 = "1", onPreview5 = "1")
    static String clientWithTheSettingsOfAMember(Applications applications) {
        applications.member(COUNTER, SERVICE);
        ApplicationContext client = applications.client(
                applications.service(1),
                COUNTER,
                "raftify.node-id=n1",
                "raftify.data-dir=" + applications.directory().resolve("n1"));
        return outcomeOf(() -> client.getBean(Counter.class).add(1));
    }

    @Program(
            notices = "oversized argument throws",
            onPreview4 = "ProposalRejectedException",
            onPreview5 = "ProposalTooLargeException",
            notRestored = "The new exception is a subclass of the former, so the same code catches it.")
    static String oversizedArgument(Applications applications) {
        applications.member(WORKSHOP, SERVICE);
        Workshop workshop = applications
                .client(applications.service(1), WORKSHOP, "raftify.client.timeout=10s")
                .getBean(Workshop.class);
        return outcomeOf(() -> workshop.store(new byte[5 << 20]));
    }

    @Program(
            notices = "A client that was newer than the members",
            onPreview4 = "UnsupportedCommandException",
            onPreview5 = "UnsupportedCommandException")
    static String commandThatTheMembersLack(Applications applications) {
        applications.member(COUNTER, SERVICE);
        Workshop workshop = applications
                .client(applications.service(1), WORKSHOP, "raftify.client.timeout=10s")
                .getBean(Workshop.class);
        return outcomeOf(() -> workshop.store(new byte[1]));
    }

    @Program(
            notices = "Clients repeated slow queries",
            onPreview4 = "runs on both members",
            onPreview5 = "runs on one member",
            notRestored = "The repetitions multiplied the load of a cluster that was already slow.")
    static String slowQuery(Applications applications) {
        List<Gate> gates = applications.cluster(2, WORKSHOP, SERVICE).stream()
                .map(member -> member.getBean(Gate.class))
                .toList();
        Workshop workshop = applications
                .client(applications.service(1) + "," + applications.service(2), WORKSHOP, "raftify.client.timeout=12s")
                .getBean(Workshop.class);
        workshop.store(new byte[1]);

        CompletableFuture<String> query = inBackground(() -> outcomeOf(workshop::report));
        waitFor(() -> query.isDone() || gates.stream().allMatch(gate -> gate.arrivals() > 0));
        long members = gates.stream().filter(gate -> gate.arrivals() > 0).count();
        gates.forEach(Gate::open);
        query.join();
        return members == 1 ? "runs on one member" : members == 2 ? "runs on both members" : "does not run";
    }
}
