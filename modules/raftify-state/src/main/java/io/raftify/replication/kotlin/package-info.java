/**
 * Support for Kotlin, which is optional: a class that refers to Kotlin's libraries is loaded only for Kotlin code.
 *
 * <p>Entry points: {@code KotlinTypes} and {@code SuspendFunctions}.
 */
@NullMarked
package io.raftify.replication.kotlin;

import org.jspecify.annotations.NullMarked;
