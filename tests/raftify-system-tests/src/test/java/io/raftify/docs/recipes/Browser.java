package io.raftify.docs.recipes;

import io.raftify.docs.recipes.Scoreboard.Score;
import java.io.IOException;
import java.lang.reflect.Type;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.converter.JacksonJsonMessageConverter;
import org.springframework.messaging.simp.stomp.StompFrameHandler;
import org.springframework.messaging.simp.stomp.StompHeaders;
import org.springframework.messaging.simp.stomp.StompSession;
import org.springframework.messaging.simp.stomp.StompSessionHandlerAdapter;
import org.springframework.web.socket.client.standard.StandardWebSocketClient;
import org.springframework.web.socket.messaging.WebSocketStompClient;
import tools.jackson.databind.json.JsonMapper;

/** Follows the score of one member over both STOMP and SSE, as the page says that a browser should. The end of the member disconnects it. */
final class Browser {

    private static final Score NONE = new Score(-1, 0);
    private static final String DATA = "data:";

    private final AtomicReference<Score> overStomp = new AtomicReference<>(NONE);
    private final AtomicReference<Score> overSse = new AtomicReference<>(NONE);
    private final StompSession session;
    private final CompletableFuture<Void> stream;

    Browser(RecipesProcess member) throws IOException, InterruptedException {
        WebSocketStompClient stomp = new WebSocketStompClient(new StandardWebSocketClient());
        stomp.setMessageConverter(new JacksonJsonMessageConverter());
        session = stomp.connectAsync("ws://" + member.address() + "/stomp", new StompSessionHandlerAdapter() {})
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
        session.subscribe("/topic/score", new Frames());
        session.subscribe("/app/score", new Frames());

        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + member.address() + "/score"))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Duration.ofMinutes(1))
                .build();
        Stream<String> lines =
                HttpClient.newHttpClient().send(request, BodyHandlers.ofLines()).body();
        stream = CompletableFuture.runAsync(() -> read(lines), task -> new Thread(task).start());
    }

    private void read(Stream<String> lines) {
        lines.filter(line -> line.startsWith(DATA))
                .map(line -> JsonMapper.shared().readValue(line.substring(DATA.length()), Score.class))
                .forEach(score -> show(overSse, score));
    }

    private static void show(AtomicReference<Score> shown, Score score) {
        shown.updateAndGet(before -> score.version() > before.version() ? score : before);
    }

    Score overStomp() {
        return overStomp.get();
    }

    Score overSse() {
        return overSse.get();
    }

    boolean isDisconnected() {
        return !session.isConnected() && stream.isDone();
    }

    private final class Frames implements StompFrameHandler {

        @Override
        public Type getPayloadType(StompHeaders headers) {
            return Score.class;
        }

        @Override
        public void handleFrame(StompHeaders headers, @Nullable Object payload) {
            show(overStomp, (Score) Objects.requireNonNull(payload));
        }
    }
}
