package io.raftify.replication;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A callback, a comparator or a collector can show the order of a hash table, which differs on a restored member. */
@Tag("extended")
@NullMarked
class HashOrderTests {

    private static final String FINDING = "depends on the order of a hash table";

    private final CheckedCommands commands;

    HashOrderTests(@TempDir Path directory) {
        this.commands = new CheckedCommands(directory, """
                public static class Job {
                    final List<String> notes = new ArrayList<>();
                    int version;
                    int touch() { notes.add("touched"); return ++version; }
                }
                @ReplicatedState final Map<String, Integer> load = new HashMap<>();
                @ReplicatedState final Map<String, Job> jobs = new HashMap<>();
                @ReplicatedState final Set<String> names = new HashSet<>();
                @ReplicatedState final Map<String, Integer> sorted = new TreeMap<>();
                @ReplicatedState final Map<String, Integer> linked = new LinkedHashMap<>();
                @ReplicatedState final Set<String> seen = new TreeSet<>();
                @ReplicatedState final Set<String> arrived = new LinkedHashSet<>();
                @ReplicatedState final Queue<String> waiting = new ArrayDeque<>();
                @ReplicatedState final List<String> ready = new ArrayList<>();
                @ReplicatedState Job current = new Job();
                @ReplicatedState int next;
                @ReplicatedState long total;
                @ReplicatedState final java.util.concurrent.atomic.AtomicInteger ids = new java.util.concurrent.atomic.AtomicInteger();
                @ReplicatedCommand("free") public void free(String name) { release(name); }
                private boolean release(String name) { return ready.add(name); }
                """);
    }

    @Test
    void aCallbackThatAppendsOrNumbersFailsTheStart() throws IOException {
        commands.assertEachIsRefused(
                FINDING,
                "load.entrySet().removeIf(e -> { ready.add(e.getKey()); return true; });",
                "names.removeIf(this::release);",
                "names.removeIf(ready::add);",
                "names.removeIf(name -> waiting.offer(name));",
                "names.removeIf(name -> arrived.add(name));",
                "load.entrySet().removeIf(e -> { linked.put(e.getKey(), e.getValue()); return true; });",
                "List<String> gone = new ArrayList<>(); names.removeIf(name -> gone.add(name)); ready.addAll(gone);",
                "load.replaceAll((k, n) -> next++);",
                "load.replaceAll((k, n) -> ++next);",
                "load.replaceAll((k, n) -> { next += n; return next; });",
                "load.replaceAll((k, n) -> current.touch());",
                "load.replaceAll((k, n) -> ids.incrementAndGet());");
    }

    @Test
    void aCallbackWhoseOrderDoesNotMatterStarts() throws IOException {
        commands.assertAllStart(
                "load.values().removeIf(n -> n < limit);",
                "names.removeIf(ready::contains);",
                "load.replaceAll((k, n) -> n + next);",
                "load.replaceAll((k, n) -> { List<Integer> all = new ArrayList<>(); all.add(n); return all.size(); });",
                "jobs.values().removeIf(job -> job.touch() > limit);",
                "jobs.replaceAll((k, job) -> { job.notes.add(k); return job; });",
                "names.removeIf(name -> { jobs.get(name).notes.add(name); return true; });",
                "names.removeIf(name -> { ready.remove(name); linked.remove(name); return true; });",
                "names.removeIf(name -> { sorted.put(name, 0); return seen.add(name); });",
                "names.removeIf(name -> { linked.put(name, linked.get(name) + 1); return true; });",
                "load.values().removeIf(n -> { total -= n; next++; return true; });",
                "load.values().removeIf(n -> { if (total < n) { throw new IllegalStateException(); } total -= n; return true; });",
                "names.removeIf(name -> { ids.incrementAndGet(); return true; });",
                "load.values().removeIf(n -> { if (n > next) { next = n; } return true; });",
                "List<String> gone = new ArrayList<>(); names.removeIf(name -> gone.add(name)); Collections.sort(gone); ready.addAll(gone);",
                "sorted.entrySet().removeIf(e -> { ready.add(e.getKey()); return true; });",
                "linked.replaceAll((k, n) -> next++);");
    }

    @Test
    void anExtremeThatCanTieFailsTheStart() throws IOException {
        commands.assertEachIsRefused(
                FINDING,
                "ready.add(Collections.min(load.entrySet(), Map.Entry.comparingByValue()).getKey());",
                "ready.add(Collections.max(names, Comparator.comparing(String::length)));");
    }

    @Test
    void anExtremeWithoutTiesStarts() throws IOException {
        commands.assertAllStart(
                "next = Collections.max(load.values());",
                "ready.add(Collections.min(names, String::compareTo));",
                "ready.add(Collections.min(names, Comparator.reverseOrder()));",
                "next = Collections.min(load.entrySet(), Map.Entry.comparingByKey()).getValue();",
                "ready.add(Collections.max(names, Comparator.comparing(String::length).thenComparing(name -> name)));",
                "ready.add(Collections.min(sorted.entrySet(), Map.Entry.comparingByValue()).getKey());");
    }

    @Test
    void aCollectorThatKeepsTheOrderFailsTheStart() throws IOException {
        commands.assertEachIsRefused(
                FINDING,
                "ready.addAll(load.keySet().stream().collect(Collectors.toCollection(ArrayList::new)));",
                "ready.addAll(names.stream().collect(Collectors.toCollection(LinkedHashSet::new)));",
                "ready.addAll(names.stream().collect(Collectors.toCollection(() -> new ArrayDeque<>(limit))));",
                "ready.addAll(names.stream().collect(Collectors.toMap(k -> k, k -> 1, (x, y) -> x, LinkedHashMap::new)).keySet());",
                "ready.addAll(names.stream().collect(Collectors.groupingBy(k -> k, LinkedHashMap::new, Collectors.counting())).keySet());");
    }

    @Test
    void aCollectorThatDropsTheOrderOrFollowsASortStarts() throws IOException {
        commands.assertAllStart(
                "ready.addAll(names.stream().collect(Collectors.toCollection(TreeSet::new)));",
                "seen.addAll(names.stream().collect(Collectors.toCollection(() -> new HashSet<>())));",
                "ready.addAll(names.stream().collect(Collectors.toMap(k -> k, k -> 1, (x, y) -> x, TreeMap::new)).keySet());",
                "ready.addAll(names.stream().collect(Collectors.groupingBy(k -> k, TreeMap::new, Collectors.counting())).keySet());",
                "ready.addAll(names.stream().sorted().collect(Collectors.toCollection(ArrayList::new)));",
                "ready.addAll(names.stream().sorted().collect(Collectors.toMap(k -> k, k -> 1, (x, y) -> x, LinkedHashMap::new)).keySet());",
                "List<String> all = names.stream().collect(Collectors.toCollection(ArrayList::new)); Collections.sort(all); ready.addAll(all);",
                "List<String> all = names.stream().collect(Collectors.toCollection(ArrayList::new)); all.sort(null); ready.addAll(all);",
                "var all = names.stream().collect(Collectors.toCollection(ArrayList::new)); all.sort(Comparator.naturalOrder()); ready.addAll(all);",
                "next = names.stream().collect(Collectors.toCollection(ArrayList::new)).size();");
    }
}
