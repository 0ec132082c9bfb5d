package io.raftify.replication.atomic;

import io.raftify.replication.atomic.CommandReach.Assumption;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.undo.BeanRoot.Use;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Where a command's code can enter the heap state.
 *
 * @param fields by the name of their bean
 * @param streamed the names of the beans whose streamed state it can change
 */
record UsedState(Map<String, Map<Field, Use>> fields, Set<String> streamed, List<Assumption> assumptions) {

    boolean hasFieldsOf(ReplicatedBean bean) {
        return fields.containsKey(bean.name());
    }

    Use useOf(ReplicatedBean bean, Field field) {
        return fields.getOrDefault(bean.name(), Map.of()).getOrDefault(field, Use.NONE);
    }

    boolean hasStreamOf(ReplicatedBean bean) {
        return streamed.contains(bean.name());
    }
}
