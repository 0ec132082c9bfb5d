package io.raftify.sample.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.sample.Browser;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The seats on the sample's page. */
@NullMarked
final class SeatMap {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private SeatMap() {}

    /** The URLs of the finished requests for shows. */
    static List<String> showRequests(Browser browser) throws Exception {
        return browser.evaluate("performance.getEntriesByType('resource').map(each => each.name)").values().stream()
                .map(each -> each.asString())
                .filter(url -> url.contains("/shows"))
                .toList();
    }

    static void click(Browser browser, int seat) throws Exception {
        browser.evaluate("document.querySelector(arguments[0]).click()", selector(seat));
    }

    static void awaitSeat(Browser browser, int seat, String state) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(
                                browser.evaluate("document.querySelector(arguments[0])?.title ?? ''", selector(seat))
                                        .asString())
                        .contains(state));
    }

    private static String selector(int seat) {
        return "[data-seat='" + seat + "']";
    }
}
