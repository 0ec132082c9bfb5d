package io.raftify.replication.lost;

import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.state.BeanState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the arguments and the heap state before and after one command, under the state lock. It calls no {@code equals} or
 * {@code hashCode} of an entity, because these can fill a cache in the state.
 */
public final class CommandInspection {

    private final PendingInspection pending;
    private final PartsReader reader;
    private final List<BeanState> beans;

    /** The values of the replicated fields. Both graphs start at this list, so that an assignment to such a field is a change of it. */
    private final List<@Nullable Object> roots = new ArrayList<>();

    private final Map<Role, List<Baseline>> arguments;
    private final ObjectGraph before;

    CommandInspection(
            PendingInspection pending,
            PartsReader reader,
            Collection<ReplicatedBean> beans,
            List<@Nullable Object> arguments) {
        this.pending = pending;
        this.reader = reader;
        this.beans = beans.stream()
                .filter(bean -> !ReplicatedBean.isLibrary(bean.type()))
                .map(bean -> bean.state().inHeap())
                .toList();
        this.arguments = Role.group(arguments, reader);
        this.before = readState();
        pending.place().count(before.bytes());
    }

    private ObjectGraph readState() {
        roots.clear();
        beans.forEach(bean -> roots.addAll(bean.values().values()));
        return ObjectGraph.of(roots, reader, WatchedCopy.MAX_BYTES);
    }

    /** Called if the method of the command has returned normally. It throws nothing. */
    public void returned(@Nullable Object result, List<Object> events, boolean wroteStoredMap) {
        Attempts.run(() -> {
            ObjectGraph after = before.isComplete() ? readState() : before;
            ObjectGraph outputs = new ObjectGraph(
                    reader, WatchedCopy.MAX_BYTES, after.baselines().keySet());
            outputs.add(Arrays.asList(result, events));
            if (!after.isComplete() || !outputs.isComplete()) {
                pending.place().reportStateTooLarge();
                return;
            }
            boolean hasUnseenDestination = wroteStoredMap
                    || after.hidesObjects()
                    || outputs.hidesObjects()
                    || beans.stream().anyMatch(bean -> bean.streamed() != null);
            pending.complete(useOfArguments(after, outputs, hasUnseenDestination));
        });
    }

    private ArgumentUse useOfArguments(ObjectGraph after, ObjectGraph outputs, boolean hasUnseenDestination) {
        Set<Role> stored = new HashSet<>();
        Set<String> storedChanges = new HashSet<>();
        arguments.forEach((role, objects) -> {
            for (Baseline baseline : objects) {
                if (after.contains(baseline.object())) {
                    stored.add(role);
                    baseline.shallowChanges(reader).forEach(change -> storedChanges.add(change.name()));
                }
            }
        });
        if (hasUnseenDestination) {
            return new ArgumentUse(stored, storedChanges, Map.of(), null);
        }
        Writes writes = new Writes(before.baselines(), after.baselines());
        // A command that wrote nothing may have found the value in place.
        return new ArgumentUse(
                stored,
                storedChanges,
                unstoredChanges(after, outputs, writes),
                writes.isEmpty() ? null : writes.fields());
    }

    private Map<Role, Set<String>> unstoredChanges(ObjectGraph after, ObjectGraph outputs, Writes toState) {
        Set<Identity> delivered = objectsWithDestination(after, outputs);
        Writes toOutputs = new Writes(Map.of(), outputs.baselines());
        Map<Role, Set<String>> unstored = new HashMap<>();
        arguments.forEach((role, objects) -> {
            for (Baseline baseline : objects) {
                if (delivered.contains(new Identity(baseline.object()))) {
                    continue;
                }
                for (Change change : baseline.shallowChanges(reader)) {
                    if (!toState.include(baseline, change) && !toOutputs.include(baseline, change)) {
                        unstored.computeIfAbsent(role, key -> new HashSet<>()).add(change.name());
                    }
                }
            }
        });
        return unstored;
    }

    /** The objects that were stored or emitted, those whose original may have been deleted, and the former parts of both. */
    private Set<Identity> objectsWithDestination(ObjectGraph after, ObjectGraph outputs) {
        Set<Class<?>> deleted = before.baselines().values().stream()
                .filter(baseline -> baseline.isEntity() && !after.contains(baseline.object()))
                .map(baseline -> baseline.object().getClass())
                .collect(Collectors.toSet());
        Map<Identity, Baseline> all = new HashMap<>();
        arguments.values().stream()
                .flatMap(List::stream)
                .forEach(baseline -> all.put(new Identity(baseline.object()), baseline));
        Deque<Identity> unvisited = all.values().stream()
                .map(Baseline::object)
                .filter(object ->
                        after.contains(object) || outputs.contains(object) || deleted.contains(object.getClass()))
                .map(Identity::new)
                .collect(Collectors.toCollection(ArrayDeque::new));
        Set<Identity> found = new HashSet<>();
        while (!unvisited.isEmpty()) {
            Identity identity = unvisited.remove();
            Baseline baseline = all.get(identity);
            if (baseline != null && found.add(identity)) {
                baseline.parts().values().forEach(part -> unvisited.add(new Identity(part)));
            }
        }
        return found;
    }
}
