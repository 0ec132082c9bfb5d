/**
 * What Kotlin declares of a type beyond its Java fields.
 *
 * <p>Entry points: {@code KotlinSchema} describes it; {@code KotlinPlaces} tells where that needs kotlin-reflect.
 */
@NullMarked
package io.raftify.replication.types.kotlin;

import org.jspecify.annotations.NullMarked;
