package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.test.ReplicatedBeanTest;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** What the guide says about find, change and save. */
@Tag("extended")
@ReplicatedBeanTest(LostUpdatesTests.Rooms.class)
class LostUpdatesTests {

    private static final String LOBBY = "lobby";

    private final Rooms rooms;

    LostUpdatesTests(@Autowired Rooms rooms) {
        this.rooms = rooms;
    }

    @BeforeEach
    void emptyTheLobby() {
        rooms.overwrite(new Room());
    }

    @Test
    void secondSaveOverwritesTheFirst() {
        Room withAda = copyWith("Ada");
        Room withBob = copyWith("Bob");

        rooms.overwrite(withAda);
        rooms.overwrite(withBob);

        assertThat(rooms.find(LOBBY).players).containsExactly("Bob");
    }

    @Test
    void versionRefusesTheSecondSaveUntilItsCallerFindsTheRoomAgain() {
        Room withAda = copyWith("Ada");
        Room withBob = copyWith("Bob");

        rooms.save(withAda);
        assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(() -> rooms.save(withBob));
        rooms.save(copyWith("Bob"));

        assertThat(rooms.find(LOBBY).players).containsExactly("Ada", "Bob");
    }

    @Test
    void commandThatTakesTheIdKeepsAllWhoJoinAtOnceAndOutdatesEarlierCopies() {
        List<String> players = List.of("Ada", "Bob", "Cy", "Di", "Ed", "Flo");
        Room earlier = copyWith("Gus");

        players.stream()
                .map(player ->
                        CompletableFuture.runAsync(() -> rooms.join(LOBBY, player), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(() -> rooms.save(earlier));
        assertThat(rooms.find(LOBBY).players).containsExactlyInAnyOrderElementsOf(players);
    }

    private Room copyWith(String player) {
        Room room = rooms.find(LOBBY);
        room.players.add(player);
        return room;
    }

    static class Room {
        String name = LOBBY;
        long version;
        List<String> players = new ArrayList<>();
    }

    static class Rooms {

        @ReplicatedState
        private final Map<String, Room> rooms = new TreeMap<>();

        @ReplicatedCommand("rooms.join")
        public void join(String name, String player) {
            Room room = rooms.get(name);
            room.players.add(player);
            room.version++;
        }

        @ReplicatedCommand("rooms.save")
        public void save(Room copy) {
            if (copy.version != rooms.get(copy.name).version) {
                throw new ConcurrentModificationException("Another request has changed " + copy.name);
            }
            copy.version++;
            rooms.put(copy.name, copy);
        }

        @ReplicatedCommand("rooms.overwrite")
        public void overwrite(Room copy) {
            rooms.put(copy.name, copy);
        }

        @ReplicatedQuery
        public Room find(String name) {
            return rooms.get(name);
        }
    }
}
