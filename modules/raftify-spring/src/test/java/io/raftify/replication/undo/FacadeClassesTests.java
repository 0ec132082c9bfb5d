package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.encoding.containers.Tracked;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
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
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.TypeFactory;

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

        List<Method> inherited = facades()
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

    /** Jackson finds the type of the elements through the class of their collection. */
    @Test
    void jacksonWritesTheSubtypesOfElements() {
        TypeFactory types = JsonMapper.shared().getTypeFactory();
        JavaType collection = types.constructCollectionType(Collection.class, Payment.class);
        JavaType map = types.constructMapType(Map.class, String.class, Payment.class);

        assertThat(facades()).isNotEmpty().allSatisfy(facade -> {
            JavaType declared = facade instanceof Map ? map : collection;
            JavaType actual = types.constructSpecializedType(declared, facade.getClass());
            assertThat(actual.getContentType()).isEqualTo(declared.getContentType());
            assertThat(actual.getKeyType()).isEqualTo(declared.getKeyType());
        });
    }

    @Test
    void commandWritesTheJsonOfPlainJava() {
        String expected = new Till().pay("monday");
        assertThat(expected).contains("Card");

        Member.run(Till.class, member -> assertThat(member.bean().pay("monday")).isEqualTo(expected));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Payment {}

    record Card(int cents) implements Payment {}

    record Export(Map<String, List<Payment>> byDay) {}

    static class Till {

        @ReplicatedState
        private final Map<String, List<Payment>> byDay = new TreeMap<>();

        @ReplicatedCommand("till.pay")
        public String pay(String day) {
            byDay.computeIfAbsent(day, _ -> new ArrayList<>()).add(new Card(1));
            return JsonMapper.shared().writeValueAsString(new Export(byDay));
        }
    }

    private Stream<Object> facades() {
        return guarded.unwrapped().stream()
                .flatMap(facade -> Stream.concat(Stream.of(facade), viewsOf(facade).values().stream()))
                .filter(Tracked.class::isInstance);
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
