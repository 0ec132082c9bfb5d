/** The two sides of the schema changes in docs/changing-state.md. */
@NullMarked
package io.raftify.schema;

import org.jspecify.annotations.NullMarked;
