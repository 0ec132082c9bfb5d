package io.raftify.replication.atomic;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.StoredMap;
import io.raftify.replication.analysis.CallGraph;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.bytecode.LibraryCode;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.core.ResolvableType;

/** Finds the beans whose state a command can change, with the beans that may share a mutable object with those. */
final class CopiedBeansSearch extends CommandReach {

    private final Set<String> reached = new TreeSet<>();
    private final Set<String> fields = new TreeSet<>();

    /** That of the command, and those of the reached beans. Merging them would copy a linked model for each bean and command. */
    private final List<Footprint> footprints = new ArrayList<>(List.of(footprint));

    private boolean reachesStreamedState;
    private boolean usesMutableField;

    private CopiedBeansSearch(List<BeanFootprint> beans, ClassFiles files, ReplicatedMethod command) {
        super(beans, command, listener -> new CallGraph(files, listener));
    }

    static Result find(Object target, ReplicatedMethod method, List<BeanFootprint> beans, ClassFiles files) {
        CopiedBeansSearch search = new CopiedBeansSearch(beans, files, method);
        search.begin(target, method);
        int before;
        do {
            search.code.complete();
            before = search.reached.size();
            for (BeanFootprint bean : beans) {
                // Nothing passes between a library bean and any other.
                if (!ReplicatedBean.isLibrary(method.beanClass())
                        && !ReplicatedBean.isLibrary(bean.bean().type())
                        && !search.reached.contains(bean.bean().name())
                        && search.mayShareWith(bean)) {
                    search.addObject(bean.bean().target());
                }
            }
        } while (search.reached.size() > before);
        return new Result(
                List.copyOf(search.reached),
                Set.copyOf(search.fields),
                List.copyOf(search.assumptions),
                search.code.mayUseOrder(),
                search.usesMutableField || search.changesUnmarkedState || search.reachesStreamedState);
    }

    private boolean mayShareWith(BeanFootprint bean) {
        return footprints.stream().anyMatch(own -> own.overlaps(bean.marked()) || own.overlaps(bean.streamed()))
                || bean.marked().isOpen()
                || (bean.isStreamed() && changesUnmarkedState)
                || (bean.streamed().isOpen()
                        && (reachesStreamedState || footprints.stream().anyMatch(Footprint::hasReplaceableObjects)));
    }

    @Override
    void addBean(BeanFootprint bean) {
        requireKnownCode(bean);
        reached.add(bean.bean().name());
        reachesStreamedState |= bean.isStreamed();
        footprints.add(bean.marked());
        footprints.add(bean.streamed());
        instantiate(bean.marked(), bean.bean().name());
        bean.customContainers().forEach((field, container) -> {
            if (LibraryCode.contains(container.getClass())) {
                throw unknown(field, "which may be a view of another collection");
            }
            addObject(container);
        });
    }

    @Override
    void useMarked(BeanFootprint bean, Field field, ResolvableType type) {
        fields.add(bean.bean().name() + "." + field.getName());
        usesMutableField |= !ValueType.of(type).isImmutable()
                && !(BeanFootprint.valueOf(field, bean.bean().target()) instanceof StoredMap<?, ?>);
    }

    @Override
    void useUnmarked(BeanFootprint bean) {}
}
