package io.raftify.replication.state;

import io.raftify.annotation.Formerly;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.format.TypeProblem;
import io.raftify.replication.graph.StateGraphs;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.stored.StoredMaps;
import io.raftify.replication.stored.UnfitMapException;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.kotlin.KotlinPlaces;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.springframework.core.ResolvableType;

/** Holds the state fields of one bean against what can be written, restored in place and put back. */
final class StateCheck {

    private static final String STORED_MAP = "io.raftify.replication.StoredMap";

    private final String bean;
    private final String storedBean;
    private final StateGraphs graphs;
    private final Class<?> type;
    private final List<UnfitStateException> problems = new ArrayList<>();
    private final StoredMaps maps;

    StateCheck(String bean, Class<?> type, StateGraphs graphs, StoredMaps maps) {
        this.storedBean = FormerNames.storedName(bean, type);
        this.maps = maps;
        this.type = type;
        this.bean = bean;
        this.graphs = graphs;
    }

    /** @throws UnfitStateException if one of them cannot be; it suppresses one for each further problem */
    List<StateField> check(List<Field> fields, Object target) {
        List<StateField> state = new ArrayList<>();
        for (Field field : fields) {
            try {
                int before = problems.size();
                StateField checked = check(field, target, state);
                state.add(checked);
                String circle = problems.size() > before ? null : StateGraphs.problemWithCycles(checked.model());
                if (circle != null) {
                    throw refused(
                            "The field '" + field.getName()
                                    + "', marked @ReplicatedState, cannot be restored as it was: " + circle + ".",
                            "Make the record a class, or let one of the two hold the other's id.");
                }
                if (problems.size() == before) {
                    requireKotlinTypes(field, checked);
                }
            } catch (UnfitStateException unfit) {
                problems.add(unfit);
            }
        }
        if (!problems.isEmpty()) {
            problems.stream().skip(1).forEach(problems.get(0)::addSuppressed);
            throw problems.get(0);
        }
        state.forEach(StateField::shape);
        return state;
    }

    private StateField check(Field field, Object target, List<StateField> before) {
        String what = "The field '" + field.getName() + "', marked @ReplicatedState,";
        if (Modifier.isStatic(field.getModifiers())) {
            throw refused(what + " is static.", "Make it a field of the bean.");
        }
        if (field.isAnnotationPresent(Formerly.class)) {
            throw refused(
                    what + " is marked @Formerly, which applies only to the fields of values.",
                    "Declare the former name with @ReplicatedState(formerly = ...).");
        }
        StateField state = new StateField(bean, storedBean, target, field, graphs);
        if (before.stream().anyMatch(other -> other.name().equals(state.name()))) {
            throw refused(
                    what + " has the same name as a replicated field of a superclass.",
                    "Rename one of them. If one is already deployed, keep its name, because its data is stored under it.");
        }
        if (state.isMap() && state.get() instanceof RangeMap<?, ?> map) {
            bind(what, state, map);
            return state;
        }
        if (field.getType().getName().equals(STORED_MAP)) {
            throw refused(what + " holds no map.", "Make it final and initialize it with StoredMap.create().");
        }
        if (state.isFinal() && state.first() == null) {
            boolean container = state.isMap() || state.isCollection();
            problems.add(refused(
                    what
                            + " is final, and what it holds cannot be emptied. A member loads a snapshot into a final field by calling clear() and"
                            + " adding the elements, which "
                            + (container
                                    ? "an unmodifiable collection or null"
                                    : "the type " + field.getType().getSimpleName())
                            + " does not allow.",
                    container
                            ? "Make the field not final, or initialize it with a modifiable collection, such as new HashMap<>() or new ArrayList<>()."
                            : "Make the field not final."));
        }
        if (state.isMap() || state.isCollection()) {
            checkContainer(what, state);
        } else {
            encodable(what, state.valueType());
        }
        return state;
    }

    private void requireKotlinTypes(Field field, StateField state) {
        // A stored map holds no null, so only what is in it counts.
        for (ValueType held : state.stored() != null ? state.model().partTypes() : List.of(state.model())) {
            KotlinPlaces.problemWith(held, field.getDeclaringClass()).ifPresent(problem -> {
                throw refused(
                        "The field '" + field.getName() + "', marked @ReplicatedState, " + problem + ".",
                        KotlinPlaces.REMEDY);
            });
        }
    }

    private void bind(String what, StateField state, RangeMap<?, ?> map) {
        if (!state.isFinal()) {
            throw refused(
                    what + " holds a StoredMap and is not final.", "Make it final, and call clear() to empty it.");
        }
        try {
            state.bind(map, maps);
        } catch (UnfitMapException unfit) {
            unfit.withSuppressed()
                    .forEach(each -> problems.add(
                            refused(what + " cannot be a StoredMap: " + each.getMessage() + ".", each.fix())));
        }
    }

    private void checkContainer(String what, StateField state) {
        if (state.isMap()) {
            encodable(what + " has keys that", state.keyType());
        }
        encodable(what + " has " + (state.isMap() ? "values" : "elements") + " that", state.elementType());
        Object first = state.get();
        if (first != null && ContainerKind.isLeftToChance(first.getClass())) {
            throw refused(
                    what + " holds a " + first.getClass().getName()
                            + ", which loses its elements to the garbage collector, or compares them by identity. Members would differ.",
                    "Let it hold a HashMap instead.");
        }
        if (first instanceof LinkedHashMap<?, ?> map && ContainerKind.isInOrderOfAccess(map)) {
            throw refused(
                    what + " holds a " + LinkedHashMap.class.getName()
                            + " in the order of access. A get() in a query would reorder it on one member only.",
                    "Use new LinkedHashMap<>(), which keeps the order of insertion. To move an entry to the end, let a command take a key out and put it in again.");
        }
        if (state.first() != null) {
            return;
        }
        try {
            state.newContainer();
        } catch (IllegalArgumentException notCreatable) {
            throw refused(
                    what + " is null or unmodifiable, and raftify cannot create a "
                            + state.type().toClass().getSimpleName() + " to load a snapshot into.",
                    "Initialize the field with a modifiable collection, or declare it as a List, Set or Map.");
        }
    }

    private void encodable(String what, ResolvableType declared) {
        for (TypeProblem problem : graphs.format().problemsWithin(declared, type)) {
            problems.add(refused(
                    what + " cannot be encoded: " + problem.clause() + ".",
                    problem.inField()
                            ? "Make that change, or mark the field that holds it @Derived if it is only a cache."
                            : "Change the type of the field."));
        }
    }

    private UnfitStateException refused(String problem, String remedy) {
        return new UnfitStateException(bean, problem, remedy);
    }
}
