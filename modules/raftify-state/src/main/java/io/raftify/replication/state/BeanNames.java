package io.raftify.replication.state;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Translates between the names of this version's beans and those in an image. */
public final class BeanNames {

    /** For beans that have kept their names and fields. */
    public static final BeanNames UNCHANGED = new BeanNames(List.of(), Map.of());

    private final Map<String, String> stored = new HashMap<>();
    private final Map<String, String> current = new HashMap<>();
    private final Map<String, String> successors;
    private final Set<String> withUnclaimedData = new HashSet<>();

    /** @param successors by the stored name of a bean, a bean of this version that has taken over one of its fields */
    BeanNames(Collection<BeanState> beans, Map<String, String> successors) {
        this.successors = successors;
        for (BeanState bean : beans) {
            stored.put(bean.name(), bean.storedName());
            current.put(bean.storedName(), bean.name());
        }
    }

    void addUnclaimed(String bean) {
        withUnclaimedData.add(bean);
    }

    /** Whether the image holds data of the bean that no field of this version takes; true without an image. */
    public boolean hasUnclaimedData(String bean) {
        return equals(UNCHANGED) || withUnclaimedData.contains(bean);
    }

    /** The name to write for a bean of this version. */
    public String stored(String bean) {
        return stored.getOrDefault(bean, bean);
    }

    /** The name in this version of a bean in the image. */
    public String current(String bean) {
        return current.getOrDefault(bean, bean);
    }

    /** As {@link #current}, but a bean that this version lacks becomes one that has taken over a field from it. */
    public String successor(String bean) {
        return current.getOrDefault(bean, successors.getOrDefault(bean, bean));
    }
}
