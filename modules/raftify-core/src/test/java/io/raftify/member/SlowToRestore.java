package io.raftify.member;

import io.raftify.node.CommittedCommand;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A ledger that counts its restores, and holds each until it is released. */
public record SlowToRestore(Ledger ledger, AtomicInteger restores, CompletableFuture<Boolean> released)
        implements StateMachine {

    @Override
    public byte[] apply(CommittedCommand command) {
        return ledger.apply(command);
    }

    @Override
    public StateSnapshot snapshot() {
        return ledger.snapshot();
    }

    @Override
    public void restore(StoredSnapshot snapshot) throws IOException {
        restores.incrementAndGet();
        released.orTimeout(1, TimeUnit.MINUTES).join();
        ledger.restore(snapshot);
    }
}
