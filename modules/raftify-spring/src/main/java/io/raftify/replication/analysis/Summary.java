package io.raftify.replication.analysis;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which a method or an instruction can end, and what it may have written by then. A path that writes to several targets has
 * one ending for each of them.
 *
 * @param endings each with the lines of one path that ends in this way
 */
@NullMarked
record Summary(Map<Ending, Lines> endings) {

    /** What was written. */
    sealed interface Target {}

    enum Written implements Target {
        NOTHING,
        STATE
    }

    /**
     * A part of an argument. It is the state only if the caller passes a part of the state.
     *
     * @param path as in a {@link Trace.Step}
     */
    record Argument(Code method, int position, List<String> path) implements Target {}

    /**
     * An exception.
     *
     * @param exact whether it cannot be of a subclass
     * @param inFuture whether a future holds it, so that no handler takes it
     */
    record Failure(Class<?> type, boolean exact, boolean onPurpose, boolean inFuture) {

        Failure intoFuture() {
            return new Failure(type, exact, onPurpose, true);
        }

        Failure widened() {
            Class<?> parent = type.getSuperclass();
            return onPurpose && exact && parent != null && parent != Object.class
                    ? new Failure(parent, false, true, inFuture)
                    : this;
        }

        Failure madeOnPurpose() {
            return new Failure(type, exact, true, inFuture);
        }
    }

    /**
     * @param failure null for a normal return
     * @param result false for a result that is false, null or an empty {@code Optional}, and true for another one; null if unknown
     */
    record Ending(
            Target written,
            @Nullable Failure failure,
            @Nullable Boolean result) {

        boolean failsOnPurpose() {
            return failure != null && failure.onPurpose();
        }
    }

    /** Where a path writes, and where it fails. */
    record Lines(@Nullable Site write, @Nullable Site failure) {

        static final Lines NONE = new Lines(null, null);

        /** For example {@code it can write at Bank.java:12 and then fail on purpose at Bank.java:14}. */
        String describe() {
            return "it can write at " + placeOf(write) + " and then fail on purpose at " + placeOf(failure);
        }

        static String placeOf(@Nullable Site site) {
            return site != null ? site.place() : "an unknown line";
        }
    }

    private static final int MAX_TYPES = 16;

    /** It has no ending, so it adds nothing to an alternative. */
    static final Summary NEVER = new Summary(Map.of());

    static final Summary RETURNS = new Summary(Map.of(new Ending(Written.NOTHING, null, null), Lines.NONE));

    static Summary writing(Set<Target> targets, Site site) {
        return RETURNS.mapTargets(unused -> targets).withWriteAt(site);
    }

    static Summary failing(Failure failure, Site site) {
        return new Summary(Map.of(new Ending(Written.NOTHING, failure, null), new Lines(null, site)));
    }

    /** Passes on what a path has written after it has also passed the next ending, with the line of that write. */
    static void combine(
            Target written, @Nullable Site write, Ending next, Lines lines, BiConsumer<Target, @Nullable Site> each) {
        if (written == Written.STATE || next.written() == Written.NOTHING) {
            each.accept(written, write);
            return;
        }
        if (written != Written.NOTHING && next.written() != Written.STATE) {
            each.accept(written, write);
        }
        each.accept(next.written(), lines.write());
    }

    Summary or(Summary other) {
        if (endings.isEmpty() || other.endings.isEmpty()) {
            return endings.isEmpty() ? other : this;
        }
        Map<Ending, Lines> both = new LinkedHashMap<>(endings);
        other.endings.forEach(both::putIfAbsent);
        return new Summary(both);
    }

    Summary then(Summary next) {
        Map<Ending, Lines> sequence = new LinkedHashMap<>();
        endings.forEach((first, earlier) -> {
            if (first.failure() != null) {
                sequence.putIfAbsent(first, earlier);
                return;
            }
            next.endings.forEach((second, later) -> combine(
                    first.written(),
                    earlier.write(),
                    second,
                    later,
                    (written, write) -> sequence.putIfAbsent(
                            new Ending(written, second.failure(), second.result()),
                            new Lines(write, later.failure()))));
        });
        return new Summary(sequence);
    }

    /** Any number of runs. Two runs show every order of a write and a failure. */
    Summary repeated() {
        Summary optional = withResult(null).or(RETURNS);
        return optional.then(optional);
    }

    Summary withResult(@Nullable Boolean result) {
        return map(ending -> ending.failure() == null ? new Ending(ending.written(), null, result) : ending);
    }

    /** Each failure is put into a future. The code that receives the future goes on. */
    Summary intoFuture() {
        Summary failed = filter(ending -> ending.failure() != null)
                .map(ending -> new Ending(
                        ending.written(),
                        ending.failure() != null ? ending.failure().intoFuture() : null,
                        null));
        return map(ending -> new Ending(ending.written(), null, null)).or(failed);
    }

    /** Replaces the classes of too many exceptions by their superclasses, which keeps the summaries of a large application small. */
    Summary withFewTypes(Predicate<Class<?>> kept) {
        if (endings.size() <= MAX_TYPES || failuresOnPurpose().distinct().count() <= MAX_TYPES) {
            return this;
        }
        return map(
                ending -> ending.failure() == null || kept.test(ending.failure().type())
                        ? ending
                        : new Ending(ending.written(), ending.failure().widened(), ending.result()));
    }

    Summary filter(Predicate<Ending> kept) {
        Map<Ending, Lines> rest = new LinkedHashMap<>(endings);
        rest.keySet().removeIf(kept.negate());
        return new Summary(rest);
    }

    /** @param replacements is empty for a target that belongs to neither the state nor an argument */
    Summary mapTargets(Function<Target, Set<Target>> replacements) {
        Map<Target, Set<Target>> known = new LinkedHashMap<>();
        Map<Ending, Lines> mapped = new LinkedHashMap<>();
        endings.forEach((ending, lines) -> {
            Set<Target> targets = known.computeIfAbsent(ending.written(), replacements);
            for (Target target : targets.isEmpty() ? Set.<Target>of(Written.NOTHING) : targets) {
                mapped.putIfAbsent(new Ending(target, ending.failure(), ending.result()), lines);
            }
        });
        return new Summary(mapped);
    }

    /** The lines of a path with an accepted ending, if there is one. */
    Optional<Lines> find(Predicate<Ending> accepted) {
        return endings.entrySet().stream()
                .filter(each -> accepted.test(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** The lines of a path that writes the state and then fails on purpose, if there is one. */
    Optional<Lines> failureAfterWrite() {
        return find(ending -> ending.written() == Written.STATE && ending.failsOnPurpose());
    }

    /** The lines of a path that writes the state, if there is one. */
    Optional<Lines> write() {
        return find(ending -> ending.written() == Written.STATE);
    }

    Stream<Failure> failuresOnPurpose() {
        return endings.keySet().stream()
                .flatMap(ending -> Stream.ofNullable(ending.failure()))
                .filter(Failure::onPurpose);
    }

    private Summary withWriteAt(Site site) {
        Map<Ending, Lines> placed = new LinkedHashMap<>(endings);
        placed.replaceAll((ending, lines) -> new Lines(site, null));
        return new Summary(placed);
    }

    private Summary map(UnaryOperator<Ending> change) {
        Map<Ending, Lines> mapped = new LinkedHashMap<>();
        endings.forEach((ending, lines) -> mapped.putIfAbsent(change.apply(ending), lines));
        return new Summary(mapped);
    }
}
