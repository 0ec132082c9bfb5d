package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.replication.lost.CopyWatch;
import io.raftify.test.Rooms.Form;
import io.raftify.test.Rooms.Player;
import io.raftify.test.Rooms.Room;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@NullMarked
@Tag("extended")
@ReplicatedBeanTest(beans = Rooms.class, properties = "raftify.lost-changes.ignore[0]=LostChangesTests.mask")
@ExtendWith(OutputCaptureExtension.class)
class LostChangesTests {

    @Autowired
    Rooms rooms;

    @Autowired
    CopyWatch watch;

    @BeforeEach
    void reset() {
        rooms.reset();
    }

    static Stream<Arguments> lostChanges() {
        return Stream.of(
                lost("Optional", "Room.open", rooms -> rooms.find().ifPresent(room -> room.open = true)),
                lost("list", "Room.open", rooms -> rooms.list().get(1).open = true),
                lost("map", "Room.open", rooms -> rooms.byName().get("b").open = true),
                lost("page", "Room.open", rooms -> rooms.page().content.get(0).open = true),
                lost(
                        "future",
                        "Room.open",
                        rooms -> rooms.later()
                                .thenAccept(room -> room.open = true)
                                .join()),
                lost("callback", "Room.open", rooms -> rooms.forEach(room -> room.open = true)),
                lost("result of a command", "Room.open", rooms -> rooms.reset().open = true),
                lost("child", "Player.ready", rooms -> rooms.get().players.get(0).ready = true),
                lost(
                        "removed child",
                        "Room.players",
                        rooms -> rooms.get().players.remove(0)),
                lost("nested map", "Room.scores", rooms -> rooms.get().scores.put("ann", 1)),
                lost("rotated queue", "Room.turns", rooms -> {
                    Room room = rooms.get();
                    room.turns.add(room.turns.remove());
                }),
                lost("array", "Room.board", rooms -> rooms.get().board[0] = 2),
                lost("large array", "Room.picture", rooms -> rooms.get().picture[7] = 1),
                lost(
                        "list of the state",
                        "The returned ArrayList",
                        rooms -> rooms.players().add(new Player("eve"))),
                lost("after the save", "Room.open", rooms -> {
                    Room room = rooms.get();
                    room.title = "attic";
                    rooms.save(room);
                    room.open = true;
                }),
                lost("new child after the save", "Player.ready", rooms -> {
                    Room room = rooms.get();
                    room.players.add(new Player("eve"));
                    rooms.save(room);
                    room.players.get(2).ready = true;
                }),
                lost("only a child is saved", "Room.open", rooms -> {
                    Room room = rooms.get();
                    room.open = true;
                    rooms.join(room.players.get(0));
                }),
                lost("only another field is sent", "Room.open", rooms -> {
                    Room room = rooms.get();
                    room.open = true;
                    room.title = "attic";
                    rooms.rename(room.title);
                }),
                lost("another copy is saved", "Room.open", rooms -> {
                    rooms.get().open = true;
                    rooms.save(rooms.get());
                }));
    }

    private static Arguments lost(String name, String field, Consumer<Rooms> code) {
        return Arguments.argumentSet(name, field, code);
    }

    @ParameterizedTest
    @MethodSource("lostChanges")
    void lostChangeIsNamed(String field, Consumer<Rooms> code) {
        code.accept(rooms);

        assertThat(watch.endTest()).singleElement().asString().startsWith(field + " was changed on a copy");
    }

