package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Trace.Step;
import java.lang.reflect.Field;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** Finds the fields through which the code can have reached an object. */
@NullMarked
record Places(Reach reach) {

    /** @param path the fields and elements that lead from the value of the field to the object */
    record Place(Field field, List<String> path) {

        Place followedBy(List<String> more) {
            return new Place(field, Stream.concat(path.stream(), more.stream()).toList());
        }

        /** The declared class of the objects here. */
        Class<?> type() {
            ResolvableType type = ResolvableType.forField(field);
            for (String part : path) {
                type = switch (part) {
                    case Ownership.ELEMENT -> DeclaredTypes.elementOf(type);
                    case ValueFlows.KEY -> type.asMap().getGeneric(0);
                    default -> fieldOf(type, part);
                };
            }
            return type.toClass();
        }

        private static ResolvableType fieldOf(ResolvableType owner, String name) {
            Field field = ReflectionUtils.findField(owner.toClass(), name);
            return field == null ? ResolvableType.NONE : ResolvableType.forField(field, owner);
        }

        /** Whether an object here is the one at the other place, or a part of it. */
        boolean isWithin(Place other) {
            int length = other.path.size();
            return field.equals(other.field)
                    && length <= path.size()
                    && path.subList(0, length).equals(other.path);
        }
    }

    /** The places of a part of the value, up to the first field that outlives a call. */
    Set<Place> of(SourceValue value, List<String> path) {
        return find(value, path, (trace, step) -> {
            if (step.site() instanceof Call call && call.isLater()) {
                trace.addResults(call, step.path(), step.calls());
            }
        });
    }

    /** Also includes the places from which the code can have moved the object to those. */
    Set<Place> originsOf(SourceValue value, List<String> path, ValueFlows flows) {
        return find(value, path, flows::addSources);
    }

    private Set<Place> find(SourceValue value, List<String> path, BiConsumer<Trace, Step> continuation) {
        Set<Place> places = new LinkedHashSet<>();
        Trace trace = new Trace(reach, new SourceValue(1));
        trace.add(value, path, List.of());
        Ownership.walk(reach, trace, this::isRoot, step -> {
            reach.fields(Stream.of(step.site())).forEach(field -> places.add(new Place(field, step.path())));
            continuation.accept(trace, step);
            return true;
        });
        return places;
    }

    /** The object that the instruction changes, if it changes one. */
    Stream<SourceValue> changedBy(Site site) {
        if (site instanceof Call call) {
            return WriteRule.changesFirstArgument(call)
                    ? call.arguments().stream().limit(1)
                    : Stream.empty();
        } else if (StateWrites.storesElement(site)) {
            return Stream.of(site.operand(2));
        }
        return reach.fields(Stream.of(site))
                .filter(field -> site.opcode() == Opcodes.PUTFIELD && !WriteRule.isNoChange(site, field))
                .map(_ -> site.receiver());
    }

    /** Whether the field outlives a call, and is no part of any snapshot. */
    boolean isOutsideState(Field field) {
        return isRoot(field) && !reach.isState(field) && !reach.state().isStreamed(field);
    }

    private boolean isRoot(Field field) {
        return WriteRule.isGlobal(field)
                || reach.state().isOfABean(field)
                || (reach.isLongLived(field) && !reach.state().isStored(field));
    }
}
