package io.raftify.chaos.process;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.chaos.history.Action;
import io.raftify.chaos.history.ObjectKind.Step;
import io.raftify.chaos.round.Subject;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The objects of the workload as an application holds them: two indexes over the same objects, which also know each other.
 * Commands find an object by its name, reads in the list, so that no order of calls explains what they say once there are
 * two of it. It also keeps which commands it applied, and a digest of all it has done, so that members can be compared.
 */
class SharedObjects {

    /** One object of the workload in a tree of all of them. */
    private static final class Item {
        private final String name;
        private final @Nullable Item parent;
        private final List<Item> children = new ArrayList<>();
        private String state;

        Item(String name, @Nullable Item parent, String state) {
            this.name = name;
            this.parent = parent;
            this.state = state;
        }
    }

    @ReplicatedState
    private final Map<String, Item> byName = new HashMap<>();

    /** In the order of their creation. */
    @ReplicatedState
    private final List<Item> all = new ArrayList<>();

    @ReplicatedState
    private final Set<Long> applied = new HashSet<>();

    @ReplicatedState
    private final List<Long> appliedTwice = new ArrayList<>();

    /** After each command of this round, by its index. */
    @ReplicatedState
    private final Map<Long, Long> digests = new TreeMap<>();

    @ReplicatedState
    private long digest;

    /** How often commands have written one row, and the index of the last. */
    record Slot(long writes, long index) {}

    private static final int SLOTS = 2_000;

    /** Never reset, so that rows outlive many snapshots. The two heap fields below hold its sums. */
    @ReplicatedState
    private final StoredMap<Long, Slot> slots = StoredMap.create();

    record ByIndex(long index) {}

    private final StoredIndex<ByIndex, Long, Slot> slotsByIndex = slots.index(ByIndex.class);

    @ReplicatedState
    private long slotWrites;

    @ReplicatedState
    private long slotIndexes;

    /** @return a promise, so that a client need not wait before its next call */
    @ReplicatedCommand("objects.change")
    public CompletableFuture<String> change(
            long id, Action action, @IdempotencyKey @Nullable UUID key, @Nullable CommandContext context) {
        if (!applied.add(id)) {
            appliedTwice.add(id);
        }
        Item item = byName.get(action.key());
        if (item == null) {
            item = add(action);
        }
        Step step = action.kind().step(item.state, action);
        item.state = step.state();
        String offence = offence();
        if (offence != null) {
            // Before the digest is changed: if this member alone finds it, it differs from the others from now on.
            throw new IllegalStateException(offence);
        }
        remember(id + " " + action + " " + step.result(), context);
        return CompletableFuture.completedFuture(step.result());
    }

    private Item add(Action action) {
        Item parent = all.isEmpty() ? null : all.get(all.size() / 2);
        Item item = new Item(action.key(), parent, action.kind().initial());
        if (parent != null) {
            parent.children.add(item);
        }
        byName.put(item.name, item);
        all.add(item);
        return item;
    }

    private void remember(String done, @Nullable CommandContext context) {
        long index = Objects.requireNonNull(context, "every command has one").index();
        digest = (digest * 31 + done.hashCode()) * 31 + index;
        digests.put(index, digest);
        Slot before = slots.getOrDefault(index % SLOTS, new Slot(0, 0));
        slots.put(index % SLOTS, new Slot(before.writes() + 1, index));
        slotWrites++;
        slotIndexes += index - before.index();
        Slot removed = index % 5 == 0 ? slots.remove(Math.floorMod(digest, (long) SLOTS)) : null;
        if (removed != null) {
            slotWrites -= removed.writes();
            slotIndexes -= removed.index();
        }
    }

    /** Null unless the stored map and the heap were ever restored to different log indexes. */
    private @Nullable String storedMapOffence() {
        long writes = 0;
        long indexes = 0;
        for (Slot slot : slots.values()) {
            writes += slot.writes();
            indexes += slot.index();
        }
        return writes == slotWrites && indexes == slotIndexes
                ? null
                : "the stored map has %d writes with index sum %d, but the heap has %d with %d"
                        .formatted(writes, indexes, slotWrites, slotIndexes);
    }

    /** Null unless the index disagrees with the map, or the two passes saw different commands. */
    @ReplicatedQuery(value = ReadConsistency.LOCAL, snapshot = true)
    public @Nullable String indexOffence() {
        List<Map.Entry<Long, Slot>> sorted = slots.entrySet().stream()
                .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparingLong(entry -> entry.getValue().index()))
                .toList();
        List<Map.Entry<Long, Slot>> indexed = slotsByIndex.ascending().toList();
        return indexed.equals(sorted)
                ? null
                : "the " + indexed.size() + " entries of the index differ from the " + sorted.size()
                        + " of the stored map";
    }

    /** Which object is not the same one wherever it is held; null if all are. */
    private @Nullable String offence() {
        int children = 0;
        for (Item item : all) {
            children += item.children.size();
            if (byName.get(item.name) != item || item.parent != null && !item.parent.children.contains(item)) {
                return item.name + " is there twice";
            }
        }
        return byName.size() == all.size() && children == Math.max(0, all.size() - 1)
                ? null
                : byName.size() + " objects by name, " + all.size() + " in the list, " + children + " children";
    }

    /**
     * Forgets everything but the digest: rounds on one cluster must not grow its state.
     *
     * @param round makes one whose outcome was unknown, and which comes late into the round that another one has begun, do
     *     nothing there
     */
    @ReplicatedCommand("objects.reset")
    public CompletableFuture<String> reset(@IdempotencyKey long round, @Nullable CommandContext context) {
        byName.clear();
        all.clear();
        applied.clear();
        appliedTwice.clear();
        digests.clear();
        remember("reset " + round, context);
        return CompletableFuture.completedFuture("ok");
    }

    @ReplicatedQuery
    public CompletableFuture<String> read(Action action) {
        return CompletableFuture.completedFuture(see(action));
    }

    @ReplicatedQuery(ReadConsistency.LEADER_LEASE)
    public CompletableFuture<String> leaseRead(Action action) {
        return CompletableFuture.completedFuture(see(action));
    }

    private String see(Action action) {
        String state = all.stream()
                .filter(item -> item.name.equals(action.key()))
                .map(item -> item.state)
                .findFirst()
                .orElse(action.kind().initial());
        return action.kind().step(state, action).result();
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public Map<Long, Long> digests() {
        return new TreeMap<>(digests);
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public Subject.Applied applied() {
        String offence = offence();
        return new Subject.Applied(
                Set.copyOf(applied), List.copyOf(appliedTwice), offence != null ? offence : storedMapOffence());
    }
}
