package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Tracked;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the facade of a collection or of a view does around each call while a command runs. {@link Facades} finds the hooks by their
 * annotations. Each hook leaves the call's result and its exceptions as they are without a facade.
 */
abstract class Watcher {

    final Guard guard;

    Watcher(Guard guard) {
        this.guard = guard;
    }

    final boolean needsHooks() {
        return guard.needsHooks();
    }

    private boolean isSaving() {
        return guard.watched() != null && guard.log.isSaving();
    }

    /** Precedes each moment at which the command gets an element. Returns what it gets. */
    final @Nullable Object handOut(@Nullable Object element) {
        return isSaving() ? guard.log.saved.handOut(element, guard.origin) : element;
    }

    /** Takes an unmodifiable entry, which the map may have lost. */
    final Map.@Nullable Entry<?, ?> handOutEntry(Map.@Nullable Entry<@Nullable Object, @Nullable Object> entry) {
        return entry == null ? null : new HandedEntry(this, entry);
    }

    /** Precedes each moment at which the collection gets a value of the command. Returns what it stores. */
    final @Nullable Object takeIn(@Nullable Object value) {
        Changes changes = guard.watched();
        if (changes == null || !guard.log.isSaving() || Layout.isFrozen(value)) {
            return value;
        }
        if (changes.takesTooMany()) {
            beforeUnknownMethod();
            return value;
        }
        return guard.log.saved.takeIn(value);
    }

    /** Saves the references that the collection holds, for a write that has no cheap inverse. */
    final void saveContent() {
        Changes changes = guard.watched();
        if (changes != null) {
            changes.beforeAnyWrites();
        }
    }

    /** Saves the collection with all of its elements. The command can then do anything with it. */
    final void beforeUnknownMethod() {
        if (isSaving()) {
            guard.log.saved.expose(guard.target, guard.origin);
        } else {
            saveContent();
        }
    }

    final void beforeUnknownView() {
        guard.leaked = true;
        beforeUnknownMethod();
    }

    Object facadeOfView(Object view, String method) {
        return Facades.of(view, Kinds.newWatcher(guard, view));
    }

    @Precedes({"size", "isEmpty", "hashCode", "toString", "comparator"})
    void beforeHarmlessCall() {}

    /** A queue equals only itself. */
    @Precedes(value = "equals", always = true)
    @Nullable Object beforeEquals(@Nullable Object other) {
        return Tracked.targetOrNull(other);
    }
}
