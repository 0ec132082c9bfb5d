package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.advice;
import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Code that uses something unsafe in a harmless way starts, and the mistakes next to it do not. */
@NullMarked
class HarmlessCodeTests {

    private static void assertStarts(Class<?> bean) {
        assertThat(findings(context(bean))).isEmpty();
        assertThat(advice(context(bean))).isEmpty();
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
}
