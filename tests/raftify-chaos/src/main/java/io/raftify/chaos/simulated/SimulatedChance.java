package io.raftify.chaos.simulated;

import java.util.Random;

/** Stands for {@link java.security.SecureRandom} and {@link java.util.concurrent.ThreadLocalRandom}. */
public final class SimulatedChance extends Random {

    private static final long serialVersionUID = 1L;
    private static final SimulatedChance ONE = new SimulatedChance();

    public static SimulatedChance current() {
        return ONE;
    }

    /** Of the current simulation, also for one that was made in an earlier one. */
    @Override
    protected int next(int bits) {
        return Simulation.current().random().nextInt() >>> (Integer.SIZE - bits);
    }
}
