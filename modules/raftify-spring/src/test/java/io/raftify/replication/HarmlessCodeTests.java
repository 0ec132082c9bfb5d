package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Code that uses something unsafe in a harmless way starts, and the mistakes next to it do not. */
@NullMarked
class HarmlessCodeTests {

    private static void assertStarts(Class<?> bean) {
        assertThat(findings(context(bean))).isEmpty();
        assertThat(findings(context(bean))).isEmpty();
    }

    // Powers

    static class Measure {
        @ReplicatedState
        double value;
    }

    static class Square extends Measure {
        private static final double AREA = Math.pow(1.1, 2);

        @ReplicatedCommand("measure")
        public void measure(double x, double y) {
            value = Math.sqrt(Math.pow(x, 2) + Math.pow(y, 2.0)) / AREA;
        }
    }

    static class Cube extends Measure {
        @ReplicatedCommand("measure")
        public void measure(double x) {
            value = Math.pow(x, 3);
        }
    }

    static class SquareOrRoot extends Measure {
        @ReplicatedCommand("measure")
        public void measure(double x, boolean square) {
            value = Math.pow(x, square ? 2 : 0.3);
        }
    }

    static class PowerOfTwo extends Measure {
        @ReplicatedCommand("measure")
        public void measure(double x) {
            value = Math.pow(2, x);
        }
    }

    static class ReferencedPower extends Measure {
        @ReplicatedCommand("measure")
        public void measure(List<Double> terms) {
            value = terms.stream().reduce(2.0, Math::pow);
        }
    }

    @Test
    void squareStarts() {
        assertStarts(Square.class);
    }

    @ParameterizedTest
    @ValueSource(classes = {Cube.class, SquareOrRoot.class, PowerOfTwo.class, ReferencedPower.class})
    void otherPowerIsRefused(Class<?> bean) {
        assertThat(findings(context(bean))).contains("[ARITHMETIC]");
    }

    // Tasks

    record Report(String name) implements Runnable {
        @Override
        public void run() {
            stamp();
        }

        long stamp() {
            return System.nanoTime();
        }
    }

    record Probe(String name) implements Callable<Long> {
        @Override
        public Long call() {
            return System.nanoTime();
        }
    }

    static class StoredTasks {
        @ReplicatedState
        final Map<String, Report> reports = new TreeMap<>();

        @ReplicatedState
        final List<Probe> probes = new ArrayList<>();

        @ReplicatedCommand("order")
        public void order(String name) {
            reports.put(name, new Report(name));
            probes.add(new Probe(name));
        }
    }

    static class CalledTask extends StoredTasks {
        @ReplicatedCommand("run")
        public void runAll() {
            reports.values().forEach(Runnable::run);
        }
    }

    static class CalledHelperOfTask extends StoredTasks {
        @ReplicatedCommand("stamp")
        public long stamp(String name) {
            return new Report(name).stamp();
        }
    }

    static class CalledAnonymousTask extends Measure {
        @ReplicatedCommand("measure")
        public void measure() {
            perform(new Runnable() {
                @Override
                public void run() {
                    value = (double) System.nanoTime();
                }
            });
        }

        private static void perform(Runnable task) {
            task.run();
        }
    }

    static class TaskGivenToLibrary extends StoredTasks {
        @ReplicatedCommand("ensure")
        public void ensure(String name) {
            Optional.ofNullable(reports.get(name)).ifPresentOrElse(reports.values()::remove, new Report(name));
        }
    }

    static class TasksGivenInAList extends StoredTasks {
        @ReplicatedCommand("probe")
        @Deterministic(value = "the test is about the clock", ignore = Deterministic.Kind.THREADS)
        public void probe() throws InterruptedException {
            ForkJoinPool.commonPool().invokeAll(probes);
        }
    }

    static final class Worker extends Thread {
        long started;

        @Override
        public void run() {
            started = System.nanoTime();
        }
    }

