package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Trace.Step;
import io.raftify.replication.bytecode.Instructions;
import io.raftify.replication.encoding.containers.ContainerKind;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Finds a view of a collection that gets into the state. A snapshot stores the two as separate collections, or cannot store the view.
 * Also finds a weak or an identity map that a command stores, because a wrapper hides it from the check of the declared types.
 */
@NullMarked
record ViewRule(Reach reach, ChangingCollections changing) {

    private static final Deterministic.Kind KIND = Cause.STORED_VIEW.kind();

    /** A view of their result is stored like a copy. That does not hold for the views of {@code Map.of}. */
    private static final Pattern CREATES_UNMODIFIABLE =
            Pattern.compile("java/util/(List (of|copyOf)|stream/Stream toList"
                    + "|stream/Collectors toUnmodifiableList|Collections (nCopies|(empty|singleton)Map))\\("
                    + "|com/google/common/collect/Immutable");

    private static final Pattern COLLECTS = Pattern.compile("java/util/stream/\\w+ collect(ingAndThen)?\\(");

    ViewRule(Reach reach) {
        this(reach, new ChangingCollections(reach));
    }

    List<Finding> check() {
        List<Finding> found = new ArrayList<>();
        StoredViews views = new StoredViews(reach);
        boolean createsWeakOrIdentityMaps = reach.sites().anyMatch(this::createsWeakOrIdentityMap);
        reach.state().storedFields().forEach((field, bean) -> {
            List<List<String>> paths =
                    StoredViews.pathsIn(ResolvableType.forField(field)).toList();
            if (createsWeakOrIdentityMaps) {
                paths.forEach(path -> found.addAll(weakOrIdentityMapsIn(views, field, path, bean)));
            }
            if (paths.isEmpty() || reach.state().isReviewed(field, KIND)) {
                return;
            }
            List<Site> assignments = assignmentsOf(field)
                    .filter(assignment -> !reach.isReviewed(assignment.code(), KIND))
                    .toList();
            for (Site assignment : assignments) {
                wrappedBy(assignment, field)
                        .findFirst()
                        .ifPresent(original -> found.add(finding(bean, assignment, viewOf(original, field))));
            }
            for (List<String> path : paths) {
                for (Step view : views.in(field, path, assignments, ViewRule::createsView)) {
                    // A getter that creates a view is correct. Its caller stores the view.
                    Site site =
                            view.calls().isEmpty() ? view.site() : view.calls().getLast();
                    if (!isReviewed(site)) {
                        problemWith(view, field).ifPresent(problem -> found.add(finding(bean, site, problem)));
                    }
                }
            }
        });
        return found.stream().distinct().toList();
    }

    private static boolean createsView(Site site) {
        return site instanceof Call call && Views.isCreatedBy(call.key());
    }

    private boolean createsWeakOrIdentityMap(Site site) {
        String created = site.opcode() == Opcodes.NEW
                ? ((TypeInsnNode) site.instruction()).desc
                : site instanceof Call call && call.isLater() && call.name().equals("<init>") ? call.owner() : null;
        return created != null
                && reach.load(site.code(), created)
                        .filter(ContainerKind::isLeftToChance)
                        .isPresent();
    }

    /** {@link InitialValueRule} finds those that no command creates. */
    private List<Finding> weakOrIdentityMapsIn(StoredViews views, Field field, List<String> path, Class<?> bean) {
        Cause cause = Cause.WEAK_OR_IDENTITY_MAP;
        if (reach.state().isReviewed(field, cause.kind())) {
            return List.of();
        }
        return views.in(field, path, reach.writes(field), this::createsWeakOrIdentityMap).stream()
                .map(Step::site)
                .filter(site -> !reach.isOutside(site) && reach.entryTo(site, cause.kind()) != null)
                .map(site -> finding(bean, site, cause.problem(WriteRule.nameOf(field))))
                .toList();
    }

    private static Finding finding(Class<?> bean, Site site, Finding.Problem problem) {
        return new Finding(new Finding.Place(bean, site.place(), site.code().describe(false), null), problem);
    }

    private static Finding.Problem viewOf(Field original, Field field) {
        return Cause.STORED_VIEW.problem(WriteRule.nameOf(field) + " of " + WriteRule.nameOf(original));
    }

    private boolean isReviewed(Site site) {
        return reach.isOutside(site) ? reach.isReviewed(site.code(), KIND) : reach.entryTo(site, KIND) == null;
    }

