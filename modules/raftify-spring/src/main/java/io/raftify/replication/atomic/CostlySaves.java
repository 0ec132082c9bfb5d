package io.raftify.replication.atomic;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.undo.Cost;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once of each command that keeps saving a large structure whole. Nothing else depends on it. Used by the apply thread. */
final class CostlySaves {

    private static final Logger log = LoggerFactory.getLogger(CostlySaves.class);

    private static final int MANY_ELEMENTS = 10_000;
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A pause of the collector, or code that is not compiled yet, delays fewer. */
    private static final int IN_A_ROW = 100;

    private final Map<String, Integer> costlyInARow = new HashMap<>();
    private final Set<String> reported = new HashSet<>();

    void observe(ReplicatedMethod command, Cost cost) {
        if (isDue(command, command.command(), cost.elements() >= MANY_ELEMENTS)) {
            warn(
                    command,
                    "a whole " + cost.type().getSimpleName() + " in " + cost.origin() + ", which costs as much as "
                            + cost.elements() + " objects",
                    remedyFor(cost.type()));
        }
    }

    void observe(ReplicatedMethod command, ReplicatedBean streamed, long nanos) {
        if (isDue(command, command.command() + " " + streamed.name(), nanos >= SLOW_NANOS)) {
            warn(
                    command,
                    "the StreamedState of the bean '" + streamed.name() + "', whose snapshot() takes "
                            + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms",
                    "Let snapshot() keep only a reference to immutable data, or move the data to a @ReplicatedState field.");
        }
    }

    private boolean isDue(ReplicatedMethod command, String subject, boolean costly) {
        if (!costly) {
            costlyInARow.remove(subject);
            return false;
        }
        return costlyInARow.merge(subject, 1, (count, one) -> Math.min(count + one, IN_A_ROW)) == IN_A_ROW
                && reported.add(command.command());
    }

    private static void warn(ReplicatedMethod command, String structure, String remedy) {
        log.warn(
                "The {} is slow, because it saves {} for a rollback, and all other commands wait meanwhile. {} If the command never"
                        + " throws after a change, you can also declare it with atomic = false.",
                command,
                structure,
                remedy);
    }

    private static String remedyFor(Class<?> type) {
        if (type.isArray()) {
            return "Use an ArrayList instead of the array.";
        } else if (type.isRecord()) {
            return "Make the record a class, because a collection in a record is saved whole.";
        } else if (ConvertedValues.hasConverter(type)) {
            return "Use the JDK's collections instead of a converted value.";
        } else if (PriorityQueue.class.isAssignableFrom(type)) {
            return "Use a TreeSet or a TreeMap instead of the priority queue.";
        } else if (Footprint.isContainer(type)) {
            return "Use a StoredMap, or a plain HashMap, TreeMap or ArrayList that the declaration of its field creates and that no"
                    + " constructor passes on. Call only the methods of Map, Set, List or Deque on it.";
        }
        return "Keep its parts in a collection, instead of linking them by direct references.";
    }
}
