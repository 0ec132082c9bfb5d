package io.raftify.test;

import io.raftify.leadership.LeaderChanged;
import io.raftify.leadership.LeaderOnly;
import io.raftify.leadership.Leadership;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Work that one member at a time does. */
@Component
class Janitor {

    private final Leadership leadership;
    private final List<OptionalLong> rounds = new CopyOnWriteArrayList<>();
    private final List<LeaderChanged> leaders = new CopyOnWriteArrayList<>();

    Janitor(Leadership leadership) {
        this.leadership = leadership;
    }

    @LeaderOnly
    void sweep() {
        rounds.add(leadership.token());
    }

    @LeaderOnly
    String report() {
        return "swept";
    }

    @EventListener
    void on(LeaderChanged event) {
        leaders.add(event);
    }

    List<OptionalLong> rounds() {
        return rounds;
    }

    List<LeaderChanged> leaders() {
        return leaders;
    }
}
