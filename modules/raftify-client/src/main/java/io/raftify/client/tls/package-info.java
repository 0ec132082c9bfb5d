/** TLS for the client and the CLI. Internal to raftify. */
@NullMarked
package io.raftify.client.tls;

import org.jspecify.annotations.NullMarked;
