package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.undo.Layout.Form;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All that the running command can hold. It saves an object when the command can first get it, and with it the objects that its fields
 * lead to, up to the next collection that can have a facade.
 */
@SuppressWarnings("ReferenceEquality")
final class SavedState {

    private final UndoLog log;
    private final OwnCollections own;
    private final Cost cost;

    private KnownObjects known = new KnownObjects();
    private List<Undo> undos = new ArrayList<>();
    private List<Opaque> opaque = new ArrayList<>();

    /** The known objects before this index lead only to known objects. */
    private int followed;

    /** The same for the stored forms of the opaque objects. */
    private int opened;

    /** The collections with a facade that the command can now reach without it too. */
    private final Deque<Changes> exposures = new ArrayDeque<>();

    private boolean following;

    /** Whether the objects that are being followed can be reached past any facade. It ends when all are followed. */
    private boolean deep;

    /** The same for the rest of the command. */
    private boolean withoutFacades;

    private boolean hasNestedFacades;
    private Layout lastLayout = Layout.of(Object.class);

    /** The bean's field through which the objects were reached that are being saved. */
    private String origin = "";

    private long savedElements;

    SavedState(UndoLog log, OwnCollections own, Cost cost) {
        this.log = log;
        this.own = own;
        this.cost = cost;
    }

    /** Saves the replicated fields of a bean, without following them. */
    void saveFieldsOf(BeanRoot root) {
        if (known.indexOf(root.bean) < 0) {
            known.save(root.bean, root.layout);
        }
    }

    /** Saves what one of those fields leads to. */
    void followFieldOf(BeanRoot root, int index) {
        origin = root.names[index];
        followAll(followField(root.bean, root.layout, index));
    }

    /** Returns the classes of the objects that could not be restored. */
    List<String> rollBack(List<BeanRoot> roots, boolean overflowed) {
        return new Rollback(own, known, undos, opaque, roots).run(overflowed);
    }

    void end(boolean committed) {
        if (hasNestedFacades) {
            removeNestedFacades();
        }
        for (Undo undo : undos) {
            if (undo instanceof Changes changes) {
                changes.end(committed);
            }
        }
        known = known.cleared();
        undos = undos.isEmpty() ? undos : new ArrayList<>();
        opaque = opaque.isEmpty() ? opaque : new ArrayList<>();
        exposures.clear();
        followed = 0;
        opened = 0;
        deep = false;
        withoutFacades = false;
        hasNestedFacades = false;
    }

    private void removeNestedFacades() {
        for (int i = 0; i < known.size(); i++) {
            if (known.noteAt(i) instanceof Layout layout) {
                removeNestedFacades(known.objectAt(i), layout);
            }
        }
        for (Undo undo : undos) {
            if (undo instanceof SavedContainer saved && SavedContainer.hasSlots(saved.container())) {
                saved.replaceParts(Guard::plain);
            }
        }
    }

    private void removeNestedFacades(Object owner, Layout layout) {
        for (Field field : layout.followed) {
            Object value = Layout.read(field, owner);
            Object plain = Guard.plain(value);
            if (plain != value && layout.form != Form.RECORD && own.canReplace(field)) {
                ClassModel.setField(field, owner, plain);
            }
        }
    }

    /** Precedes each moment at which the command gets an element of a collection. Returns what it gets. */
    @Nullable Object handOut(@Nullable Object value, String from) {
        if (value == null || Layout.isCommonLeaf(value)) {
            return value;
        }
        if (origin != from) {
            origin = from;
        }
        Object handed = admit(value, true);
        followAll(value);
        showToWatch(handed);
        return handed;
    }

    private void showToWatch(@Nullable Object value) {
        ChangeWatch watch = log.watch;
        if (watch != null) {
            watch.reaches(value);
            watch.follow();
        }
    }

    /** Returns the value, or the collection that it stands for. Null if a facade sees each use of that collection. */
    @Nullable Object unwatched(Object value) {
        Guard guard = value instanceof Facade facade ? facade.raftifyWatcher().guard : own.guardOf(value);
        if (guard == null) {
            return isWatched(value) ? null : value;
        }
        return known.indexOf(guard.target) < 0 || isWatched(guard.target) ? null : guard.target;
    }

