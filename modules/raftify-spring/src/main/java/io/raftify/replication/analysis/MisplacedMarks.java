package io.raftify.replication.analysis;

import io.raftify.annotation.Derived;
import io.raftify.annotation.ReplicatedState;
import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds {@link ReplicatedState} and {@link Derived} on the fields of helpers, where neither a snapshot nor a rollback sees them. */
@NullMarked
record MisplacedMarks(Reach reach, Findings findings) {

    void check(Site site) {
        Field field = reach.field(site);
        if (field == null) {
            return;
        }
        if (field.isAnnotationPresent(ReplicatedState.class) && isOfHelper(field) && !isOfRefusedBean(field)) {
            findings.add(Cause.STATE_OF_HELPER, site, WriteRule.nameOf(field));
        }
        if (field.isAnnotationPresent(Derived.class) && isOfHelper(field) && !mayBeState(field.getDeclaringClass())) {
            findings.add(Cause.DERIVED_OF_HELPER, site, WriteRule.nameOf(field));
        }
    }

    /** Whether an existing object has the field, and is no replicated bean. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isOfHelper(Field field) {
        List<Application.Bean> beans = reach.application().replicatedBeans();
        return reach.objects().ownersOf(field).stream()
                .anyMatch(owner -> beans.stream().noneMatch(bean -> bean.target() == owner));
    }

    /** Its own refusal says what to do. */
    private boolean isOfRefusedBean(Field field) {
        Application application = reach.application();
        return application.beanClasses().stream()
                .filter(field.getDeclaringClass()::isAssignableFrom)
                .anyMatch(bean -> !application.replicatedTypes().contains(bean));
    }

    /** A streamed state can hold objects of any class. */
    private boolean mayBeState(Class<?> type) {
        return reach.state().isValue(type)
                || reach.application().replicatedTypes().stream().anyMatch(reach.state()::isStreamed);
    }
}
