package io.raftify.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;

/** A headless Chromium that reaches only loopback, driven through the WebDriver protocol. */
@NullMarked
public final class Browser implements AutoCloseable {

    private final LocalTool driver;
    private final String session;

    public Browser(LocalTool driver) throws IOException, InterruptedException {
        this.driver = driver;
        Map<String, Object> options = Map.of(
                "binary",
                LocalTool.findOrSkip("chromium"),
                "args",
                List.of(
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--window-size=1280,1500",
                        "--no-proxy-server",
                        "--disable-component-update",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"));
        driver.awaitAnswer("/status");
        JsonNode created = driver.post(
                "/session", Map.of("capabilities", Map.of("alwaysMatch", Map.of("goog:chromeOptions", options))));
        this.session = "/session/" + created.at("/value/sessionId").asString();
    }

    public void open(String url) throws IOException, InterruptedException {
        driver.post(session + "/url", Map.of("url", url));
    }

    public JsonNode evaluate(String expression, Object... arguments) throws IOException, InterruptedException {
        return driver.post(session + "/execute/sync", Map.of("script", "return " + expression, "args", arguments))
                .path("value");
    }

    String text(String selector) throws IOException, InterruptedException {
        return evaluate("document.querySelector(arguments[0]).innerText", selector)
                .asString();
    }

    public void awaitText(String selector, String... parts) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(text(selector)).contains(parts));
    }

    public void screenshot(String name) throws IOException, InterruptedException {
        Files.write(
                Path.of("target", name + ".png"),
                Base64.getDecoder()
                        .decode(driver.get(session + "/screenshot")
                                .path("value")
                                .asString()));
    }

    @Override
    public void close() throws IOException {
        try {
            driver.send(HttpRequest.newBuilder().DELETE(), session);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
