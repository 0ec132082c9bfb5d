/**
 * What all packages of serialization share. Outcomes store the names of its exceptions, so those cannot move.
 *
 * <p>Entry points: {@code UnfitValueException} and {@code Redacted} for failures; {@code JavaNames} for time zones and currencies.
 */
@NullMarked
package io.raftify.replication.encoding;

import org.jspecify.annotations.NullMarked;
