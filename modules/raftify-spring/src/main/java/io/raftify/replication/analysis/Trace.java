package io.raftify.replication.analysis;

import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Follows a value backwards through arguments and results. An argument of a method that was entered through its result leads back
 * to that call alone, so a shared getter or helper does not mix up the values of its callers.
 */
@NullMarked
final class Trace {

    /** The bounds keep the analysis linear. A trace that exceeds one ends there. */
    private static final int MAX_STEPS = 2_000;

    private static final int MAX_CALLS = 8;

    /**
     * A place that the value may come from.
     *
     * @param path the fields and elements that lead from the value of the site to the traced one
     * @param calls those whose results were entered, the innermost first
     */
    record Step(Site site, List<String> path, List<Call> calls) {}

    private final Reach reach;
    private final Predicate<Site> ends;
    private final Set<Step> seen = new HashSet<>();
    private final Deque<Step> pending = new ArrayDeque<>();
    private boolean staysInMethod;
    private boolean exceedsBounds;

    Trace(Reach reach, SourceValue value) {
        this(reach, value, site -> false);
    }

    /** @param ends the arguments that are not followed to the callers */
    Trace(Reach reach, SourceValue value, Predicate<Site> ends) {
        this.reach = reach;
        this.ends = ends;
        add(value, List.of(), List.of());
    }

    /** A trace that ends at the arguments of the value's own method. It still enters the methods that this one calls. */
    static Trace inMethod(Reach reach, SourceValue value, List<String> path) {
        Trace trace = new Trace(reach, new SourceValue(1));
        trace.staysInMethod = true;
        trace.add(value, path, List.of());
        return trace;
    }

    boolean staysInMethod() {
        return staysInMethod;
    }

    boolean exceedsBounds() {
        return exceedsBounds;
    }

    /** The fields that a value may come from, also through the first argument of the accepted calls. */
    static Stream<Field> fields(Reach reach, SourceValue value, Predicate<Call> through) {
        return reach.fields(new Trace(reach, value).origins(through).stream());
    }

    /** All that the value may come from, also through fields and through the first argument of the accepted calls. */
    List<Site> origins(Predicate<Call> through) {
        return originsBy(
                call -> through.test(call) ? call.arguments().stream().limit(1).toList() : List.of());
    }

    /** @param operands the values that a call of a library passes on */
    List<Site> originsBy(Function<Call, List<SourceValue>> operands) {
        List<Site> found = new ArrayList<>();
        for (Step step = next(); step != null; step = next()) {
            found.add(step.site());
            Field field = reach.field(step.site());
            if (field != null) {
                reach.possibleValues(field).forEach(value -> add(value, List.of(), List.of()));
            } else if (step.site() instanceof Call call) {
                for (SourceValue operand : operands.apply(call)) {
                    add(operand, List.of(), step.calls());
                }
            }
        }
        return found;
    }

    void add(SourceValue value, List<String> path, List<Call> calls) {
        reach.sources(value).map(site -> new Step(site, path, calls)).forEach(step -> {
            if (seen.size() >= MAX_STEPS || calls.size() > MAX_CALLS) {
                exceedsBounds = true;
            } else if (seen.add(step)) {
                pending.add(step);
            }
        });
    }

    /** Null at the end. The caller continues from fields and from calls of libraries. */
    @Nullable Step next() {
        Step step = pending.poll();
        if (step == null) {
            return null;
        }
        if (step.site().instruction() instanceof VarInsnNode argument && !ends.test(step.site())) {
            callsOf(step).forEach(call -> add(call.arguments().get(argument.var), step.path(), rest(step.calls())));
        } else if (step.site() instanceof Call call && !call.isLater()) {
            addResults(call, step.path(), step.calls());
        }
        return step;
    }

    void addResults(Call call, List<String> path, List<Call> calls) {
        reach.targets(call).stream().flatMap(Code::results).forEach(result -> add(result, path, prepend(call, calls)));
    }

    /** The calls that may have passed the argument at this step. */
    List<Call> callsOf(Step argument) {
        if (!argument.calls().isEmpty()) {
            return argument.calls().subList(0, 1);
        }
        return staysInMethod ? List.of() : reach.callers(argument.site().code());
    }

    static <T> List<T> prepend(T first, List<T> rest) {
        return Stream.concat(Stream.of(first), rest.stream()).toList();
    }

    static <T> List<T> rest(List<T> list) {
        return list.isEmpty() ? list : list.subList(1, list.size());
    }
}
