/** Rolling deployments of the edited application in {@code src/test/ledger}, with real processes. */
@NullMarked
package io.raftify.deployment;

import org.jspecify.annotations.NullMarked;
