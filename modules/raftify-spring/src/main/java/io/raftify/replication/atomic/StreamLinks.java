package io.raftify.replication.atomic;

import io.raftify.replication.model.ReplicatedBean;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Knows which streamed beans refer to other ones. A restore creates new objects, and such a bean may hold the old ones. So a rollback
 * restores both beans or neither.
 */
@NullMarked
final class StreamLinks {

    /** By the name of a bean, the names of the other streamed beans that its fields lead to. */
    private final Map<String, Set<String>> sources = new HashMap<>();

    private final List<ReplicatedBean> inOrder;

    StreamLinks(Collection<ReplicatedBean> beans) {
        List<ReplicatedBean> streamed =
                beans.stream().filter(bean -> bean.state().streamed() != null).toList();
        List<ReplicatedBean> ofApplication = streamed.stream()
                .filter(bean -> BeanFootprint.isReachable(bean) && !ReplicatedBean.isLibrary(bean.type()))
                .toList();
        ofApplication.forEach(bean -> sources.put(bean.name(), sourcesAmong(ofApplication, bean)));
        // A bean also leads to the sources of its sources, so it has more than each of them.
        this.inOrder = streamed.stream()
                .sorted(Comparator.comparingInt(bean -> sourcesOf(bean).size()))
                .toList();
    }

    private static Set<String> sourcesAmong(List<ReplicatedBean> streamed, ReplicatedBean bean) {
        Set<Class<?>> reached = BeanFootprint.of(bean).streamed().types();
        return streamed.stream()
                .filter(other ->
                        reached.stream().anyMatch(type -> type != Object.class && type.isAssignableFrom(other.type())))
                .map(ReplicatedBean::name)
                .filter(name -> !name.equals(bean.name()))
                .collect(Collectors.toSet());
    }

    private Set<String> sourcesOf(ReplicatedBean bean) {
        return sources.getOrDefault(bean.name(), Set.of());
    }

    /** All streamed beans, each after those that it refers to. */
    List<ReplicatedBean> inOrder() {
        return inOrder;
    }

    /** The given beans, and those that refer to one of them or that one of them refers to. */
    List<ReplicatedBean> withLinked(List<ReplicatedBean> used) {
        Set<String> changed = new HashSet<>();
        for (ReplicatedBean bean : used) {
            changed.add(bean.name());
            changed.addAll(sourcesOf(bean));
        }
        return inOrder.stream()
                .filter(bean -> changed.contains(bean.name()) || !Collections.disjoint(changed, sourcesOf(bean)))
                .toList();
    }
}
