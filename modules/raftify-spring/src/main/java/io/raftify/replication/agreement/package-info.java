/**
 * The rules that decide whose state counts. {@link io.raftify.replication.agreement.Agreement} is their entry point, and says which
 * package-private class has which rules. {@link io.raftify.replication.agreement.CopyPace} decides when a copy that they ask for
 * starts. The other public types are inputs and outputs.
 */
@NullMarked
package io.raftify.replication.agreement;

import org.jspecify.annotations.NullMarked;
