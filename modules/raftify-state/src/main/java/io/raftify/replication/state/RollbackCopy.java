package io.raftify.replication.state;

import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.types.ValueType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Copies the heap state of some beans before an atomic command. Immutable values are kept by reference, also inside a final
 * container or a flat object; only the remaining fields and streamed state are serialized.
 */
@NullMarked
public final class RollbackCopy {

    private record FlatField(StateField field, Object container) {}

    private final List<StateField> values = new ArrayList<>();
    private final List<FlatField> containers = new ArrayList<>();
    private final Map<StateField, FlatObject> objects = new LinkedHashMap<>();
    private final @Nullable StateImage rest;

    /**
     * Decides how each field is copied.
     *
     * @param fixed whether a container is a plain one of the JDK to which only final fields can refer
     * @param flatClasses the classes of {@linkplain FlatObject flat objects} to which only the beans' own fields can refer
     */
    public RollbackCopy(
            ApplicationState state, Predicate<String> beanNames, Predicate<Object> fixed, Set<Class<?>> flatClasses) {
        List<BeanState> serialized = new ArrayList<>();
        for (BeanState bean : state.inHeap().beans()) {
            if (!beanNames.test(bean.name())) {
                continue;
            }
            List<StateField> deep = new ArrayList<>();
            for (StateField field : bean.fields()) {
                Object container = field.first();
                if (ValueType.of(field.type()).isImmutable()) {
                    values.add(field);
                } else if (flatClasses.contains(field.model().raw())) {
                    values.add(field);
                    objects.put(field, new FlatObject(field.model().raw()));
                } else if (container != null && fixed.test(container) && isFlat(field, container)) {
                    containers.add(new FlatField(field, container));
                } else {
                    deep.add(field);
                }
            }
            if (!deep.isEmpty() || bean.streamed() != null) {
                serialized.add(new BeanState(bean.name(), bean.type(), deep, bean.streamed()));
            }
        }
        this.rest = serialized.isEmpty() ? null : StateImage.forRollback(state.only(serialized));
    }

    private static boolean isFlat(StateField field, Object container) {
        if (field.holder() != null) {
            return ValueType.of(field.valueType()).isImmutable();
        }
        // A container of no known kind has a comparator, which may read other fields while it is refilled.
        return ContainerKind.of(container) != null
                && ValueType.of(field.elementType()).isImmutable()
                && (!field.isMap() || ValueType.of(field.keyType()).isImmutable());
    }

    /**
     * Copies the state now. No other command may be running.
     *
     * @throws UnwritableStateException if a field holds what cannot be deserialized as it is
     */
    public StateImage.Replacement take() {
        StateImage.Replacement image = rest == null ? null : rest.copy();
        List<@Nullable Object> savedValues = new ArrayList<>(values.size());
        values.forEach(field -> savedValues.add(field.get()));
        List<@Nullable Object[]> savedContents = new ArrayList<>(containers.size());
        containers.forEach(flat -> savedContents.add(Contents.of(flat.container())));
        List<FlatObject.SavedField> savedFields = new ArrayList<>();
        objects.forEach((field, flat) -> flat.save(field.get(), savedFields));
        return () -> {
            savedFields.forEach(FlatObject.SavedField::restore);
            for (int i = 0; i < values.size(); i++) {
                values.get(i).put(savedValues.get(i));
            }
            for (int i = 0; i < containers.size(); i++) {
                Contents.replace(containers.get(i).container(), savedContents.get(i));
            }
            if (image != null) {
                image.putInPlace();
            }
        };
    }
}
