package io.raftify.replication.lost;

import org.jspecify.annotations.Nullable;

/** A key that compares an object by identity, so that no {@code equals} or {@code hashCode} of the application runs. */
record Identity(@Nullable Object object) {

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(@Nullable Object other) {
        return other instanceof Identity identity && identity.object == object;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(object);
    }
}
