package io.raftify.sample;

import io.raftify.node.RaftException;
import io.raftify.replication.Resync;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * Sends a show to browsers as server-sent events. The listeners only mark a client as outdated, and each client has its own thread, so a
 * browser that stops reading delays nobody else and accumulates nothing.
 */
@Component
class ShowStreams {

    private static final Logger log = LoggerFactory.getLogger(ShowStreams.class);
    private static final int MAX_CLIENTS = 200;
    private static final long RECONNECT_MILLIS = 1_000;

    /** Only a write detects a closed connection. */
    private static final long HEARTBEAT_SECONDS = 10;

    private record Client(int show, SseEmitter emitter, BlockingQueue<Boolean> outdated) {}

    private final BoxOffice boxOffice;
    private final Set<Client> clients = ConcurrentHashMap.newKeySet();
    private final ExecutorService senders =
            new ThreadPoolExecutor(0, MAX_CLIENTS, 1, TimeUnit.MINUTES, new SynchronousQueue<>());

    ShowStreams(BoxOffice boxOffice) {
        this.boxOffice = boxOffice;
    }

    SseEmitter open(int show) {
        Show existing = boxOffice.showAsKnownHere(show);
        Client client = new Client(existing.id(), new SseEmitter(0L), new ArrayBlockingQueue<>(1));
        try {
            senders.execute(() -> serve(client));
        } catch (RejectedExecutionException full) {
            throw new ResponseStatusException(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "This instance is stopping or already has " + MAX_CLIENTS + " event streams. Use another one.",
                    full);
        }
        return client.emitter();
    }

    @EventListener
    void changed(ShowChanged event) {
        clients.stream()
                .filter(client -> client.show() == event.show())
                .forEach(client -> client.outdated().offer(true));
    }

    @EventListener(Resync.class)
    void resync() {
        clients.forEach(client -> client.outdated().offer(true));
    }

    /** Open streams would hold up the web server's graceful shutdown. */
    @EventListener(ContextClosedEvent.class)
    void close() {
        senders.shutdownNow();
    }

    private void serve(Client client) {
        clients.add(client);
        try {
            while (!senders.isShutdown()) {
                client.emitter()
                        .send(SseEmitter.event()
                                .reconnectTime(RECONNECT_MILLIS)
                                .data(boxOffice.showAsKnownHere(client.show())));
                while (client.outdated().poll(HEARTBEAT_SECONDS, TimeUnit.SECONDS) == null) {
                    client.emitter().send(SseEmitter.event().comment(""));
                }
            }
        } catch (IOException | InterruptedException | IllegalStateException | RaftException ended) {
            log.debug("An event stream of show {} has ended", client.show(), ended);
        } finally {
            clients.remove(client);
            client.emitter().complete();
        }
    }
}
