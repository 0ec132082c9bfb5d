package io.raftify.replication.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import io.raftify.node.StateMachine;
import io.raftify.testnode.SingleMemberNode;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class AnnouncedTests {

    private static final String PART = "part";

    /** {@link PeerNames} keeps its differences in a listener, and reads them after it has heard a peer. */
    @Test
    void hearWaitsForTheListenerThatAnotherThreadIsCalling() throws InterruptedException {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Announced<Integer> lengths = new Announced<>(PART, PART, bytes -> bytes.length, (peer, before, now) -> {
            entered.complete(null);
            released.join();
        });
        try (SingleMemberNode member = new SingleMemberNode("n1", mock(StateMachine.class))) {
            member.announcedQuietlyBy("n2", PART, new byte[] {1});
            Thread first = new Thread(() -> lengths.hear(member, "n2"));
            Thread second = new Thread(() -> lengths.hear(member, "n2"));
            try {
                first.start();
                await().until(entered::isDone);
                second.start();
                Set<Thread.State> settled = EnumSet.of(Thread.State.BLOCKED, Thread.State.TERMINATED);
                await().until(second::getState, settled::contains);

                assertThat(second.getState()).isEqualTo(Thread.State.BLOCKED);
            } finally {
                released.complete(null);
                first.join();
                second.join();
            }
        }
    }
}
