/** Definitions that several modules of raftify share. Not supported API. Depends only on the JDK. */
@NullMarked
package io.raftify.internal;

import org.jspecify.annotations.NullMarked;
