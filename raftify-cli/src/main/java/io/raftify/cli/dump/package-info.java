/** Prints the state in a backup or a data directory, without the application's classes and in spite of damage. */
@NullMarked
package io.raftify.cli.dump;

import org.jspecify.annotations.NullMarked;
