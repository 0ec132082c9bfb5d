/**
 * Support for Kotlin, which is optional: a class that refers to Kotlin's libraries is loaded only for Kotlin code.
 *
 * <p>Entry point: {@code KotlinTypes}.
 */
@NullMarked
package io.raftify.replication.kotlin;

import org.jspecify.annotations.NullMarked;
