/** Checks docs/tutorial.md against this module's code, and runs its steps. */
@NullMarked
package io.raftify.tutorial;

import org.jspecify.annotations.NullMarked;
