package io.raftify.replication.atomic;

import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.BeanState;
import io.raftify.replication.state.StateImage;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives all members the same unmodifiable collections at the raise to format level 5. A member that has restored a snapshot of level 4 has
 * plain views, and cannot tell what they were. So a member that still has an original restores such a copy of its own state.
 */
@NullMarked
public final class CollectionAlignment {

    private static final Logger log = LoggerFactory.getLogger(CollectionAlignment.class);

    private CollectionAlignment() {}

    /** Call it while the state is still at level 4. Returns null if there is nothing to replace, or if the state cannot be copied. */
    public static StateImage.@Nullable Replacement prepare(ApplicationState whole, Collection<ReplicatedBean> all) {
        List<ReplicatedBean> beans = all.stream()
                .filter(bean -> !ReplicatedBean.isLibrary(bean.type()))
                .toList();
        ApplicationState state = whole.only(
                        beans.stream().map(bean -> stateOf(bean, beans)).toList())
                .inHeap();
        try {
            return state.hasKindsOfLevel5() ? StateImage.forRollback(state).copy() : null;
        } catch (RuntimeException unwritable) {
            // A failure here would stop every member at this entry, and again at each replay.
            log.error(
                    "The unmodifiable collections of this member may differ from those of other members after the raise to format"
                            + " level 5, because the state cannot be serialized. Remove the cause with a command. If this"
                            + " member then reports a divergence, repair it.",
                    unwritable);
            return null;
        }
    }

    /** Streamed state can be larger than the heap. It is copied only if it can refer to an object that is replaced. */
    private static BeanState stateOf(ReplicatedBean bean, List<ReplicatedBean> beans) {
        BeanState state = bean.state();
        return state.streamed() == null || mayIndexAny(BeanFootprint.of(bean), beans) ? state : state.withoutStream();
    }

    private static boolean mayIndexAny(BeanFootprint streamed, List<ReplicatedBean> beans) {
        return beans.stream()
                .anyMatch(owner -> BeanFootprint.of(owner).ownObjects().keySet().stream()
                        .anyMatch(field -> streamed.mayIndex(owner, field)));
    }
}
