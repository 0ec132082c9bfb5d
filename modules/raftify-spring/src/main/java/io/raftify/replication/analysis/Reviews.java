package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads {@link Deterministic} annotations. Internal. */
@NullMarked
public final class Reviews {

    private Reviews() {}

    /** Whether the method, class or field suppresses that kind of finding. */
    public static boolean cover(AnnotatedElement element, Deterministic.Kind kind) {
        Deterministic review = element.getAnnotation(Deterministic.class);
        return review != null
                && !review.value().isBlank()
                && (review.ignore().length == 0 || List.of(review.ignore()).contains(kind));
    }
}
