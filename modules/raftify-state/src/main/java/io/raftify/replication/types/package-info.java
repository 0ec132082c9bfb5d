/** The one model of the types that raftify serializes, copies and compares. */
@NullMarked
package io.raftify.replication.types;

import org.jspecify.annotations.NullMarked;
