package io.raftify.replication.bytecode;

import io.raftify.annotation.CommandContext;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Knows where raftify's own modules are. A package name cannot tell, because samples and tests are in {@code io.raftify} too. */
@NullMarked
final class OwnJars {

    private static final String CORE = Classes.locationOf(CommandContext.class);
    private static final String STATE = Classes.locationOf(OwnJars.class);

    /** That module depends on this one, so it is found by the name of a supported type. The tests of this module run without it. */
    private static final String SPRING = Classes.loadIfPresent(OwnJars.class, "io.raftify.replication.StoredMap")
            .map(Classes::locationOf)
            .findAny()
            .orElse(STATE);

    private OwnJars() {}

    /** Whether the class belongs to {@code raftify-core}, {@code raftify-state} or {@code raftify-spring}. */
    static boolean contains(Class<?> type) {
        return type.getName().startsWith("io.raftify.") && hold(type);
    }

    /** Whether the class is in the jar of one of those modules, as any class is if raftify is shaded into its jar. */
    static boolean hold(Class<?> type) {
        return List.of(CORE, STATE, SPRING).contains(Classes.locationOf(type));
    }

    /** The locations of a bean's own code. A bean of {@code raftify-spring} has a part of it in this module. */
    static List<String> locationsOfBean(Class<?> bean) {
        String location = Classes.locationOf(bean);
        return location.equals(SPRING) ? List.of(SPRING, STATE) : List.of(location);
    }
}
