package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.lost.CopyWatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import reactor.core.publisher.Mono;

@Tag("extended")
@SpringBootTest(
        classes = {StandaloneTests.App.class, ReactiveLostChangesTests.Doors.class},
        properties = "raftify.determinism.check=warn")
@DirtiesContext
class ReactiveLostChangesTests {

    static class Door {
        int openings;
    }

    static class Doors {

        @ReplicatedState
        private Door door = new Door();

        @ReplicatedQuery
        public Mono<Door> find() {
            return Mono.just(door);
        }

        @ReplicatedCommand("doors.save")
        public Mono<Void> save(Door changed) {
            door = changed;
            return Mono.empty();
        }
    }

    @Autowired
    Doors doors;

    @Autowired
    CopyWatch watch;

    @Test
    void subscribedCommandSavesTheChange() {
        doors.find().doOnNext(door -> door.openings++).flatMap(doors::save).block();

        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void commandWithoutASubscriberLosesTheChange() {
        doors.find().doOnNext(door -> door.openings++).map(doors::save).block();

        assertThat(watch.endTest()).singleElement().asString().startsWith("Door.openings was changed");
    }
}
