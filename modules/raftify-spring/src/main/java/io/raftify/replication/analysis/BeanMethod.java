package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.analysis.CallGraph.Signature;
import java.lang.reflect.Method;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;

/** A method with the class of its bean. The annotations of optional libraries are found by their names. */
@NullMarked
record BeanMethod(Class<?> bean, Method method) {

    static final String LEADER_ONLY = "io.raftify.leadership.LeaderOnly";

    Signature entry() {
        return CallGraph.signatureOf(bean, method);
    }

    /** Also finds it in a composed annotation, and on a method that this one overrides. */
    MergedAnnotation<?> annotation(String name) {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).get(name);
    }

    /** Like {@link #annotation}, but the class's annotation counts if the method has none. */
    MergedAnnotation<?> annotationOrThatOfClass(String name) {
        MergedAnnotation<?> own = annotation(name);
        return own.isPresent()
                ? own
                : MergedAnnotations.from(bean, SearchStrategy.TYPE_HIERARCHY).get(name);
    }

    boolean isAsync() {
        return annotationOrThatOfClass(Async.class.getName()).isPresent();
    }

    /** The first line of the method. Empty if it suppresses that kind of finding, or has no code. */
    Optional<Finding.Place> place(Class<?> replicatedBean, Deterministic.Kind kind, ClassFiles files) {
        return files.code(method)
                .filter(code -> !code.isReviewed(kind) && !Reviews.cover(bean, kind))
                .flatMap(code -> code.sites().stream())
                .findFirst()
                .map(site -> new Finding.Place(
                        replicatedBean, site.place(), site.code().describe(false), null));
    }
}
