package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.containers.Tracked;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The classes of the facades and of their views, on the running JDK. */
@NullMarked
class FacadeClassesTests {

    private static final List<String> VIEWS = List.of(
            "keySet",
            "values",
            "entrySet",
            "navigableKeySet",
            "descendingKeySet",
            "descendingMap",
            "descendingSet",
            "headSet",
            "tailSet",
            "headMap",
            "tailMap",
            "subList",
            "reversed",
            "sequencedKeySet",
            "sequencedValues",
            "sequencedEntrySet");

    private final FacadeFields plain = new FacadeFields();
    private final FacadeFields guarded = new FacadeFields();

    FacadeClassesTests() {
        new UndoLog().guard(guarded, List.of());
    }

    @Test
    void aFacadeOverridesEachPublicMethod() {
        assertThat(guarded.unwrapped()).allMatch(Tracked.class::isInstance);

        List<Method> inherited = guarded.unwrapped().stream()
                .flatMap(facade -> Stream.concat(Stream.of(facade), viewsOf(facade).values().stream()))
                .filter(Tracked.class::isInstance)
                .flatMap(facade -> Stream.of(facade.getClass().getMethods()))
                .filter(method -> !Modifier.isStatic(method.getModifiers()) && !Modifier.isFinal(method.getModifiers()))
                .filter(method -> method.getDeclaringClass().getName().startsWith("java."))
                .toList();

        assertThat(inherited).isEmpty();
    }

    /** For example, programs cast the {@code headSet} of a {@code TreeSet} to that class. */
    @Test
    void aViewFitsEachCastThatThePlainViewFits() {
        List<String> misfits = new ArrayList<>();
        for (int i = 0; i < plain.unwrapped().size(); i++) {
            Object collection = plain.unwrapped().get(i);
            Map<String, Object> views = viewsOf(guarded.unwrapped().get(i));
            viewsOf(collection)
                    .forEach((name, view) -> castsOf(view)
                            .filter(type -> !type.isInstance(views.get(name)))
                            .forEach(type -> misfits.add(collection.getClass().getSimpleName() + "." + name + " is no "
                                    + type.getSimpleName())));
        }

        assertThat(misfits).isEmpty();
    }

    private static Stream<Class<?>> castsOf(Object view) {
        return Stream.<Class<?>>concat(Stream.of(view.getClass()), ClassUtils.getAllInterfacesAsSet(view).stream())
                .filter(type -> Modifier.isPublic(type.getModifiers()) && type != Cloneable.class)
                // No facade can extend this class.
                .filter(type -> type != ConcurrentHashMap.KeySetView.class);
    }

    private static Map<String, Object> viewsOf(Object collection) {
        Map<String, Object> views = new TreeMap<>();
        for (Class<?> type : List.of(
                List.class,
                NavigableSet.class,
                NavigableMap.class,
                Deque.class,
                LinkedHashSet.class,
                LinkedHashMap.class,
                Map.class)) {
            for (Method method : type.getMethods()) {
                if (type.isInstance(collection) && VIEWS.contains(method.getName())) {
                    Object[] arguments = Stream.of(method.getParameterTypes())
                            .map(FacadeClassesTests::argumentOf)
                            .toArray();
                    views.put(
                            method.getName() + "/" + arguments.length,
                            Objects.requireNonNull(ReflectionUtils.invokeMethod(method, collection, arguments)));
                }
            }
        }
        return views;
    }

    private static Object argumentOf(Class<?> parameter) {
        if (parameter == int.class) {
            return 0;
        }
        return parameter == boolean.class ? true : "m";
    }
}
