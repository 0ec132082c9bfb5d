/**
 * The one model of the types that raftify serializes, copies and compares.
 *
 * <p>Entry points: {@code ValueType} for a declared type, {@code ClassModel} for a class, and {@code TypeFold} for a question about
 * all types within one. {@code Constants}, {@code FinalFields}, {@code SealedTypes} and
 * {@code SerializedNames} each cover one property of a type.
 */
@NullMarked
package io.raftify.replication.types;

import org.jspecify.annotations.NullMarked;
