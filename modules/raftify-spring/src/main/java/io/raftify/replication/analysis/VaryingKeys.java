package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.CommandCalls.CommandCall;
import io.raftify.replication.analysis.Trace.Step;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds out whether an idempotency key is made from a random value, the time or a counter. */
@NullMarked
final class VaryingKeys {

    private static final Pattern VARIES = Pattern.compile("java/util/UUID randomUUID|java/time/\\w+ now"
            + "|java/lang/(System (currentTimeMillis|nanoTime)|\\w*Math random)"
            + "|java/\\S+Random (current|<init>\\(\\))");

    /** These calls vary only on an object that outlives the method. A local counter gives the same numbers each time. */
    private static final Pattern ADVANCES =
            Pattern.compile("java/\\S+Random\\w* next|java/util/concurrent/atomic/\\w+ (getAnd|\\w+AndGet)");

    private final Reach reach;

    VaryingKeys(Reach reach) {
        this.reach = reach;
    }

    /** Each member draws its own values, so it does not matter when they were drawn. */
    boolean differsBetweenMembers(CommandCall found) {
        return varies(found, site -> true, (field, read) -> reach.possibleValues(field));
    }

    /** A value that was drawn before the retried method is the same in each attempt. */
    boolean differsBetweenAttempts(CommandCall found) {
        Predicate<Site> inAttempt = found.search().runs();
        return varies(found, inAttempt, (field, read) -> newValuesOf(field, read, inAttempt));
    }

    private boolean varies(
            CommandCall found, Predicate<Site> counts, BiFunction<Field, Step, Stream<SourceValue>> valuesOf) {
        SourceValue key = found.key();
        if (key == null) {
            return false;
        }
        Trace trace = new Trace(reach, key);
        for (Step step = trace.next(); step != null; step = trace.next()) {
            Site site = step.site();
            List<Call> calls = step.calls();
            if (!counts.test(site) || !calls.stream().allMatch(counts)) {
                continue;
            }
            if (draws(site)) {
                return true;
            }
            Field field = reach.field(site);
            if (field != null) {
                valuesOf.apply(field, step).forEach(value -> trace.add(value, List.of(), List.of()));
            } else {
                partsOf(site).forEach(value -> trace.add(value, List.of(), calls));
            }
        }
        return false;
    }

    private boolean draws(Site site) {
        if (!(site instanceof Call call)) {
            return site.opcode() == Opcodes.NEW && site.callsOnResult().anyMatch(each -> each.is(VARIES));
        }
        return call.is(VARIES)
                || (call.is(ADVANCES)
                        && Trace.fields(reach, call.receiver(), none -> false).anyMatch(reach::isLongLived));
    }

    /** The arguments of a method such as {@code String.format} are the elements of a new array. */
    private static Stream<SourceValue> partsOf(Site site) {
        return site.opcode() == Opcodes.ANEWARRAY ? Containers.storedIn(site) : site.operands().stream();
    }

    /** A constructor does not change an object from before the attempt, and a lazy getter assigns its field once. */
    private Stream<SourceValue> newValuesOf(Field field, Step read, Predicate<Site> inAttempt) {
        return reach.writes(field).stream()
                .filter(inAttempt)
                .filter(write -> write.code().name().equals("<init>")
                        ? hasNewReceiver(read, inAttempt)
                        : !isReadBefore(write, field))
                .map(write -> write.operand(0));
    }

    private boolean isReadBefore(Site write, Field field) {
        return write.code().sites().stream()
                .takeWhile(site -> !site.equals(write))
                .anyMatch(site -> !site.isAssignment() && field.equals(reach.field(site)));
    }

    private boolean hasNewReceiver(Step read, Predicate<Site> inAttempt) {
        if (read.site().opcode() != Opcodes.GETFIELD) {
            return false;
        }
        Trace receiver = new Trace(reach, new SourceValue(1));
        receiver.add(read.site().receiver(), List.of(), read.calls());
        return receiver.origins(none -> false).stream()
                .anyMatch(origin -> origin.opcode() == Opcodes.NEW && inAttempt.test(origin));
    }
}
