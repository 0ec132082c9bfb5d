package io.raftify.replication.undo;

import io.raftify.replication.undo.Refill.Stage;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Undoes one command. The application's code fails on every member and in every replay alike, so no such failure stops the member. */
final class Rollback {

    /** The hash of a key can depend on another set that is refilled, and so on. */
    private static final int MAX_PASSES = 8;

    private static final Logger log = LoggerFactory.getLogger(Rollback.class);

    private final OwnCollections own;
    private final KnownObjects known;
    private final List<Undo> undos;
    private final List<Opaque> opaque;
    private final List<BeanRoot> roots;
    private final List<Refill> refills = new ArrayList<>();
    private final Set<String> problems = new TreeSet<>();

    Rollback(OwnCollections own, KnownObjects known, List<Undo> undos, List<Opaque> opaque, List<BeanRoot> roots) {
        this.own = own;
        this.known = known;
        this.undos = undos;
        this.opaque = opaque;
        this.roots = roots;
    }

    /** Returns the classes of the objects that could not be restored. */
    List<String> run(boolean overflowed) {
        IdentityHashMap<Object, Object> oldForms = new IdentityHashMap<>();
        for (Opaque each : opaque) {
            // An overflow within a library can spoil a value and leave its stored form as it was, as by a wrong size.
            if (each.hasChanged() || (overflowed && each.canBeReplaced())) {
                attempt(each.value(), () -> oldForms.put(each.value(), each.exactForm()));
            }
        }
        known.restoreFields();
        for (int i = undos.size() - 1; i >= 0; i--) {
            Undo undo = undos.get(i);
            attempt(undo.container(), () -> Optional.ofNullable(undo.restore()).ifPresent(refills::add));
        }
        refillAll();
        if (refills.stream()
                .anyMatch(refill -> !Kinds.hasFacade(refill.container().getClass()))) {
            // The code of an application's collection may have assigned fields again.
            known.restoreFields();
        }
        if (!oldForms.isEmpty()) {
            new Replacement(own, oldForms, refills, this::attempt).replaceIn(roots);
            refillAll();
        }
        refills.forEach(refill -> attempt(refill.container(), refill::requireComplete));
        return List.copyOf(problems);
    }

    private void refillAll() {
        if (refills.isEmpty()) {
            return;
        }
        for (Stage stage : Stage.values()) {
            List<Refill> due =
                    refills.stream().filter(refill -> refill.stage() == stage).toList();
            int passes = stage == Stage.READS_NOTHING ? 1 : MAX_PASSES;
            while (passes > 0 && refill(due)) {
                passes--;
            }
        }
    }

    /** Returns whether a container has changed. */
    private boolean refill(List<Refill> due) {
        List<Refill> changed = new ArrayList<>();
        for (Refill refill : due) {
            attempt(refill.container(), () -> {
                if (refill.run()) {
                    changed.add(refill);
                }
            });
        }
        if (!changed.isEmpty()) {
            // A hash or a comparator may have filled a cache from a container that was not yet restored.
            known.resetDerivedFields();
        }
        return !changed.isEmpty();
    }

    private void attempt(Object subject, Runnable step) {
        try {
            step.run();
        } catch (Throwable failure) {
            Failures.requireShared(failure);
            if (problems.add(subject.getClass().getName())) {
                log.error(
                        "A rollback is incomplete, because a {} could not be restored.",
                        subject.getClass().getName(),
                        failure);
            }
        }
    }
}
