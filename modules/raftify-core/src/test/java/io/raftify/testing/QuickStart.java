package io.raftify.testing;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The options of a child JVM that should start with little CPU time, at the cost of peak speed. Bytecode verification stays on, because it
 * reveals incompatible and missing classes.
 *
 * <p>This class needs only the JDK, because the fault rigs run without test libraries.
 */
@NullMarked
public final class QuickStart {

    private static final List<String> OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            // With the default, the loading of classes causes several full collections.
            "-XX:MetaspaceSize=256m",
            "-XX:-UsePerfData");

    private QuickStart() {}

    /** Returns those options, followed by the given ones. */
    public static List<String> options(String... further) {
        return Stream.concat(OPTIONS.stream(), Stream.of(further)).toList();
    }
}
