package io.raftify.replication.encoding.certain;

/** Decides for one declared type whether a value is certainly exact. Thread-safe. */
@FunctionalInterface
interface Rule {

    Rule UNKNOWN = (value, walk) -> false;

    /** Whether the value is exact. It can have any class, because nothing enforces type arguments. */
    boolean accepts(Object value, Walk walk);
}
