package io.raftify.chaos.simulated;

/** Stands for {@link System}. */
public final class SimulatedTime {

    private SimulatedTime() {}

    public static long nanoTime() {
        return Simulation.current().now();
    }

    /** Returns at once, as parking may: no simulated time passes within a task. */
    public static void parkNanos(long nanos) {}

    public static long currentTimeMillis() {
        return Simulation.current().wallMillis();
    }
}
