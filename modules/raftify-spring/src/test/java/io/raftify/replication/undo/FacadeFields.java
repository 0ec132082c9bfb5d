package io.raftify.replication.undo;

import io.raftify.annotation.ReplicatedState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;

/** A bean with one field for each collection that can have a facade, and a priority queue, which is saved whole. */
@SuppressWarnings("JdkObsolete")
@NullMarked
final class FacadeFields {

    @ReplicatedState
    final List<String> arrayList = new ArrayList<>();

    @ReplicatedState
    final LinkedList<String> linkedList = new LinkedList<>();

    @ReplicatedState
    final List<String> vector = new Vector<>();

    @ReplicatedState
    final List<String> stack = new Stack<>();

    @ReplicatedState
    final List<String> copyOnWriteList = new CopyOnWriteArrayList<>();

    @ReplicatedState
    final Queue<String> arrayDeque = new ArrayDeque<>();

    @ReplicatedState
    final Queue<String> concurrentQueue = new ConcurrentLinkedQueue<>();

    @ReplicatedState
    final Queue<String> concurrentDeque = new ConcurrentLinkedDeque<>();

    @ReplicatedState
    final Queue<String> priorityQueue = new PriorityQueue<>();

    @ReplicatedState
    final Set<String> hashSet = new HashSet<>();

    @ReplicatedState
    final Set<String> linkedSet = new LinkedHashSet<>();

    @ReplicatedState
    final NavigableSet<String> treeSet = new TreeSet<>();

    @ReplicatedState
    final Set<String> concurrentSet = ConcurrentHashMap.newKeySet();

    @ReplicatedState
    final NavigableSet<String> skipListSet = new ConcurrentSkipListSet<>();

    @ReplicatedState
    final Map<String, String> hashMap = new HashMap<>();

    @ReplicatedState
    final Map<String, String> linkedMap = new LinkedHashMap<>();

    @ReplicatedState
    final NavigableMap<String, String> treeMap = new TreeMap<>();

    @ReplicatedState
    final Map<String, String> concurrentMap = new ConcurrentHashMap<>();

    @ReplicatedState
    final NavigableMap<String, String> skipListMap = new ConcurrentSkipListMap<>();

    @ReplicatedState
    final List<String> synchronizedList = Collections.synchronizedList(new ArrayList<>());

    @ReplicatedState
    final Set<String> synchronizedSet = Collections.synchronizedSet(new LinkedHashSet<>());

    @ReplicatedState
    final Map<String, String> synchronizedMap = Collections.synchronizedMap(new LinkedHashMap<>());

    /** The fields that hold a facade without a wrapper. */
    List<Object> unwrapped() {
        return List.of(
                arrayList,
                linkedList,
                vector,
                stack,
                copyOnWriteList,
                arrayDeque,
                concurrentQueue,
                concurrentDeque,
                hashSet,
                linkedSet,
                treeSet,
                concurrentSet,
                skipListSet,
                hashMap,
                linkedMap,
                treeMap,
                concurrentMap,
                skipListMap);
    }
}
