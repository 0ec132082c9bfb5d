/** Reads data directories of preview 1 and converts them to format 1. No member runs this code. */
@NullMarked
package io.raftify.cli.legacy;

import org.jspecify.annotations.NullMarked;
