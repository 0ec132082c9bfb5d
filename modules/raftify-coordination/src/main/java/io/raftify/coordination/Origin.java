package io.raftify.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Where the calls of this process come from: a member or a client.
 *
 * @param mayWait false on a thread that is inside a command or query, where waiting would block the release
 * @param startRead starts a linearizable read without waiting for it, which sends the commit index to the followers
 */
record Origin(boolean client, BooleanSupplier mayWait, Supplier<CompletableFuture<?>> startRead) {}
