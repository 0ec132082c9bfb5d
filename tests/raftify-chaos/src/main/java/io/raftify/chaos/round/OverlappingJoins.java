package io.raftify.chaos.round;

import io.raftify.node.ClusterChange;
import io.raftify.node.PeerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Adds several new members at once, and removes them when all have caught up. They must do so even while a member is stopped. */
public final class OverlappingJoins {

    /** Members beyond {@link Subject#members}, which clients do not call. {@link Subject#look} shows them. */
    public interface Guests {

        /** Reserves new names and addresses. Guests list all members and each other. */
        Map<String, PeerAddress> listGuests(int count);

        void startGuest(String name, boolean join);

        void stopGuests();
    }

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final OperatorRound.Cluster cluster;
    private final Guests guests;
    private final List<String> running;
    private final List<String> actions;

    OverlappingJoins(OperatorRound.Cluster cluster, Guests guests, List<String> running, List<String> actions) {
        this.cluster = cluster;
        this.guests = guests;
        this.running = running;
        this.actions = actions;
    }

    void play(RandomGenerator random) {
        Map<String, PeerAddress> names = guests.listGuests(2 + random.nextInt(2));
        List<ClusterChange> additions = new ArrayList<>();
        names.forEach((name, address) -> {
            boolean join = random.nextBoolean();
            guests.startGuest(name, join);
            actions.add((join ? "join " : "add learner ") + name);
            if (!join) {
                additions.add(ClusterChange.addLearner(name, address));
            }
        });
        additions.stream()
                .map(addition -> CompletableFuture.runAsync(() -> complete(addition), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        for (String name : names.keySet()) {
            Await.until(name + " catches up after " + actions, PATIENCE, () -> {
                Subject.Sight sight = cluster.look(name);
                return sight != null && sight.caughtUp() ? null : String.valueOf(sight);
            });
        }
        complete(names.keySet().stream()
                .map(ClusterChange::remove)
                .reduce(ClusterChange::and)
                .orElseThrow());
        guests.stopGuests();
        actions.add("remove " + names.keySet());
    }

    private void complete(ClusterChange change) {
        Await.until(
                change + " after " + actions,
                PATIENCE,
                () -> running.stream().anyMatch(asked -> cluster.change(asked, change)) ? null : "not done");
    }
}
