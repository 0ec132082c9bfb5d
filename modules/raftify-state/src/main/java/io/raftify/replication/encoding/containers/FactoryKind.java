package io.raftify.replication.encoding.containers;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The unmodifiable containers that the JDK's factory methods create. They differ from an unmodifiable view in which calls throw: {@code
 * Map.of} rejects a lookup of null, and {@code Collections.emptySet} accepts a {@code remove}.
 *
 * <p>The numbers are part of the persistent format, and continue those of {@link ContainerKind}.
 *
 * @since 0.1.0
 */
public enum FactoryKind {
    LIST_OF(100, ContainerKind.UNCHANGEABLE_LIST),
    EMPTY_LIST(101, ContainerKind.UNCHANGEABLE_LIST),
    SINGLETON_LIST(102, ContainerKind.UNCHANGEABLE_LIST),
    COPIES(103, ContainerKind.UNCHANGEABLE_LIST),
    SET_OF(104, ContainerKind.UNCHANGEABLE_SET),
    EMPTY_SET(105, ContainerKind.UNCHANGEABLE_SET),
    SINGLETON_SET(106, ContainerKind.UNCHANGEABLE_SET),
    MAP_OF(107, ContainerKind.UNCHANGEABLE_MAP),
    EMPTY_MAP(108, ContainerKind.UNCHANGEABLE_MAP),
    SINGLETON_MAP(109, ContainerKind.UNCHANGEABLE_MAP);

    private static final Map<Class<?>, FactoryKind> BY_CLASS = new HashMap<>();
    private static final Map<Integer, FactoryKind> BY_NUMBER = new HashMap<>();

    static {
        for (FactoryKind kind : values()) {
            BY_NUMBER.put(kind.number, kind);
            // A factory chooses its class by the size.
            BY_CLASS.put(kind.create(new Object[] {1, 2}).getClass(), kind);
            BY_CLASS.put(kind.create(new Object[] {1, 2, 3, 4}).getClass(), kind);
        }
    }

    private final int number;
    private final ContainerKind view;

    FactoryKind(int number, ContainerKind view) {
        this.number = number;
        this.view = view;
    }

    /** Null for any other container. */
    public static @Nullable FactoryKind of(Object container) {
        FactoryKind kind = BY_CLASS.get(container.getClass());
        return kind == LIST_OF && acceptsNull((List<?>) container) ? null : kind;
    }

    /** {@code Stream.toList} has the class of {@code List.of}, but behaves like a view. Only such a list is copied. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean acceptsNull(List<?> list) {
        return list.stream().anyMatch(Objects::isNull) || List.copyOf(list) != list;
    }

    public static @Nullable FactoryKind numbered(int number) {
        return BY_NUMBER.get(number);
    }

    public int number() {
        return number;
    }

    /** The kind that stands in where the factory cannot be used. */
    ContainerKind view() {
        return view;
    }

    /**
     * Whether the factory can create a container with this content. A changed type may have turned an element into null.
     *
     * @param contents as from {@link Contents#of}
     */
    public boolean accepts(@Nullable Object[] contents) {
        return switch (this) {
            case LIST_OF, SET_OF, MAP_OF -> Arrays.stream(contents).allMatch(Objects::nonNull);
            case EMPTY_LIST, EMPTY_SET, EMPTY_MAP -> contents.length == 0;
            case SINGLETON_LIST, SINGLETON_SET -> contents.length == 1;
            case SINGLETON_MAP -> contents.length == 2;
            case COPIES -> true;
        };
    }

    /** Takes a content that it {@link #accepts}. */
    @SuppressWarnings("NullAway") // Only the factories that accept null get it.
    public Object create(@Nullable Object[] contents) {
        return switch (this) {
            case LIST_OF -> List.of(contents);
            case EMPTY_LIST -> Collections.emptyList();
            case SINGLETON_LIST -> Collections.singletonList(contents[0]);
            case COPIES -> Collections.nCopies(contents.length, contents.length == 0 ? null : contents[0]);
            case SET_OF -> Set.of(contents);
            case EMPTY_SET -> Collections.emptySet();
            case SINGLETON_SET -> Collections.singleton(contents[0]);
            case MAP_OF -> {
                Map<Object, Object> entries = new HashMap<>();
                Contents.replace(entries, contents);
                yield Map.copyOf(entries);
            }
            case EMPTY_MAP -> Collections.emptyMap();
            case SINGLETON_MAP -> Collections.singletonMap(contents[0], contents[1]);
        };
    }
}
