/**
 * Makes sure that a value comes back as it went in.
 */
@NullMarked
package io.raftify.replication.encoding.exact;

import org.jspecify.annotations.NullMarked;
