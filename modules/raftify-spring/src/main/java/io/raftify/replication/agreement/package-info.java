/**
 * The rules that decide whose state counts. {@link io.raftify.replication.agreement.Agreement} is their entry point, and says which
 * package-private class has which rules. The other public types are its inputs and outputs.
 */
@NullMarked
package io.raftify.replication.agreement;

import org.jspecify.annotations.NullMarked;
