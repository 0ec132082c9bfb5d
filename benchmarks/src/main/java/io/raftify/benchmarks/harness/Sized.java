package io.raftify.benchmarks.harness;

/** A bean with a cheap linearizable query, by which the harness sees that a member serves. */
public interface Sized {

    int size();
}
