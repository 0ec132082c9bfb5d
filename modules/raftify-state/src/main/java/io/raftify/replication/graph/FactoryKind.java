package io.raftify.replication.graph;

import io.raftify.replication.encoding.containers.ContainerKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The unmodifiable containers that the JDK's factory methods create. They differ from an unmodifiable view in which calls throw: {@code
 * Map.of} rejects a lookup of null, and {@code Collections.emptySet} accepts a {@code remove}.
 *
 * <p>The numbers are part of the persistent format from level 5 on, and continue those of {@link ContainerKind}.
 */
@NullMarked
enum FactoryKind {
    LIST_OF(100, ContainerKind.UNCHANGEABLE_LIST),
    EMPTY_LIST(101, ContainerKind.UNCHANGEABLE_LIST),
    SINGLETON_LIST(102, ContainerKind.UNCHANGEABLE_LIST),
    COPIES(103, ContainerKind.UNCHANGEABLE_LIST),
    SET_OF(104, ContainerKind.NULL_REJECTING_SET),
    EMPTY_SET(105, ContainerKind.UNCHANGEABLE_SET),
    SINGLETON_SET(106, ContainerKind.UNCHANGEABLE_SET),
    MAP_OF(107, ContainerKind.NULL_REJECTING_MAP),
    EMPTY_MAP(108, ContainerKind.UNCHANGEABLE_MAP),
    SINGLETON_MAP(109, ContainerKind.UNCHANGEABLE_MAP),
    COLLECTION_VIEW_OF_LIST(110, ContainerKind.UNCHANGEABLE_COLLECTION),
    /** It has the class of {@code List.of}, and accepts null. A bad index throws another exception than in a view of an {@code ArrayList}. */
    STREAM_LIST(111, ContainerKind.UNCHANGEABLE_LIST),
    /** A part of a {@code List.of}, or its reverse. A bad index throws another exception than in that list. */
    VIEW_OF_LIST_OF(112, ContainerKind.UNCHANGEABLE_LIST);

    /** The views that may have a {@code List.of} behind them. */
    private static final Set<Class<?>> LIST_VIEWS = Set.of(
            List.of(1, 2, 3).subList(0, 1).getClass(),
            List.of(1, 2, 3).reversed().getClass(),
            Collections.unmodifiableList(new ArrayList<>()).getClass());

    private static final Map<Class<?>, FactoryKind> BY_CLASS = new HashMap<>();
    private static final Map<Integer, FactoryKind> BY_NUMBER = new HashMap<>();

    static {
        for (FactoryKind kind : values()) {
            BY_NUMBER.put(kind.number, kind);
            // A factory chooses its class by the size.
            BY_CLASS.putIfAbsent(kind.create(new Object[] {1, 2}).getClass(), kind);
            BY_CLASS.putIfAbsent(kind.create(new Object[] {1, 2, 3, 4}).getClass(), kind);
        }
    }

    private final int number;
    private final ContainerKind view;

    FactoryKind(int number, ContainerKind view) {
        this.number = number;
        this.view = view;
    }

    /** The factory whose result behaves like the container; null if there is none. */
    static @Nullable FactoryKind of(Object container) {
        if (LIST_VIEWS.contains(container.getClass())) {
            return ContainerKind.isChangeable(container) ? null : behind((List<?>) container);
        }
        FactoryKind kind = BY_CLASS.get(container.getClass());
        if (kind == COLLECTION_VIEW_OF_LIST) {
            return ViewKinds.rejectsNull((Collection<?>) container) ? kind : null;
        }
        return kind == LIST_OF && isOfAStream((List<?>) container) ? STREAM_LIST : kind;
    }

    private static @Nullable FactoryKind behind(List<?> view) {
        if (view.spliterator().getClass().getNestHost() == ArrayList.class) {
            return null; // The usual case needs no exception.
        }
        boolean ofAnArray = failsLikeAnArray(view);
        if (ViewKinds.rejectsNull(view)) {
            return ofAnArray ? LIST_OF : VIEW_OF_LIST_OF;
        }
        return ofAnArray ? STREAM_LIST : null;
    }

