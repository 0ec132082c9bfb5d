/**
 * The descriptions of types that members store and compare.
 *
 * <p>Entry points: {@code WrittenForms} for arguments, results and events; {@code StateSchema} and {@code SchemaType} for state;
 * {@code KotlinChanges} for what only Kotlin declares.
 */
@NullMarked
package io.raftify.replication.encoding.schema;

import org.jspecify.annotations.NullMarked;
