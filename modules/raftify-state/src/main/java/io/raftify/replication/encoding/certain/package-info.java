/**
 * Recognizes the values that certainly come back as they went in, so that they need no round trip.
 *
 * <p>Entry point: {@code CertainValues}.
 */
@NullMarked
package io.raftify.replication.encoding.certain;

import org.jspecify.annotations.NullMarked;
