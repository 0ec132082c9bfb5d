package io.raftify.test;

import io.raftify.annotation.Derived;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A bean that returns mutable entities in many forms. */
@NullMarked
class Rooms {

    static class Player {
        String name;
        boolean ready;
        boolean active = true;

        Player(String name) {
            this.name = name;
        }

        Player() {
            this("");
        }
    }

    static class Room {
        String title = "hall";
        boolean open;
        List<Player> players = new ArrayList<>();
        Map<String, Integer> scores = new HashMap<>();
        Deque<String> turns = new ArrayDeque<>(List.of("bob", "ann"));
        int[] board = {1, 2};
        byte[] picture = new byte[2000];

        @Nullable List<String> tags;

        int hash;
        transient @Nullable String scratch;

        @Derived
        @Nullable String label;
    }

    /** Not a class of the state. */
    static class Page {
        List<Room> content = List.of();
        int number;
    }

    record Form(String heading, boolean open) {}

    @ReplicatedState
    private final Map<String, Room> rooms = new HashMap<>();

    @ReplicatedCommand("rooms.reset")
    public Room reset() {
        Room room = new Room();
        room.players.addAll(List.of(new Player("bob"), new Player("ann")));
        rooms.put("a", room);
        rooms.put("b", new Room());
        return room;
    }

    @ReplicatedCommand("rooms.save")
    public void save(Room room) {
        rooms.put("a", room);
    }

    @ReplicatedCommand("rooms.saveLater")
    public CompletableFuture<Room> saveLater(Room room) {
        if (room.title.isEmpty()) {
            throw new IllegalArgumentException("no title");
        }
        save(room);
        return CompletableFuture.completedFuture(room);
    }

    @ReplicatedCommand("rooms.edit")
    public void edit(Form form) {
        get().title = form.heading();
        get().open = form.open();
    }

    @ReplicatedCommand("rooms.rename")
    public void rename(String title) {
        get().title = title;
    }

    @ReplicatedCommand("rooms.join")
    public void join(Player player) {
        get().players.add(player);
    }

    @ReplicatedCommand("rooms.leave")
    public void leave(String name) {
        get().players.removeIf(player -> player.name.equals(name));
    }

    @ReplicatedQuery
    public Room get() {
        return Objects.requireNonNull(rooms.get("a"));
    }

    @ReplicatedQuery
    public Optional<Room> find() {
        return Optional.of(get());
    }

    @ReplicatedQuery
    public List<Room> list() {
        return new ArrayList<>(rooms.values());
    }

    @ReplicatedQuery
    public Map<String, Room> byName() {
        return rooms;
    }

    @ReplicatedQuery
    public List<Player> players() {
        return get().players;
    }

    @ReplicatedQuery
    public CompletableFuture<Room> later() {
        return CompletableFuture.completedFuture(get());
    }

    @ReplicatedQuery
    public void forEach(Consumer<Room> action) {
        rooms.values().forEach(action);
    }

    @ReplicatedQuery
    public Page page() {
        Page page = new Page();
        page.content = list();
        return page;
    }
}
