/**
 * What raftify knows about the JDK's collections, maps and holders.
 *
 * <p>Entry points: {@code ContainerKind} and {@code AtomicHolder} classify a container; {@code Contents} reads and replaces its elements;
 * {@code Comparators} finds its order; {@code Tracked} looks behind a facade.
 */
@NullMarked
package io.raftify.replication.encoding.containers;

import org.jspecify.annotations.NullMarked;