    private static boolean failsLikeAnArray(List<?> list) {
        try {
            var unused = list.get(list.size());
            return false;
        } catch (IndexOutOfBoundsException expected) {
            return expected instanceof ArrayIndexOutOfBoundsException;
        }
    }

    /** {@code List.copyOf} copies only such a list. This test is cheaper than the exception of {@link ViewKinds#rejectsNull}. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isOfAStream(List<?> list) {
        for (Object element : list) {
            if (element == null) {
                return true;
            }
        }
        return List.copyOf(list) != list;
    }

    static @Nullable FactoryKind numbered(int number) {
        return BY_NUMBER.get(number);
    }

    /** The kind of a stored number. For a factory, that is the view that stands in where the factory cannot be used. */
    static @Nullable ContainerKind containerNumbered(int number) {
        FactoryKind factory = numbered(number);
        return factory != null ? factory.view : ContainerKind.numbered(number);
    }

    int number() {
        return number;
    }

    /** Whether the view that stands in gives the same answer to every call. */
    boolean hasExactView() {
        return this == SET_OF;
    }

    /** Whether the factory hashes or compares the keys of this content. */
    boolean comparesKeysOf(@Nullable Object[] contents) {
        return (this == SET_OF && contents.length > 1) || (this == MAP_OF && contents.length > 2);
    }

    /**
     * Whether the factory can create a container with this content. A changed type may have turned an element into null.
     *
     * @param contents for a map, its keys and values in turn
     */
    boolean accepts(@Nullable Object[] contents) {
        return switch (this) {
            case LIST_OF, VIEW_OF_LIST_OF, SET_OF, MAP_OF, COLLECTION_VIEW_OF_LIST ->
                Arrays.stream(contents).allMatch(Objects::nonNull);
            case EMPTY_LIST, EMPTY_SET, EMPTY_MAP -> contents.length == 0;
            case SINGLETON_LIST, SINGLETON_SET -> contents.length == 1;
            case SINGLETON_MAP -> contents.length == 2;
            case COPIES, STREAM_LIST -> true;
        };
    }

    /** Takes a content that it {@link #accepts}. Returns null if two keys are equal by now, or if they cannot be compared yet. */
    @Nullable Object createIfDistinct(@Nullable Object[] contents) {
        try {
            return create(contents);
        } catch (RuntimeException rejected) {
            return null;
        }
    }

    @SuppressWarnings("NullAway") // Only the factories that accept null get it.
    private Object create(@Nullable Object[] contents) {
        return switch (this) {
            case LIST_OF -> List.of(contents);
            case COLLECTION_VIEW_OF_LIST -> Collections.unmodifiableCollection(List.of(contents));
            case VIEW_OF_LIST_OF -> List.of(contents).subList(0, contents.length);
            case STREAM_LIST -> Arrays.stream(contents).toList();
            case EMPTY_LIST -> Collections.emptyList();
            case SINGLETON_LIST -> Collections.singletonList(contents[0]);
            case COPIES -> Collections.nCopies(contents.length, contents.length == 0 ? null : contents[0]);
            case SET_OF -> Set.of(contents);
            case EMPTY_SET -> Collections.emptySet();
            case SINGLETON_SET -> Collections.singleton(contents[0]);
            case MAP_OF ->
                Map.ofEntries(IntStream.range(0, contents.length / 2)
                        .mapToObj(i -> Map.entry(contents[2 * i], contents[2 * i + 1]))
                        .toArray(Map.Entry<?, ?>[]::new));
            case EMPTY_MAP -> Collections.emptyMap();
            case SINGLETON_MAP -> Collections.singletonMap(contents[0], contents[1]);
        };
    }
}
