/** Copies a stopped member's data directory into a new one, with any store type. */
@NullMarked
package io.raftify.cli.migration;

import org.jspecify.annotations.NullMarked;
