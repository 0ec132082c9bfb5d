/**
 * The one model of the types that raftify serializes, copies and compares.
 *
 * <p>Entry points: {@code ValueType} for a declared type, and {@code TypeFold} for a question about all types within one;
 * {@code ClassModel} for the fields of a class, {@code Constants} for its constants, and {@code SealedTypes} for its subtypes.
 */
@NullMarked
package io.raftify.replication.types;

import org.jspecify.annotations.NullMarked;
