/**
 * What Kotlin declares of a type beyond its Java fields.
 *
 * <p>Entry points: {@code KotlinSchema} and {@code ValueClassInits}.
 */
@NullMarked
package io.raftify.replication.types.kotlin;

import org.jspecify.annotations.NullMarked;
