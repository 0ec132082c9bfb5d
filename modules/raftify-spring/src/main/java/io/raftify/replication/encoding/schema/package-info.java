/**
 * The descriptions of types that members store and compare.
 */
@NullMarked
package io.raftify.replication.encoding.schema;

import org.jspecify.annotations.NullMarked;
