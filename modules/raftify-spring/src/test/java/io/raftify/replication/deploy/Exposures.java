package io.raftify.replication.deploy;

import org.jspecify.annotations.NullMarked;

/** Moves the gate for the tests of other packages. */
@NullMarked
public final class Exposures {

    private Exposures() {}

    public static void exposeThrough(Exposure exposure, long command) {
        exposure.set(new Exposure.Gate(command, true, true));
    }
}