    /** Most classes create no view, so their methods need not be analyzed. */
    private Stream<Site> assignmentsOf(Field field) {
        Class<?> owner = field.getDeclaringClass();
        boolean createsViews = Stream.ofNullable(reach.files().find(Type.getInternalName(owner), owner))
                .flatMap(file -> file.methods.stream())
                .flatMap(Instructions::of)
                .anyMatch(each -> each instanceof MethodInsnNode call
                        && Views.isCreatedBy(call.owner + " " + call.name + call.desc));
        return Stream.concat(
                        createsViews ? reach.assignments(field).stream() : Stream.empty(), reach.writes(field).stream())
                .distinct();
    }

    private Optional<Finding.Problem> problemWith(Step view, Field field) {
        Call creation = (Call) view.site();
        Trace trace = new Trace(reach, new SourceValue(1));
        addOriginals(trace, view);
        boolean storedAsCopy = creation.is(Views.OF_ARGUMENTS);
        List<Field> originals = new ArrayList<>();
        boolean modifiable = creation.isLater();
        for (Step step = trace.next(); step != null; step = trace.next()) {
            Optional<Field> stored = storedFieldAt(step.site()).findFirst();
            if (stored.isPresent()) {
                if (!storedAsCopy || changing.mayChangeAfter(step, stored.get())) {
                    originals.add(stored.get());
                }
            } else if (storedAsCopy && step.site() instanceof Call inner && inner.is(Views.OF_ARGUMENTS)) {
                addOriginals(trace, step);
            } else {
                modifiable |= followToModifiable(trace, step);
            }
        }
        if (!originals.isEmpty()) {
            return Optional.of(viewOf(originals.getFirst(), field));
        }
        boolean cannotBeStored = storedAsCopy
                ? creation.is(Views.COMPUTED) && !reach.isOutside(creation)
                : modifiable || trace.exceedsBounds();
        return cannotBeStored
                ? Optional.of(Cause.STORED_LOCAL_VIEW.problem(WriteRule.nameOf(field)))
                : Optional.empty();
    }

    private static void addOriginals(Trace trace, Step view) {
        Views.originalsOf((Call) view.site()).forEach(original -> trace.add(original, List.of(), view.calls()));
    }

    /** Continues the trace of a collection. Returns whether it ends here at one that may be modifiable. */
    private boolean followToModifiable(Trace trace, Step step) {
        Site site = step.site();
        if (site instanceof Call call) {
            if (call.is(CREATES_UNMODIFIABLE) || call.is(Views.OF_ARGUMENTS)) {
                return call.name().equals("asList");
            }
            if (!call.isLater() && (call.is(Views.OF_RECEIVER) || call.is(COLLECTS))) {
                trace.add(call.is(COLLECTS) ? call.arguments().getLast() : call.receiver(), List.of(), step.calls());
                return false;
            }
            // The methods that a bean's constructor calls are not known.
            return reach.isOutside(call)
                    ? call.owner().startsWith("java/")
                    : call.isLater() || reach.targets(call).isEmpty();
        }
        if (site.instruction() instanceof FieldInsnNode) {
            reach.fields(Stream.of(site))
                    .flatMap(reach::possibleValues)
                    .forEach(value -> trace.add(value, List.of(), List.of()));
            return false;
        }
        if (site.instruction() instanceof VarInsnNode argument) {
            List<Call> callers = trace.callsOf(step);
            return callers.isEmpty()
                    || callers.stream()
                            .anyMatch(call ->
                                    call.arguments().get(argument.var).insns.isEmpty())
                    || (step.calls().isEmpty()
                            && !reach.isOnlyCalledDirectly(site.code().sites().getFirst()));
        }
        return site.opcode() != Opcodes.ACONST_NULL;
    }

    /** An unmodifiable view is stored like a copy, which is right if nothing else has the original. */
    private Stream<Field> wrappedBy(Site assignment, Field field) {
        return valuesBehind(assignment.operand(0), call -> false)
                .filter(source -> source instanceof Call call && call.is(Views.OF_ARGUMENTS))
                .flatMap(view -> Views.originalsOf((Call) view).stream())
                .flatMap(wrapped -> valuesBehind(wrapped, call -> Views.isCreatedBy(call.key())))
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
                addOriginals(trace, step);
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
                .anyMatch(site -> valuesBehind(assignment.operand(0), call -> Views.isCreatedBy(call.key()))
                        .noneMatch(wrapped -> site.operand(0).insns.contains(wrapped.instruction())));
    }
}
