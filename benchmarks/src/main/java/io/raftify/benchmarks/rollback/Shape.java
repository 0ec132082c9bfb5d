package io.raftify.benchmarks.rollback;

import io.raftify.annotation.ReplicatedCommand;

/** A bean that has the same command twice: with the default rollback, and with {@code atomic = false}. */
public abstract class Shape {

    public static final String REFUSAL = "The command throws on purpose";

    /** Adds the entries from the first id up to the second, which is excluded. */
    protected abstract void add(int from, int to);

    /** Writes to the state. Both arguments are random ids of entries. */
    protected abstract void change(int id, int other);

    @ReplicatedCommand(value = "shape.fill", atomic = false)
    public void fill(int from, int to) {
        add(from, to);
    }

    @ReplicatedCommand("shape.atomic")
    public void atomic(int id, int other, boolean refuse) {
        run(id, other, refuse);
    }

    @ReplicatedCommand(value = "shape.plain", atomic = false)
    public void plain(int id, int other, boolean refuse) {
        run(id, other, refuse);
    }

    private void run(int id, int other, boolean refuse) {
        change(id, other);
        if (refuse) {
            throw new IllegalStateException(REFUSAL);
        }
    }
}
