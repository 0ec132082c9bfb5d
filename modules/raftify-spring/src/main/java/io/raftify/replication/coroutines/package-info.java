/**
 * Calls Kotlin's {@code suspend} functions. Kotlin is optional, so a class that refers to its libraries is loaded only for Kotlin code.
 */
@NullMarked
package io.raftify.replication.coroutines;

import org.jspecify.annotations.NullMarked;
