package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Places.Place;
import io.raftify.replication.analysis.Stores.Store;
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

    /** The stored object itself, and the elements of a container that is stored. */
    private static final List<List<String>> PARTS =
            List.of(List.of(), List.of(Ownership.ELEMENT), List.of(Ownership.ELEMENT, Ownership.ELEMENT));

    private static final Pattern CREATES_UNMODIFIABLE = Pattern.compile(
            "java/util/((List|Set|Map) (of|copyOf)|Collections (empty|singleton|unmodifiable))|com/google/common/collect/Immutable"
                    + "|kotlin/collections/\\w+ (empty|listOf|setOf|mapOf)");

    private final Reach commands;
    private final Findings findings;
    private final Places places;
    private final Stores stores;
    private final ValueFlows flows;

    /** Most applications store no such object, and then do not need these. */
    private final Supplier<Set<Place>> changed = SingletonSupplier.of(this::findChangedPlaces);

    private final Supplier<Set<Class<?>>> compared;

    SharedEntityRule(Reach commands, Reach queries, Findings findings) {
        this.commands = commands;
        this.compared = SingletonSupplier.of(() -> Stream.of(commands, queries)
                .flatMap(reach -> new ComparedClasses(reach).find())
                .collect(Collectors.toSet()));
        this.findings = findings;
        this.places = new Places(commands);
        this.stores = new Stores(commands, places);
        this.flows = new ValueFlows(commands);
    }

    void check(Site site) {
        stores.at(site).forEach(store -> check(site, store));
        places.changedBy(site).forEach(object -> checkDefaults(site, object));
    }

    private void check(Site site, Store store) {
        for (List<String> part : PARTS) {
            List<String> path =
                    Stream.concat(store.path().stream(), part.stream()).toList();
            for (Place origin : places.originsOf(store.value(), path, flows)) {
                if (isShared(origin)
                        && store.targets().get().anyMatch(target -> isChanged(target.followedBy(part), origin))) {
                    report(site, origin);
                } else if (isCompared(origin)
                        && store.targets().get().anyMatch(target -> fits(origin, target.followedBy(part)))) {
                    String type = origin.type().getSimpleName();
                    findings.add(Cause.COMPARED_ELEMENT, site, type + " of " + WriteRule.nameOf(origin.field()));
                }
            }
        }
    }

    /** A trace can take the keys of a map for its values. */
    private static boolean fits(Place origin, Place target) {
        return target.type().isAssignableFrom(origin.type());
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
        List<Place> shared = places.originsOf(object, List.of(), flows).stream()
                .filter(origin -> isShared(origin) && !isUnmodifiable(origin))
                .toList();
        if (!shared.isEmpty()) {
            Set<Place> direct = places.of(object, List.of());
            shared.stream().filter(origin -> !direct.contains(origin)).forEach(origin -> report(site, origin));
        }
    }

    private void report(Site site, Place origin) {
        findings.add(Cause.SHARED_ENTITY, site, WriteRule.nameOf(origin.field()));
    }

    private boolean isShared(Place origin) {
        return places.isOutsideState(origin.field())
                && isMutable(origin.field())
                && !ValueType.of(origin.type()).isImmutable();
    }

    /** A function is passed to a collection, but is not stored in it. */
    private static boolean isMutable(Field field) {
        return !field.getType().isAnnotationPresent(FunctionalInterface.class)
                && !ValueType.of(ResolvableType.forField(field)).isImmutable();
    }

    private boolean isChanged(Place target, Place origin) {
        return isMutable(target.field())
                && !isUnmodifiable(origin)
                && changed.get().stream().anyMatch(place -> place.isWithin(target));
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
                .flatMap(object -> places.of(object, List.of()).stream())
                .collect(Collectors.toSet());
    }
}