    boolean isKnown(Object object) {
        return known.indexOf(object) >= 0;
    }

    private boolean isWatched(Object collection) {
        int index = known.indexOf(collection);
        return index >= 0 && known.noteAt(index) instanceof Changes changes && !changes.exposed;
    }

    /** Returns what to store for a value of the command. An unknown value must be new, so the command can keep using it unwatched. */
    @Nullable Object takeIn(@Nullable Object value) {
        if (value == null || value instanceof Facade) {
            return Guard.plain(value);
        }
        if (known.indexOf(value) < 0) {
            known.add(value, null);
        }
        return value;
    }

    /** Saves an object that the command can reach without a facade, with all that it leads to. */
    void expose(Object value, String from) {
        origin = from;
        admit(value, false);
        followAll(value);
        showToWatch(value);
    }

    /** Saves all that the command can reach. Other threads may then use the state, although no facade watches them. */
    void giveUpFacades() {
        withoutFacades = true;
        exposeNested();
        own.all().forEach(guard -> expose(guard.target, guard.origin));
    }

    /** An object that is known already is not followed again, so the facades in its fields are given up first. */
    void exposeDeeply(@Nullable Object value, String from) {
        exposeNested();
        origin = from;
        deep = true;
        admit(value, false);
        followAll(value);
        deep = false;
    }

    private void exposeNested() {
        for (int i = 0; i < undos.size(); i++) {
            if (undos.get(i) instanceof Changes changes && !changes.guard.permanent) {
                expose(changes.guard.target, changes.guard.origin);
            }
        }
    }

    /** Null if the command may use the collection without notes. */
    @Nullable Changes changesOf(Guard guard) {
        int index = known.indexOf(guard.target);
        if (index < 0) {
            return log.isSaving() || guard.order != null ? watch(guard) : null;
        }
        return known.noteAt(index) instanceof Changes changes ? changes : null;
    }

    private Changes watch(Guard guard) {
        Changes changes = Kinds.newChanges(guard);
        hasNestedFacades |= !guard.permanent;
        undos.add(changes);
        known.add(guard.target, changes);
        return changes;
    }

    /**
     * Makes a value known, and returns what the command gets in its place. It leaves the value's parts to {@link #followAll}, so that no
     * graph is too deep.
     *
     * @param replaceable whether the place that holds the value can take a facade
     */
    private @Nullable Object admit(@Nullable Object value, boolean replaceable) {
        if (value == null || Layout.isCommonLeaf(value)) {
            return value;
        }
        Layout layout = layoutOf(value.getClass());
        if (layout.form == Form.LEAF) {
            return value;
        } else if (layout.form == Form.FACADE) {
            return admitFacade((Facade) value, replaceable);
        } else if (layout.form == Form.COLLECTION) {
            return admitCollection(value, layout, replaceable);
        }
        Guard behindWrapper = layout.form == Form.CONTAINER ? own.guardOf(value) : null;
        if (behindWrapper != null) {
            admitFacade(behindWrapper.facade, false);
        } else if (!layout.hasFrozenParts(value) && known.indexOf(value) < 0) {
            known.save(value, layout);
            if (layout.leadsNowhere && followed == known.size() - 1) {
                followed++;
            }
        }
        return value;
    }

    /** A scan meets one class again and again. */
    private Layout layoutOf(Class<?> type) {
        if (type != lastLayout.type) {
            lastLayout = Layout.of(type);
        }
        return lastLayout;
    }

    /**
     * An earlier command may have left the facade of a nested collection in an object that it created. A restored member has the collection
     * itself there, and both must save it alike.
     */
    private @Nullable Object admitFacade(Facade facade, boolean replaceable) {
        Guard guard = facade.raftifyWatcher().guard;
        if (guard.permanent && !deep) {
            return facade;
        }
        Object handed = admit(guard.target, replaceable);
        return replaceable && facade == guard.facade && !guard.permanent ? handed : facade;
    }

