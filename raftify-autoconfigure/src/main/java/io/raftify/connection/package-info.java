/** How a client finds its cluster without properties. */
@NullMarked
package io.raftify.connection;

import org.jspecify.annotations.NullMarked;
