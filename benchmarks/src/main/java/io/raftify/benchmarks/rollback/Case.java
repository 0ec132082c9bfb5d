package io.raftify.benchmarks.rollback;

import java.util.ArrayList;
import java.util.List;

/** A shape with a number of entries. */
public record Case(String group, String name, Class<? extends Shape> shape, int entries) {

    public static List<Case> all() {
        List<Case> all = new ArrayList<>(common(1_000));
        all.addAll(common(1_000_000));
        all.addAll(List.of(
                large("collections", "`LinkedHashMap` as a queue", OwnCollections.MapAsQueue.class),
                large("collections", "`LinkedHashMap` with removals by key", OwnCollections.RemovalsByKey.class),
                large("collections", "`ConcurrentLinkedQueue`", OwnCollections.ConcurrentQueue.class),
                large("collections", "`synchronizedMap`", OwnCollections.SynchronizedMap.class),
                large("scan", "Scan of mutable entities", CostlyShapes.EntityScan.class),
                new Case("unused", "Jackson and a log, beside unused structures", UnusedStructures.class, 1_000_000),
                costly("Converted multimap", ConvertedShapes.Multimap.class),
                costly("Changed `JsonNode` in a map", ConvertedShapes.JsonNodes.class),
                costly("Collection in a record", CostlyShapes.CollectionInRecord.class),
                costly("Scan of records", CostlyShapes.RecordScan.class),
                costly("Chain of references", CostlyShapes.Chain.class),
                costly("`@Derived` list", CostlyShapes.DerivedList.class),
                costly("`long[]`", CostlyShapes.LongArray.class),
                costly("`synchronizedList` of entities", CostlyCollections.Synchronized.class),
                costly("Evicting map of entities", CostlyCollections.Evicting.class),
                costly("Blocking queue of entities", CostlyCollections.Blocking.class),
                costly("Unmodifiable list of entities", CostlyCollections.Unmodifiable.class),
                costly("`LinkedList` of entities", CostlyCollections.Linked.class),
                costly("`TreeSet` of mutable entities", CostlyCollections.Sorted.class),
                costly("Set of entities with an assignable hash", CostlyCollections.Hashed.class),
                costly("`PriorityQueue` of entities", CostlyCollections.Priorities.class),
                new Case("costly", "Insertion sort by `Collections.swap`", CostlyShapes.InsertionSort.class, 1_000)));
        return all;
    }

    private static List<Case> common(int entries) {
        return List.of(
                new Case("common", "Counters", CommonShapes.Counters.class, entries),
                new Case("common", "Transfer between mutable objects", CommonShapes.Transfer.class, entries),
                new Case("common", "Growing list", CommonShapes.GrowingList.class, entries),
                new Case("common", "Nested maps", CommonShapes.NestedMaps.class, entries),
                new Case("common", "Graph with back references", CommonShapes.Graph.class, entries),
                new Case("common", "Stored map beside a heap counter", CommonShapes.StoredAndHeap.class, entries));
    }

    private static Case costly(String name, Class<? extends Shape> shape) {
        return large("costly", name, shape);
    }

    private static Case large(String group, String name, Class<? extends Shape> shape) {
        return new Case(group, name, shape, 100_000);
    }

    public Case withAtMost(int most) {
        return new Case(group, name, shape, Math.min(entries, most));
    }
}
