/** Keeps the trace of one call out of the code of another. Not supported API. Depends only on the JDK. */
@NullMarked
package io.raftify.client.tracing;

import org.jspecify.annotations.NullMarked;
