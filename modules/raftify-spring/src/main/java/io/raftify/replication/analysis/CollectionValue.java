package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Tells which collection or map a value is, or is a view of. */
@NullMarked
record CollectionValue(Reach reach, SourceValue value) {

    /** @param user a call on the value, whose declared type decides if neither a creation nor a field shows the class */
    boolean hasClass(Class<?> type, Call user) {
        String name = Type.getInternalName(type);
        List<Site> origins = new Trace(reach, value).origins(call -> call.is(Views.OF_RECEIVER));
        Stream<Boolean> created = origins.stream()
                .filter(origin -> origin.opcode() == Opcodes.NEW)
                .map(origin -> ((TypeInsnNode) origin.instruction()).desc.equals(name));
        Stream<Boolean> held = reach.fields(origins.stream())
                .flatMap(field -> reach.objects().valuesOf(field).stream())
                .map(type::isInstance);
        return Stream.concat(created, held)
                .reduce(Boolean::logicalAnd)
                .orElse(user.owner().equals(name));
    }

    boolean isUnreviewedState(Deterministic.Kind kind) {
        Set<Field> roots = new Ownership(reach, value, reach.state()::contains).roots();
        return roots.stream()
                .anyMatch(root -> reach.isState(root) && !reach.state().isReviewed(root, kind));
    }
}
