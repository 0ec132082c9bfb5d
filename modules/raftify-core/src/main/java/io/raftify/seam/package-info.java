/**
 * What a member and the Spring modules need from each other. A member asks the {@link io.raftify.seam.Referee} of the replicated beans,
 * and the Spring modules call the {@link io.raftify.seam.InternalNode}.
 * This package is no supported API. It uses only {@code io.raftify.node}, which must not use it.
 */
@NullMarked
package io.raftify.seam;

import org.jspecify.annotations.NullMarked;
