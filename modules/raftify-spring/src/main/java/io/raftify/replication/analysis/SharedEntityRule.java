package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Places.Place;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds a command that stores the object of a constant or of another unreplicated field, if the code changes or compares such objects.
 * A rollback does not start from that field, and a snapshot separates the two.
 */
@NullMarked
final class SharedEntityRule {

    private static final List<String> ELEMENT = List.of(Ownership.ELEMENT);
    private static final Pattern STORES =
            Pattern.compile("java/util/\\S+ (add|put|offer|push|set|compute|merge|replace\\()");
    private static final Pattern CREATES_UNMODIFIABLE = Pattern.compile(
            "java/util/((List|Set|Map) (of|copyOf)|Collections (empty|singleton|unmodifiable))|com/google/common/collect/Immutable"
                    + "|kotlin/collections/\\w+ (empty|listOf|setOf|mapOf)");

    private final Reach commands;
    private final Findings findings;
    private final Places places;

    /** Most applications store no such object, and then do not need these. */
    private final Supplier<Set<Place>> changed = SingletonSupplier.of(this::findChangedPlaces);

    private final Supplier<Set<Class<?>>> compared;

    SharedEntityRule(Reach commands, Reach queries, Findings findings) {
        this.commands = commands;
        this.compared = SingletonSupplier.of(
                () -> Stream.of(commands, queries).flatMap(ComparedClasses::in).collect(Collectors.toSet()));
        this.findings = findings;
        this.places = new Places(commands);
    }

    void check(Site site) {
        if (site instanceof Call call) {
            checkCall(call);
        } else if (site.opcode() == Opcodes.AASTORE) {
            checkStore(site, site.operand(0), () -> inState(site.operand(2), ELEMENT));
        } else if (site.opcode() == Opcodes.PUTFIELD) {
            commands.fields(Stream.of(site))
                    .filter(field -> commands.state().isStored(field) && isMutable(field))
                    .forEach(field -> checkStore(site, site.operand(0), () -> Stream.of(new Place(field, List.of()))));
        }
        places.changedBy(site).forEach(object -> checkDefaults(site, object));
    }

    private void checkCall(Call call) {
        if (call.isStatic() || !call.is(STORES) || call.passed().isEmpty()) {
            return;
        }
        // The elements of the argument become those of the receiver, or else the argument itself does.
        List<String> path = call.name().endsWith("All") ? List.of() : ELEMENT;
        SourceValue value = call.passed()
                .get(call.name().equals("merge") ? 1 : call.passed().size() - 1);
        checkStore(call, value, () -> inState(call.receiver(), path));
    }

    private Stream<Place> inState(SourceValue container, List<String> path) {
        return places.of(container, path, false).stream()
                .filter(place -> commands.state().isStored(place.field()));
    }

    private void checkStore(Site site, SourceValue value, Supplier<Stream<Place>> targets) {
        boolean storesOnlyElements = site instanceof Call call && call.name().endsWith("All");
        for (List<String> part : storesOnlyElements ? List.of(ELEMENT) : List.of(List.<String>of(), ELEMENT)) {
            for (Place origin : places.of(value, part, true)) {
                if (isShared(origin) && targets.get().anyMatch(target -> isChanged(target.followedBy(part), origin))) {
                    report(site, origin);
                } else if (isCompared(origin) && targets.get().findAny().isPresent()) {
                    String type = origin.type().getSimpleName();
                    findings.add(Cause.COMPARED_ELEMENT, site, type + " of " + WriteRule.nameOf(origin.field()));
                }
            }
        }
    }

    /** {@link ConstantRule} judges the object that a static field holds directly. */
    private boolean isCompared(Place origin) {
        return places.isOutsideState(origin.field())
                && !(Modifier.isStatic(origin.field().getModifiers())
                        && origin.path().isEmpty())
                && compared.get().contains(origin.type());
    }

    /** {@link WriteRule} finds the writes that reach an unreplicated field in any other way. */
    private void checkDefaults(Site site, SourceValue object) {
        List<Place> shared = places.of(object, List.of(), true).stream()
                .filter(origin -> isShared(origin) && !isUnmodifiable(origin))
                .toList();
        if (!shared.isEmpty()) {
            Set<Place> direct = places.of(object, List.of(), false);
            shared.stream().filter(origin -> !direct.contains(origin)).forEach(origin -> report(site, origin));
        }
    }

    private void report(Site site, Place origin) {
        findings.add(Cause.SHARED_ENTITY, site, WriteRule.nameOf(origin.field()));
    }

    private boolean isShared(Place origin) {
        return places.isOutsideState(origin.field()) && isMutable(origin.field());
    }

    /** A function is passed to a collection, but is not stored in it. */
    private static boolean isMutable(Field field) {
        return !field.getType().isAnnotationPresent(FunctionalInterface.class)
                && !ValueType.of(ResolvableType.forField(field)).isImmutable();
    }

    private boolean isChanged(Place target, Place origin) {
        return !isUnmodifiable(origin) && changed.get().stream().anyMatch(place -> place.isWithin(target));
    }

    /** Code replaces such an object before it changes one. The elements of a collection are judged by themselves. */
    private boolean isUnmodifiable(Place origin) {
        return origin.path().isEmpty()
                && commands.assignedValues(origin.field())
                        .map(this::createsUnmodifiable)
                        .reduce(Boolean::logicalAnd)
                        .orElse(false);
    }

    private boolean createsUnmodifiable(Site creation) {
        return switch (creation.opcode()) {
            case Opcodes.NEWARRAY, Opcodes.ANEWARRAY ->
                commands.sources(creation.operand(0)).allMatch(length -> length.opcode() == Opcodes.ICONST_0);
            case Opcodes.NEW ->
                commands.load(creation.code(), ((TypeInsnNode) creation.instruction()).desc)
                        .filter(type -> ValueType.of(type).isImmutable())
                        .isPresent();
            default -> creation instanceof Call call && call.is(CREATES_UNMODIFIABLE);
        };
    }

    private Set<Place> findChangedPlaces() {
        return commands.sites()
                .flatMap(places::changedBy)
                .flatMap(object -> places.of(object, List.of(), false).stream())
                .collect(Collectors.toSet());
    }
}
