/** A client service against the sample in containers. */
@NullMarked
package io.raftify.docs.containers;

import org.jspecify.annotations.NullMarked;
