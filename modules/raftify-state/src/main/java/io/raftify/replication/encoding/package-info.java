/**
 * What all packages of serialization share. Outcomes store the names of its exceptions, so those cannot move.
 *
 * <p>Entry points: {@code Redacted} describes a failure without the value; {@code JavaNames} knows the time zones and currencies
 * of this runtime.
 *
 * <p>All those packages throw {@code UnfitValueException}.
 */
@NullMarked
package io.raftify.replication.encoding;

import org.jspecify.annotations.NullMarked;
