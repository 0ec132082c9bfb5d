/** Watches the validity of the certificates that raftify uses. Internal to raftify. */
@NullMarked
package io.raftify.tls;

import org.jspecify.annotations.NullMarked;
