package io.raftify.replication.observe;

import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.MapSizes;
import io.raftify.replication.stored.MapSize;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** What monitoring may know about the replicated beans, once all singletons exist. Internal to raftify. */
public final class BeanStatistics {

    private final BeanCatalog catalog;
    private final ApplicationState state;
    private final Supplier<List<Supplier<JournalStatus>>> journals;

    public BeanStatistics(
            BeanCatalog catalog, ApplicationState state, Supplier<List<Supplier<JournalStatus>>> journals) {
        this.journals = journals;
        this.catalog = catalog;
        this.state = state;
    }

    /** Bytes by bean, as of the last time that its state was serialized or restored. */
    public Map<String, Long> stateSizes() {
        return state.sizes().byBean();
    }

    /** The entries of each stored map, by {@code bean.field}. */
    public Map<String, Long> mapEntries() {
        return byMap(MapSize::entries);
    }

    /** The serialized bytes of each stored map, by {@code bean.field}. */
    public Map<String, Long> mapBytes() {
        return byMap(MapSize::bytes);
    }

    private Map<String, Long> byMap(ToLongFunction<MapSize> figure) {
        Map<String, Long> figures = new TreeMap<>();
        MapSizes.of(state).forEach((name, size) -> figures.put(name, figure.applyAsLong(size)));
        return figures;
    }

    /** One reader for each journal that has a receiver on this member. A reader waits briefly for a running command. */
    public List<Supplier<JournalStatus>> journals() {
        return journals.get();
    }

    /** The names under which queries are observed. */
    public List<String> queries() {
        return catalog.beans().stream()
                .flatMap(bean -> bean.queries().keySet().stream())
                .map(this::queryName)
                .distinct()
                .toList();
    }

    /** Bean and method; type and method if several beans inherit it. */
    public String queryName(Method method) {
        Class<?> type = method.getDeclaringClass();
        List<ReplicatedBean> owners = catalog.beans().stream()
                .filter(bean -> type.isInstance(bean.target()))
                .toList();
        return (owners.size() == 1 ? owners.get(0).name() : type.getSimpleName()) + "." + method.getName();
    }
}
