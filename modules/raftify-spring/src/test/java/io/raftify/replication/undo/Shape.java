package io.raftify.replication.undo;

import org.jspecify.annotations.NullMarked;

/** Generates the values of one type, and what a command does with them. To cover another program, add a shape to {@link Shapes}. */
@NullMarked
interface Shape<T> {

    /** Creates a value, whose parts may come from the state. */
    T create(Turn turn);

    /** Reads or changes the value, or passes its parts to {@link Turn#use}. */
    void use(Turn turn, T value);

    /** Describes the value without taking an element from a collection, which would save it and so could hide a fault. */
    default String label(T value) {
        return String.valueOf(value);
    }

    /** Changes the value in a way that keeps its label, and does not depend on the order of the calls. */
    default void touch(T value) {}

    /** Whether the values are comparable, never change their hash or order, and have unique labels. */
    default boolean isKey() {
        return false;
    }

    /** Whether a command may keep the value, to use it again or to store it in a second place. */
    default boolean mayBeKept(Turn turn) {
        return true;
    }
}
