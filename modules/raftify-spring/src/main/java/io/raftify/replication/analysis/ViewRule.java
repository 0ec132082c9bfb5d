package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Instructions;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.ReflectionUtils;

/** Finds a field of the state that gets a view of another one, or a part of its former value. A snapshot stores the two as separate collections. */
@NullMarked
record ViewRule(Reach reach) {

    private static final Pattern WRAPS = Pattern.compile(
            "(java/util/Collections|com/google/common/collect/\\w+|org/apache/commons/\\S+) unmodifiable");
    private static final Pattern VIEWS = Pattern.compile(
            "java/util/\\S+ (" + Views.OF_WHOLE + "|navigableKeySet|sub\\w+|head\\w+|tail\\w+|descending\\w+)\\(");

    List<Finding> check() {
        List<Finding> found = new ArrayList<>();
        reach.state().storedFields().forEach((field, bean) -> {
            if (mayHoldView(field) && !reach.state().isReviewed(field, Cause.STORED_VIEW.kind())) {
                assignmentsOf(field).forEach(assignment -> check(field, assignment, bean, found));
            }
        });
        return found;
    }

    private static boolean mayHoldView(Field field) {
        return field.getType().isInterface()
                && (Iterable.class.isAssignableFrom(field.getType()) || Map.class.isAssignableFrom(field.getType()));
    }

    /** Most classes create no view, so their methods need not be analyzed. */
    private Stream<Site> assignmentsOf(Field field) {
        Class<?> owner = field.getDeclaringClass();
        boolean createsViews = Stream.ofNullable(reach.files().find(Type.getInternalName(owner), owner))
                .flatMap(file -> file.methods.stream())
                .flatMap(Instructions::of)
                .anyMatch(each ->
                        each instanceof MethodInsnNode call && isView(call.owner + " " + call.name + call.desc));
        return Stream.concat(
                        createsViews ? reach.assignments(field).stream() : Stream.empty(), reach.writes(field).stream())
                .distinct();
    }

    private void check(Field field, Site assignment, Class<?> bean, List<Finding> found) {
        Code method = assignment.code();
        if (reach.isReviewed(method, Cause.STORED_VIEW.kind())) {
            return;
        }
        List<Call> views = valuesBehind(assignment.operand(0), call -> false)
                .filter(source -> source instanceof Call call && isView(call.key()))
                .map(Call.class::cast)
                .toList();
        Finding.Place place = new Finding.Place(bean, assignment.place(), method.describe(false), null);
        Optional<Field> original = views.stream()
                .flatMap(view -> originalsOf(view, field, assignment))
                .findFirst();
        if (original.isPresent()) {
            String names = WriteRule.nameOf(field) + " of " + WriteRule.nameOf(original.get());
            found.add(new Finding(place, Cause.STORED_VIEW.problem(names)));
        } else if (views.stream().anyMatch(this::isOfModifiableLocal)) {
            found.add(new Finding(place, Cause.STORED_LOCAL_VIEW.problem(WriteRule.nameOf(field))));
        }
    }

    /** A view of an unmodifiable collection is stored like a copy. The collection of a parameter may be modifiable. */
    private boolean isOfModifiableLocal(Call view) {
        if (!view.is(VIEWS)) {
            return false;
        }
        List<Site> sources = valuesBehind(view.arguments().get(0), call -> call.is(VIEWS))
                .filter(source -> !(source instanceof Call call && call.is(VIEWS)))
                .toList();
        boolean ofParameter = sources.stream()
                .noneMatch(source -> source instanceof Call || source.instruction() instanceof FieldInsnNode);
        return ofParameter || sources.stream().anyMatch(source -> source.opcode() == Opcodes.NEW);
    }

    private static boolean isView(String call) {
        return WRAPS.matcher(call).lookingAt() || VIEWS.matcher(call).lookingAt();
    }

    /** An unmodifiable view is stored like a copy, which is right if nothing else has the original. No snapshot can hold another view. */
    private Stream<Field> originalsOf(Call view, Field field, Site assignment) {
        if (!view.is(WRAPS)) {
            return valuesBehind(assignment.operand(0), call -> call.is(VIEWS)).flatMap(this::storedFieldAt);
        }
        return valuesBehind(view.arguments().get(0), call -> call.is(VIEWS))
                .flatMap(wrapped -> holdersOf(wrapped, assignment.code()))
                .filter(original -> !original.equals(field) && !isReplacedAfter(assignment, original));
    }

    /** The sources of a value in its own method and in the getters that this one calls, without following fields. */
    private Stream<Site> valuesBehind(SourceValue value, Predicate<Call> through) {
        Trace trace = Trace.inMethod(reach, value, List.of());
        List<Site> sites = new ArrayList<>();
        for (Trace.Step step = trace.next(); step != null; step = trace.next()) {
            sites.add(step.site());
            if (step.site() instanceof Call call && through.test(call)) {
                trace.add(call.arguments().get(0), List.of(), step.calls());
            }
        }
        return sites.stream();
    }

    /** The fields of the state from which the value is read, or to which the method assigns it. */
    private Stream<Field> holdersOf(Site value, Code method) {
        Stream<Site> assignments = method.sites().stream()
                .filter(site -> site.opcode() == Opcodes.PUTFIELD
                        && site.operand(0).insns.contains(value.instruction()));
        return Stream.concat(Stream.of(value), assignments).flatMap(this::storedFieldAt);
    }

    /** A constructor of a bean is no part of the call graph, so the field is found by its name. */
    private Stream<Field> storedFieldAt(Site site) {
        if (!(site.instruction() instanceof FieldInsnNode access)) {
            return Stream.empty();
        }
        return reach.load(site.code(), access.owner).stream()
                .flatMap(owner -> Stream.ofNullable(ReflectionUtils.findField(owner, access.name)))
                .filter(reach.state().storedFields()::containsKey);
    }

    /** The view then has the only reference, as in {@code closed = unmodifiableList(open); open = new ArrayList<>()}. */
    private boolean isReplacedAfter(Site assignment, Field original) {
        List<Site> sites = assignment.code().sites();
        return sites.subList(sites.indexOf(assignment), sites.size()).stream()
                .filter(site -> Instructions.assigns(site.instruction(), original))
                .anyMatch(site -> valuesBehind(assignment.operand(0), call -> isView(call.key()))
                        .noneMatch(wrapped -> site.operand(0).insns.contains(wrapped.instruction())));
    }
}