    private Object admitCollection(Object collection, Layout layout, boolean replaceable) {
        boolean pastFacades = withoutFacades || deep;
        int index = known.indexOf(collection);
        Changes changes;
        if (index >= 0) {
            changes = known.noteAt(index) instanceof Changes noted ? noted : null;
        } else {
            Guard guard = own.guardOf(collection);
            if (guard == null && replaceable && !pastFacades && log.needsFacade(collection)) {
                guard = new Guard(log, collection, false, origin);
            }
            changes = guard == null ? null : watch(guard);
            if (guard == null) {
                known.save(collection, layout);
            }
        }
        if (changes == null) {
            return collection;
        }
        if ((pastFacades || !replaceable) && !changes.exposed) {
            exposures.add(changes);
        }
        return replaceable ? changes.guard.facade : collection;
    }

    /** An object counts as followed only when all its parts are known, so a {@code finally} block after a stack overflow misses none. */
    private void followAll(@Nullable Object start) {
        if (following || (followed == known.size() && exposures.isEmpty() && opened == opaque.size())) {
            return;
        }
        following = true;
        savedElements = -followed;
        try {
            while (followNext()) {}
            deep = false;
        } finally {
            following = false;
        }
        if (start != null) {
            cost.record(origin, start, savedElements + followed);
        }
    }

    private boolean followNext() {
        if (followed < known.size()) {
            if (known.noteAt(followed) instanceof Layout layout) {
                follow(known.objectAt(followed), layout);
            }
            followed++;
        } else if (!exposures.isEmpty()) {
            saveExposed(exposures.element());
            exposures.remove();
        } else if (opened < opaque.size()) {
            // The command reaches these parts through the opaque object, so no facade in the stored form would see
            // that.
            deep = true;
            opaque.get(opened).sharedParts().forEach(part -> admit(part, false));
            opened++;
        } else {
            return false;
        }
        return true;
    }

    private void saveExposed(Changes changes) {
        if (!changes.exposed) {
            changes.saveContent();
            admitParts(Contents.of(changes.container()));
            // An iterator or an entry can still hold what the collection has lost.
            admitParts(Objects.requireNonNull(changes.content));
            changes.forEachNoted(part -> admit(part, false));
            changes.exposed = true;
            if (log.watch != null) {
                log.watch.reaches(changes.container());
            }
        }
    }

    private void admitParts(@Nullable Object[] parts) {
        savedElements += parts.length;
        for (Object part : parts) {
            admit(part, false);
        }
    }

    private void follow(Object object, Layout layout) {
        if (layout.form == Form.CONVERTED) {
            opaque.add(Opaque.ofConverted(object));
        } else if (layout.form == Form.CONTAINER || layout.form == Form.COLLECTION) {
            followContainer(object, layout);
        } else if (!layout.isOfBean) {
            if (layout.cachesObjects) {
                // A cache could lead to an object that is not saved. All are reset, because one may be the flag of
                // another.
                layout.resetDerived(object);
            }
            for (int i = 0; i < layout.followed.length; i++) {
                var unused = followField(object, layout, i);
            }
        }
    }

    /** Returns the value that the field had. */
    private @Nullable Object followField(Object owner, Layout layout, int index) {
        Field field = layout.followed[index];
        Object value = Layout.read(field, owner);
        if (value != null && !(layout.flat[index] && Layout.of(value.getClass()).isReadOnly())) {
            boolean replaceable = layout.form != Form.RECORD && own.canReplace(field);
            Object handed = admit(value, replaceable);
            if (handed != value) {
                ClassModel.setField(field, owner, handed);
            }
        }
        return value;
    }

    private void followContainer(Object container, Layout layout) {
        SavedContainer saved;
        try {
            saved = new SavedContainer(container);
        } catch (Throwable ofTheContainer) {
            Failures.requireCausedByValue(ofTheContainer);
            opaque.add(Opaque.ofUnreadable(container));
            return;
        }
        if (!layout.isReadOnly()) {
            undos.add(saved);
        }
        if (SavedContainer.hasSlots(container)) {
            savedElements += saved.size();
            saved.replaceParts(part -> admit(part, true));
        } else {
            savedElements += saved.size() - saved.parts().length;
            admitParts(saved.parts());
        }
    }
}