    static Stream<Arguments> correctUses() {
        return Stream.of(
                correct("saved", rooms -> {
                    Room room = rooms.get();
                    room.open = true;
                    room.players.remove(0).ready = true;
                    rooms.save(room);
                }),
                correct(
                        "saved in a future",
                        rooms -> rooms.later()
                                .thenCompose(room -> {
                                    room.open = true;
                                    return rooms.saveLater(room);
                                })
                                .join()),
                correct("rotated queue is saved", rooms -> {
                    Room room = rooms.get();
                    room.turns.add(room.turns.remove());
                    rooms.save(room);
                }),
                correct("saved child", rooms -> {
                    Player player = rooms.get().players.get(0);
                    player.ready = true;
                    rooms.join(player);
                }),
                correct("mapped", rooms -> {
                    Room room = rooms.get();
                    room.open = true;
                    room.title = "attic";
                    rooms.edit(new Form(room.title, room.open));
                }),
                correct("added child is sent", rooms -> {
                    Room room = rooms.get();
                    room.players.add(new Player("eve"));
                    rooms.join(room.players.get(2));
                }),
                correct(
                        "id of a removed child is sent",
                        rooms -> rooms.leave(rooms.get().players.remove(0).name)),
                correct("sorted", rooms -> rooms.players().sort(Comparator.comparing(player -> player.name))),
                correct("sorted in an entity", rooms -> Collections.reverse(rooms.get().players)),
                correct("filtered", rooms -> rooms.players().removeIf(player -> player.name.equals("ann"))),
                correct("filtered page", rooms -> rooms.page().content.remove(0)),
                correct("list that the query built", rooms -> rooms.list().add(new Room())),
                correct("object that the query built", rooms -> rooms.page().number = 2),
                correct("equal value", rooms -> {
                    Room room = rooms.get();
                    room.players = new ArrayList<>(room.players);
                }),
                correct("caches", rooms -> {
                    Room room = rooms.get();
                    room.label = "label";
                    room.scratch = "scratch";
                    room.hash = 17;
                    room.tags = new ArrayList<>();
                }),
                correct("state changes later", rooms -> {
                    Room room = rooms.get();
                    rooms.rename(room.title + "s");
                }));
    }

    private static Arguments correct(String name, Consumer<Rooms> code) {
        return Arguments.argumentSet(name, code);
    }

    @ParameterizedTest
    @MethodSource("correctUses")
    void correctUseIsSilent(Consumer<Rooms> code) {
        code.accept(rooms);

        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void placeIsLoggedOnceWithoutARequest(CapturedOutput output) {
        String warning =
                "Room.open was changed on a copy, and the change is lost. Rooms.find returned that copy to LostChangesTests.open(LostChangesTests.java:";
        open();
        await().atMost(Duration.ofSeconds(25)).until(() -> output.getAll().contains(warning));
        assertThat(watch.endTest()).hasSize(1);

        open();

        assertThat(watch.endTest()).hasSize(1);
        assertThat(output).containsOnlyOnce(warning);
    }

    @Test
    void adviceNamesOnlyACommandThatTakesTheId() {
        open();

        assertThat(watch.endTest())
                .singleElement()
                .asString()
                .contains("a command that takes the object's id and looks it up in the state", "Do not save the copy")
                .doesNotContain("pass the copy", "store the copy");
    }

    private void open() {
        rooms.find().ifPresent(room -> room.open = true);
    }

    @Test
    void ignoredMethodDoesNotHideOtherUsersOfItsFinder() {
        mask();
        retitle();

        assertThat(watch.endTest()).singleElement().asString().contains("called from LostChangesTests.retitle(");
    }

    @Test
    void equalValueOfALaterRequestSavesNothing() {
        retitle();
        rooms.rename("attic");

        assertThat(watch.endTest()).hasSize(1);
    }

    private void mask() {
        load().title = "***";
    }

    private void retitle() {
        load().title = "attic";
    }

    private Room load() {
        return rooms.get();
    }

    @Test
    void failedFutureKeepsItsException() {
        Room untitled = new Room();
        untitled.title = "";

        assertThat(rooms.saveLater(untitled).handle((room, failure) -> failure).join())
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void copyThatAnotherThreadIsAboutToSaveIsSilent() {
        Room room = rooms.get();
        CompletableFuture<Boolean> changed = new CompletableFuture<>();
        CompletableFuture<Boolean> checked = new CompletableFuture<>();
        CompletableFuture<Void> saved = CompletableFuture.runAsync(() -> {
            room.open = true;
            changed.complete(true);
            checked.join();
            rooms.save(room);
        });
        changed.join();

        List<String> meanwhile = watch.endTest();
        checked.complete(true);
        saved.join();

        assertThat(meanwhile).isEmpty();
        assertThat(watch.endTest()).isEmpty();
    }
}
