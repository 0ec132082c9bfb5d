package io.raftify.replication.atomic;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.undo.BeanRoot.Use;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the streamed states that a rollback must restore. A rollback replaces the objects of a streamed state and each changed converted
 * value. So it includes the streamed states that may hold those objects, even if the command does not use them.
 */
@NullMarked
final class LinkedStreams {

    /** A replicated field with mutable converted values to which a streamed state can refer. */
    private record Index(ReplicatedBean streamed, ReplicatedBean owner, Field field) {}

    private final List<BeanFootprint> streams;

    /** Those that can share an object with another one. They are restored together. */
    private final List<ReplicatedBean> sharing;

    private final List<Index> indexes = new ArrayList<>();

    /** Takes the application's beans, in the order in which a snapshot restores them. */
    LinkedStreams(List<ReplicatedBean> beans) {
        this.streams = beans.stream()
                .filter(bean -> bean.state().streamed() != null)
                .map(BeanFootprint::of)
                .toList();
        this.sharing = streams.stream()
                .filter(one ->
                        streams.stream().anyMatch(other -> mayHoldPartOf(one, other) || mayHoldPartOf(other, one)))
                .map(BeanFootprint::bean)
                .toList();
        streams.forEach(stream -> beans.forEach(owner -> addIndexes(stream, owner)));
    }

    private static boolean mayHoldPartOf(BeanFootprint holder, BeanFootprint source) {
        Footprint held = holder.streamed();
        return !holder.bean().name().equals(source.bean().name())
                && held.sharesKindWith(source.streamed())
                && (held.isOpen()
                        || held.types().stream()
                                .anyMatch(type ->
                                        type.isAssignableFrom(source.bean().type())));
    }

    private void addIndexes(BeanFootprint stream, ReplicatedBean owner) {
        ReflectionUtils.doWithFields(
                owner.type(),
                field -> indexes.add(new Index(stream.bean(), owner, field)),
                field -> BeanFootprint.isMarked(field)
                        && hasConvertedValues(owner, field)
                        && stream.mayIndex(owner, field));
    }

    private static boolean hasConvertedValues(ReplicatedBean owner, Field field) {
        Footprint values = new Footprint();
        values.add(field, ResolvableType.forField(field, owner.type()), BeanFootprint.valueOf(field, owner.target()));
        return values.types().stream()
                .anyMatch(type -> ConvertedValues.hasConverter(type)
                        && !ValueType.of(type).isImmutable());
    }

    /** The streamed beans for the rollback of a command, in the order of their restore. */
    List<ReplicatedBean> restoredFor(UsedState used) {
        boolean needsSharing = sharing.stream().anyMatch(bean -> isAffected(bean, used));
        return streams.stream()
                .map(BeanFootprint::bean)
                .filter(bean -> isAffected(bean, used) || (needsSharing && sharing.contains(bean)))
                .toList();
    }

    private boolean isAffected(ReplicatedBean streamed, UsedState used) {
        return used.hasStreamOf(streamed)
                || indexes.stream()
                        .anyMatch(index -> index.streamed().name().equals(streamed.name())
                                && used.useOf(index.owner(), index.field()) != Use.NONE);
    }
}
