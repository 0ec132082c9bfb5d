/**
 * Checks this version against the baselines in {@code releases/}. {@link io.raftify.compatibility.RecordRelease} creates them.
 *
 * <p>The ledger application and the recorder also run on the jars of the latest release, so they may use only its API.
 */
@NullMarked
package io.raftify.compatibility;

import org.jspecify.annotations.NullMarked;