    static class StartedThread extends Measure {
        @ReplicatedCommand("start")
        @Deterministic(value = "the test is about the clock", ignore = Deterministic.Kind.THREADS)
        public void start() {
            new Worker().start();
        }
    }

    @Test
    void taskThatIsOnlyStoredStarts() {
        assertStarts(StoredTasks.class);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                CalledTask.class,
                CalledHelperOfTask.class,
                CalledAnonymousTask.class,
                TaskGivenToLibrary.class,
                TasksGivenInAList.class,
                StartedThread.class
            })
    void taskThatCanRunIsRefused(Class<?> bean) {
        assertThat(findings(context(bean))).contains("[CLOCK]");
    }

    // Hash tables

    record Leg(String name, Duration duration, List<String> stops) {
        boolean isLong() {
            return duration.compareTo(Duration.ofHours(1)) > 0;
        }

        String checkedName() {
            if (stops.isEmpty()) {
                throw new IllegalStateException(name);
            }
            return name;
        }
    }

    static class Route {
        @ReplicatedState
        final Map<String, Leg> legs = new HashMap<>();

        List<Leg> copyOf(Collection<Leg> values) {
            return new ArrayList<>(values);
        }

        protected List<Leg> all() {
            return copyOf(legs.values());
        }
    }

    static class NumberedRoute extends Route {
        @ReplicatedState
        int numbered;

        @ReplicatedCommand("next")
        public String number(Leg leg) {
            return leg.name() + numbered++;
        }
    }

    static class LongestDuration extends Route {
        @ReplicatedCommand("longest")
        public Duration longest() {
            return legs.values().stream()
                    .filter(Leg::isLong)
                    .map(Leg::duration)
                    .max(Duration::compareTo)
                    .orElse(Duration.ZERO);
        }
    }

    static class FirstName extends Route {
        @ReplicatedCommand("first")
        public String first() {
            return legs.values().stream()
                    .map(Leg::name)
                    .min(Comparator.naturalOrder())
                    .orElse("");
        }
    }

    static class LongestLeg extends Route {
        @ReplicatedCommand("longest")
        public Leg longest() {
            return legs.values().stream()
                    .max(Comparator.comparing(Leg::duration))
                    .orElseThrow();
        }
    }

    static class FirstNameInAnyCase extends Route {
        @ReplicatedCommand("first")
        public String first() {
            return legs.keySet().stream().min(String::compareToIgnoreCase).orElse("");
        }
    }

    static class SmallestAmount extends Route {
        @ReplicatedCommand("smallest")
        public String smallest() {
            return legs.keySet().stream()
                    .map(BigDecimal::new)
                    .min(Comparator.naturalOrder())
                    .orElseThrow()
                    .toPlainString();
        }
    }

    static class FirstNumberedName extends NumberedRoute {
        @ReplicatedCommand("first")
        public String first() {
            return legs.values().stream()
                    .map(this::number)
                    .min(String::compareTo)
                    .orElse("");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {LongestDuration.class, FirstName.class})
    void extremeWithoutTiesStarts(Class<?> bean) {
        assertStarts(bean);
    }

    @ParameterizedTest
    @ValueSource(classes = {LongestLeg.class, FirstNameInAnyCase.class, SmallestAmount.class, FirstNumberedName.class})
    void extremeThatDependsOnTheOrderIsRefused(Class<?> bean) {
        assertThat(findings(context(bean))).contains("[ORDER]");
    }

    static class CountedCopy extends Route {
        @ReplicatedCommand("stops")
        public boolean hasStops() {
            return !legs.values().stream()
                    .flatMap(leg -> leg.stops().stream())
                    .toList()
                    .isEmpty();
        }
    }

    static class IndexedCopy extends Route {
        @ReplicatedCommand("leg")
        public boolean hasLongLeg(String name) {
            return index(all()).containsKey(name) && all().size() > 1;
        }

        private static Map<String, Leg> index(List<Leg> legs) {
            return legs.stream().filter(Leg::isLong).collect(Collectors.toMap(Leg::name, Function.identity()));
        }
    }

    static class CollectedNames extends Route {
        @ReplicatedCommand("names")
        public boolean hasNames(List<String> names) {
            List<Leg> copy = legs.values().stream().collect(Collectors.toList());
            return copy.stream().map(Leg::name).collect(Collectors.toSet()).containsAll(names);
        }
    }

    static class CopyWithAnOrderedUse extends IndexedCopy {
        @ReplicatedCommand("first")
        public Leg first() {
            return all().get(0);
        }
    }

    static class ReturnedCopy extends Route {
        @ReplicatedCommand("all")
        public List<Leg> list() {
            return all();
        }
    }

    static class StoredCopy extends Route {
        @ReplicatedState
        List<Leg> kept = new ArrayList<>();

        @ReplicatedCommand("keep")
        public int keep() {
            List<Leg> copy = all();
            kept = copy;
            return copy.size();
        }
    }

    static class MergedCopy extends Route {
        @ReplicatedCommand("index")
        public Map<Duration, Leg> index() {
            return all().stream().collect(Collectors.toMap(Leg::duration, leg -> leg, (first, second) -> first));
        }
    }

    static class IteratedIndex extends Route {
        @ReplicatedCommand("first")
        public String first() {
            Map<String, Duration> index = all().stream().collect(Collectors.toMap(Leg::name, Leg::duration));
            return index.keySet().iterator().next();
        }
    }

    /** Two journeys are equal if they have the same name, so a set keeps the one that comes first. */
    record Journey(String name, Duration duration) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Journey journey && journey.name.equals(name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    static class DeduplicatedCopy extends Route {
        @ReplicatedCommand("journeys")
        public Set<Journey> journeys() {
            return all().stream()
                    .map(leg -> new Journey(leg.name(), leg.duration()))
                    .collect(Collectors.toSet());
        }
    }

    static class NumberedBeforeCopy extends NumberedRoute {
        @ReplicatedCommand("number")
        public boolean has(String name) {
            return legs.values().stream().map(this::number).toList().contains(name);
        }
    }

    static class NumberedAfterCopy extends NumberedRoute {
        @ReplicatedCommand("number")
        public Map<String, String> numbers() {
            return all().stream().collect(Collectors.toMap(Leg::name, this::number));
        }
    }

    static class ThrowingAfterCopy extends Route {
        @ReplicatedCommand("check")
        public Map<String, Duration> check() {
            return all().stream().collect(Collectors.toMap(Leg::checkedName, Leg::duration));
        }
    }

    static class ComparedCopy extends Route {
        @ReplicatedCommand("compare")
        public boolean isAmong(List<List<Leg>> routes) {
            return routes.contains(all());
        }
    }

    static class CapturedCopy extends Route {
        @ReplicatedCommand("pick")
        public List<Leg> pick(List<Integer> positions) {
            return positions.stream().map(all()::get).toList();
        }
    }

    static class SuppliedCopy extends Route {
        private final Source source = new Source();

        @ReplicatedCommand("first")
        public Leg first() {
            int count = source.get().size();
            return Optional.<List<Leg>>empty().orElseGet(source).get(count - 1);
        }

        final class Source implements Supplier<List<Leg>> {
            @Override
            public List<Leg> get() {
                return new ArrayList<>(legs.values());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {CountedCopy.class, IndexedCopy.class, CollectedNames.class})
    void copyWhoseOrderIsNotUsedStarts(Class<?> bean) {
        assertStarts(bean);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                CopyWithAnOrderedUse.class,
                ReturnedCopy.class,
                StoredCopy.class,
                MergedCopy.class,
                IteratedIndex.class,
                DeduplicatedCopy.class,
                NumberedBeforeCopy.class,
                NumberedAfterCopy.class,
                ThrowingAfterCopy.class,
                ComparedCopy.class,
                CapturedCopy.class,
                SuppliedCopy.class
            })
    void copyWhoseOrderCanMatterIsRefused(Class<?> bean) {
        assertThat(findings(context(bean))).contains("[ORDER]");
    }
}
