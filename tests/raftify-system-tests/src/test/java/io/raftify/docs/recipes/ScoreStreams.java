package io.raftify.docs.recipes;

import io.raftify.docs.recipes.Scoreboard.Score;
import io.raftify.node.RaftException;
import io.raftify.replication.Resync;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

@RestController
@Profile(RecipesApplication.PROFILE)
class ScoreStreams {

    private static final Logger log = LoggerFactory.getLogger(ScoreStreams.class);

    private final Scoreboard board;

    ScoreStreams(Scoreboard board) {
        this.board = board;
    }

    private final Set<BlockingQueue<Boolean>> connections = ConcurrentHashMap.newKeySet();
    private final ExecutorService senders =
            new ThreadPoolExecutor(0, 200, 1, TimeUnit.MINUTES, new SynchronousQueue<>());

    @GetMapping("/score")
    SseEmitter open() {
        SseEmitter emitter = new SseEmitter(0L);
        senders.execute(() -> serve(emitter));
        return emitter;
    }

    @EventListener({Score.class, Resync.class})
    void changed() {
        connections.forEach(outdated -> outdated.offer(true));
    }

    @EventListener(ContextClosedEvent.class)
    void close() {
        senders.shutdownNow();
    }

    private void serve(SseEmitter emitter) {
        BlockingQueue<Boolean> outdated = new ArrayBlockingQueue<>(1);
        connections.add(outdated);
        try {
            while (!senders.isShutdown()) {
                emitter.send(board.current());
                while (outdated.poll(10, TimeUnit.SECONDS) == null) {
                    emitter.send(SseEmitter.event().comment("")); // Only a write detects a closed connection.
                }
            }
        } catch (IOException | InterruptedException | IllegalStateException | RaftException ended) {
            log.debug("A stream has ended", ended);
        } finally {
            connections.remove(outdated);
            emitter.complete();
        }
    }
}
