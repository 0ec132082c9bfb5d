/**
 * Replaces the data of a damaged or diverged member. A repair stops and restarts the running member, so this package
 * controls its runs.
 */
@NullMarked
package io.raftify.member.repair;

import org.jspecify.annotations.NullMarked;
