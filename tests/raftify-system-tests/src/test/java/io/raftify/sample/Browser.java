package io.raftify.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;

/** A headless Chromium that reaches only loopback, driven through the WebDriver protocol. */
@NullMarked
public final class Browser implements AutoCloseable {

    /** Control and A, in the key codes of WebDriver. */
    private static final String SELECT_ALL = "\uE009a\uE000";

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

    void reload() throws IOException, InterruptedException {
        driver.post(session + "/refresh", Map.of());
    }

    /** Switches to an empty tab, and returns its handle. It has its own window, so that the other tabs stay visible. */
    String newTab() throws IOException, InterruptedException {
        JsonNode created = driver.post(session + "/window/new", Map.of("type", "window"));
        String tab = created.at("/value/handle").asString();
        switchTo(tab);
        return tab;
    }

    void switchTo(String tab) throws IOException, InterruptedException {
        driver.post(session + "/window", Map.of("handle", tab));
    }

    /** Closes all other tabs, and switches to this one. */
    void keepOnly(String tab) throws IOException, InterruptedException {
        JsonNode handles = driver.get(session + "/window/handles").path("value");
        for (JsonNode handle : handles) {
            if (!handle.asString().equals(tab)) {
                switchTo(handle.asString());
                driver.send(HttpRequest.newBuilder().DELETE(), session + "/window");
            }
        }
        switchTo(tab);
    }

    /** Gives the current tab a phone's screen. */
    void emulatePhone(int width, int height) throws IOException, InterruptedException {
        Map<String, Object> screen = Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", true);
        Map<String, Object> command = Map.of("cmd", "Emulation.setDeviceMetricsOverride", "params", screen);
        driver.post(session + "/goog/cdp/execute", command);
    }

    /** A position in the viewport. */
    record Point(int x, int y) {}

    Point centerOf(String selector) throws IOException, InterruptedException {
        JsonNode box = evaluate("document.querySelector(arguments[0]).getBoundingClientRect()", selector);
        double x = box.path("x").asDouble() + box.path("width").asDouble() / 2;
        double y = box.path("y").asDouble() + box.path("height").asDouble() / 2;
        return new Point((int) x, (int) y);
    }

    /**
     * Presses and releases a pointer once after each delay.
     *
     * @param pointer "mouse" or "touch"
     */
    void press(String pointer, Point at, int... delaysMillis) throws IOException, InterruptedException {
        List<Map<String, ?>> steps = new ArrayList<>();
        steps.add(Map.of("type", "pointerMove", "x", at.x(), "y", at.y(), "duration", 0));
        for (int delay : delaysMillis) {
            steps.add(Map.of("type", "pause", "duration", delay));
            steps.add(Map.of("type", "pointerDown", "button", 0));
            steps.add(Map.of("type", "pointerUp", "button", 0));
        }
        Map<String, String> kind = Map.of("pointerType", pointer);
        Map<String, ?> source = Map.of("type", "pointer", "id", pointer, "parameters", kind, "actions", steps);
        driver.post(session + "/actions", Map.of("actions", List.of(source)));
    }

    /** Replaces the text of an input with the keyboard. */
    void type(String selector, String text) throws IOException, InterruptedException {
        JsonNode found = driver.post(session + "/element", Map.of("using", "css selector", "value", selector));
        String element = found.path("value").iterator().next().asString();
        driver.post(session + "/element/" + element + "/value", Map.of("text", SELECT_ALL + text));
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
