/** Runs the startup checks that only give advice. Internal to raftify. */
@NullMarked
package io.raftify.check;

import org.jspecify.annotations.NullMarked;
