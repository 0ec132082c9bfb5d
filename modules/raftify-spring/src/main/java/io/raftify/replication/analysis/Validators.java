package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;

/** Finds the application's code that Bean Validation runs for a call: custom validators, and getters with a constraint. */
@NullMarked
final class Validators {

    private static final String CONSTRAINT = "jakarta.validation.Constraint";
    private static final String VALID = "jakarta.validation.Valid";
    private static final String VALIDATED = "org.springframework.validation.annotation.Validated";
    private static final String IS_VALID = "(Ljava/lang/Object;Ljakarta/validation/ConstraintValidatorContext;)Z";
    private static final Pattern VALIDATES =
            Pattern.compile("(jakarta|org/springframework)/validation/\\S*Validator\\S* validate");

    private final Reach reach;
    private final Map<Signature, Set<Signature>> byCall = new HashMap<>();

    Validators(Reach reach) {
        this.reach = reach;
    }

    /** Returns whether any call runs such code. */
    boolean addCalls() {
        reach.calls()
                .filter(call -> call.isVirtual() && !call.code().isThis(call.receiver()))
                .forEach(call -> Stream.ofNullable(reach.signature(call))
                        .flatMap(signature -> byCall.computeIfAbsent(signature, unused -> runBy(call)).stream())
                        .forEach(validator -> reach.addCall(call, validator)));
        return byCall.values().stream().anyMatch(found -> !found.isEmpty());
    }

    private Set<Signature> runBy(Call call) {
        Search search = new Search();
        if (call.is(VALIDATES)) {
            reach.state().valueClasses().forEach(search.pending::add);
        }
        reach.bodies(call).stream()
                .map(CallGraph.Body::owner)
                .filter(bean -> MergedAnnotations.from(bean, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                        .isPresent(VALIDATED))
                .flatMap(Classes::withSupertypes)
                .flatMap(level -> Stream.of(level.getDeclaredMethods()))
                .filter(method -> method.getName().equals(call.name())
                        && method.getParameterCount() == call.passed().size())
                .forEach(method -> {
                    search.addValue(method, method.getAnnotatedReturnType(), false);
                    Stream.of(method.getParameters())
                            .forEach(each -> search.addValue(each, each.getAnnotatedType(), false));
                });
        return search.complete();
    }

    private final class Search {

        final Deque<Class<?>> pending = new ArrayDeque<>();
        private final Set<Signature> found = new LinkedHashSet<>();

        Set<Signature> complete() {
            Set<Class<?>> seen = new HashSet<>();
            for (Class<?> type = pending.poll(); type != null; type = pending.poll()) {
                if (reach.applicationCode().contains(type) && seen.add(type)) {
                    Classes.withSupertypes(type).forEach(pending::add);
                    addConstraints(type);
                    Stream.of(type.getDeclaredFields())
                            .forEach(field -> addValue(field, field.getAnnotatedType(), false));
                    for (Method getter : type.getDeclaredMethods()) {
                        addValue(getter, getter.getAnnotatedReturnType(), false);
                        if (getter.getParameterCount() == 0
                                && MergedAnnotations.from(getter).isPresent(CONSTRAINT)) {
                            found.add(CallGraph.signatureOf(type, getter));
                        }
                    }
                }
            }
            return found;
        }

        void addValue(AnnotatedElement declaration, AnnotatedType type, boolean inCascade) {
            addConstraints(declaration);
            boolean cascades = inCascade
                    || MergedAnnotations.from(declaration.getAnnotations()).isPresent(VALID);
            if (cascades) {
                pending.add(ResolvableType.forType(type.getType()).toClass());
            }
            if (type instanceof AnnotatedParameterizedType generic) {
                Stream.of(generic.getAnnotatedActualTypeArguments()).forEach(each -> addValue(each, each, cascades));
            }
        }

        private void addConstraints(AnnotatedElement declaration) {
            MergedAnnotations.from(declaration.getAnnotations()).stream(CONSTRAINT)
                    .flatMap(constraint -> Stream.of(constraint.getClassArray("validatedBy")))
                    .filter(reach.applicationCode()::contains)
                    .forEach(validator -> found.add(new Signature(validator, "isValid", IS_VALID, true)));
        }
    }
}
