package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.Trace.Step;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.function.SingletonSupplier;

/** Tells whether commands can change the collection in a field after a view of it was created. */
@NullMarked
final class ChangingCollections {

    private final Reach reach;
    private final SingletonSupplier<Set<Field>> changedInPlace = SingletonSupplier.of(this::findChanged);

    ChangingCollections(Reach reach) {
        this.reach = reach;
    }

    /** @param read the step of the view's trace that reads the field */
    boolean mayChangeAfter(Step read, Field field) {
        return (reach.state().contains(field) || changedInPlace.obtain().contains(field)) && !isHandedOver(read, field);
    }

    /** A command that also assigns the field may leave the only reference to the view. */
    private boolean isHandedOver(Step read, Field field) {
        Site site = read.calls().isEmpty() ? read.site() : read.calls().getLast();
        Set<Node> readers = reach.leadingTo(List.of(site));
        Set<Node> replacers = reach.leadingTo(reach.writes(field).stream()
                .filter(write -> !isInConstructor(write))
                .toList());
        return reach.entries().stream()
                .anyMatch(entry -> replacers.contains(entry) && (readers.contains(entry) || reach.isOutside(site)));
    }

    private Set<Field> findChanged() {
        return reach.calls()
                .filter(call -> WriteRule.changesFirstArgument(call) && !isInConstructor(call))
                .flatMap(call -> Trace.fields(reach, call.arguments().getFirst(), view -> view.is(Views.OF_RECEIVER)))
                .collect(Collectors.toSet());
    }

    private static boolean isInConstructor(Site site) {
        return site.code().name().equals("<init>");
    }
}
