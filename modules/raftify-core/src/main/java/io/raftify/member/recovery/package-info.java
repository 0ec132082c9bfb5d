/**
 * Writes backups, replaces damaged snapshots and begins a new cluster after the loss of a majority. Its guards prevent an
 * accidental second cluster.
 */
@NullMarked
package io.raftify.member.recovery;

import org.jspecify.annotations.NullMarked;
