package io.raftify.member.running;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftNodeListener;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ListenersTests {

    @Test
    void warnsWhileEventsAreDropped() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        Listeners listeners = new Listeners("n1");
        listeners.add(new RaftNodeListener() {
            @Override
            public void announced(String nodeId) {
                release.join();
            }
        });
        try {
            listeners.announced("n2");
            assertThat(listeners.warning()).isNull();

            for (int i = 0; i < 1_030; i++) {
                listeners.announced("n2");
            }
            assertThat(listeners.warning()).contains("a listener blocks");

            release.complete(null);
            await().until(() -> {
                listeners.announced("n2");
                return listeners.warning() == null;
            });
        } finally {
            release.complete(null);
            listeners.close();
        }
    }
}
