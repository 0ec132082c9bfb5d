/**
 * What Kotlin declares of a type beyond its Java fields.
 *
 * <p>Entry point: {@code KotlinSchema}.
 */
@NullMarked
package io.raftify.replication.types.kotlin;

import org.jspecify.annotations.NullMarked;
