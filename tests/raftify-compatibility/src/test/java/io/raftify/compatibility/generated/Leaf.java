package io.raftify.compatibility.generated;

/** A type that {@link Containers} and {@link Composites} can put into others. */
@FunctionalInterface
interface Leaf {

    GeneratedType declareIn(Declarations declarations);
}
