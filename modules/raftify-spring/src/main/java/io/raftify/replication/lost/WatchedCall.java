package io.raftify.replication.lost;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The caller's side of a command whose use of the arguments is inspected. Its methods throw nothing. Thread-safe. */
public final class WatchedCall {

    private final Origin origin;
    private final WatchedCopies copies;
    private final List<@Nullable Object> arguments;
    private final List<AssumedSave> assumedSaves;

    /** The objects in the arguments that stand for a part of the state. */
    private final Set<Identity> watched;

    private final Map<Role, List<Baseline>> objects;

    WatchedCall(
            Origin origin,
            WatchedCopies copies,
            List<@Nullable Object> arguments,
            Map<Role, List<Baseline>> objects,
            Set<Identity> watched,
            List<AssumedSave> assumedSaves) {
        this.origin = origin;
        this.copies = copies;
        this.arguments = arguments;
        this.objects = objects;
        this.watched = watched;
        this.assumedSaves = assumedSaves;
    }

    /** Called before the command is proposed. */
    public void begin(ByteString seed) {
        Attempts.run(() -> PendingInspection.request(seed, origin.place()));
    }

    /** Called before the caller learns the outcome. */
    public void end(ByteString seed) {
        ArgumentUse use = PendingInspection.take(seed);
        if (use == null) {
            return;
        }
        Attempts.run(() -> {
            reportUnstoredChanges(use);
            Set<String> writtenFields = use.writtenFields();
            if (writtenFields != null) {
                assumedSaves.forEach(save -> save.verify(writtenFields));
            }
            watchStoredObjects(use);
        });
    }

    private void reportUnstoredChanges(ArgumentUse use) {
        Set<String> lost = new TreeSet<>();
        use.unstoredChanges().forEach((role, names) -> {
            if (objectsIn(role).anyMatch(watched::contains)) {
                lost.addAll(names);
            }
        });
        if (!lost.isEmpty()) {
            origin.place().report(Loss.UNSTORED_ARGUMENT, lost);
        }
    }

    private void watchStoredObjects(ArgumentUse use) {
        Set<Identity> stored = use.stored().stream()
                .flatMap(this::objectsIn)
                .filter(object -> !watched.contains(object))
                .collect(Collectors.toSet());
        if (!stored.isEmpty()) {
            // A caller may repeat what the command did, as in room.id = rooms.add(room).
            copies.addStored(arguments, stored, use.storedChanges(), origin);
        }
    }

    private Stream<Identity> objectsIn(Role role) {
        return objects.getOrDefault(role, List.of()).stream().map(baseline -> new Identity(baseline.object()));
    }
}
