/** The threads on which members and clients continue their asynchronous calls. Not supported API. Depends only on the JDK. */
@NullMarked
package io.raftify.client.threads;

import org.jspecify.annotations.NullMarked;
