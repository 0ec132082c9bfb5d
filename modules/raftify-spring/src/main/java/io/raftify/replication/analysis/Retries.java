package io.raftify.replication.analysis;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.BeanUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.resilience.retry.MethodRetryPredicate;

/** Reads the {@code @Retryable} of Spring Framework and that of Spring Retry on one method. */
@NullMarked
record Retries(BeanMethod method, Application application) {

    private static final String SPRING_RETRY = "org.springframework.retry.annotation.Retryable";

    boolean isDeclared() {
        return method.annotationOrThatOfClass(Retryable.class.getName()).isPresent()
                || method.annotationOrThatOfClass(SPRING_RETRY).isPresent();
    }

    /** Whether a call whose outcome is unknown can be repeated. */
    boolean includeUnknownOutcome() {
        return include(List.of(application.unknownOutcome().getClass()));
    }

    /** @param failure the classes of the exception that reports an unknown outcome, and of its causes. Both annotations match causes */
    boolean include(List<Class<?>> failure) {
        MergedAnnotation<?> framework = method.annotationOrThatOfClass(Retryable.class.getName());
        MergedAnnotation<?> library = method.annotationOrThatOfClass(SPRING_RETRY);
        return (framework.isPresent() && frameworkRetries(framework, failure))
                || (library.isPresent() && libraryRetries(library, failure));
    }

    private boolean frameworkRetries(MergedAnnotation<?> retryable, List<Class<?>> failure) {
        boolean never = retryable.getLong("maxRetries") == 0
                && retryable.getString("maxRetriesString").isEmpty();
        return !never
                && isSelected(failure, classesIn(retryable, "includes"), classesIn(retryable, "excludes"))
                && accepts(retryable.getClass("predicate"));
    }

    private boolean libraryRetries(MergedAnnotation<?> retryable, List<Class<?>> failure) {
        boolean never = retryable.getInt("maxAttempts") == 1
                && retryable.getString("maxAttemptsExpression").isEmpty();
        return !never
                && isSelected(
                        failure,
                        classesIn(retryable, "value", "retryFor", "include"),
                        classesIn(retryable, "noRetryFor", "exclude"));
    }

    private static List<Class<?>> classesIn(MergedAnnotation<?> retryable, String... attributes) {
        return Stream.of(attributes)
                .filter(name -> retryable.getValue(name).isPresent())
                .<Class<?>>flatMap(name -> Stream.of(retryable.getClassArray(name)))
                .toList();
    }

    private static boolean isSelected(List<Class<?>> failure, List<Class<?>> included, List<Class<?>> excluded) {
        Predicate<Class<?>> covers = type -> failure.stream().anyMatch(type::isAssignableFrom);
        return (included.isEmpty() || included.stream().anyMatch(covers))
                && excluded.stream().noneMatch(covers);
    }

    /** A predicate that cannot be asked may retry everything. */
    private boolean accepts(Class<?> predicate) {
        if (predicate == MethodRetryPredicate.class) {
            return true;
        }
        try {
            Object instance = application.beansOf(predicate).stream()
                    .filter(predicate::isInstance)
                    .findFirst()
                    .orElseGet(() -> BeanUtils.instantiateClass(predicate));
            return ((MethodRetryPredicate) instance).shouldRetry(method.method(), application.unknownOutcome());
        } catch (RuntimeException unavailable) {
            return true;
        }
    }
}
