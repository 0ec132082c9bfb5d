/** The secondary indexes of stored maps: their components, the position of a row, and the table of positions. */
@NullMarked
package io.raftify.replication.stored.index;

import org.jspecify.annotations.NullMarked;
