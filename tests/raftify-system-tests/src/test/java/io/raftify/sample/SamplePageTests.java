package io.raftify.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.PeerStatus;
import io.raftify.node.RaftException;
import io.raftify.sample.Browser.Point;
import io.raftify.testing.LocalMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The sample's page in a browser. The tests share one cluster, so each has its own seats of show 1. Screenshots are left in the build
 * directory.
 */
@NullMarked
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SamplePageTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int PHONE_WIDTH = 360;
    private static final int PHONE_HEIGHT = 640;

    /** The milliseconds before a press that is no part of a double click. */
    private static final int SINGLE = 600;

    /** The milliseconds within a double click. They are usually enough for a purchase. */
    private static final int DOUBLE = 250;

    private static final String UNKNOWN = "not known yet";

    @AutoClose
    private LocalTool driver;

    @AutoClose
    private Gateway gateway;

    @AutoClose
    private MembersInOneJvm members;

    private Browser browser;
    private boolean browserStarted;
    private List<String> stopped = List.of();
    private String leader;
    private String firstTab;

    @BeforeAll
    void start(@TempDir Path work) throws Exception {
        driver = new LocalTool("chromedriver", "--port={port}");
        browser = new Browser(driver);
        browserStarted = true;
        gateway = new Gateway();
        // A leader that has lost its followers takes commands for nearly this long.
        members = new MembersInOneJvm(3, work, "--raftify.election.timeout=3s");
        members.startAll();
    }

    /** It must close before its driver, and {@link AutoClose} has no order. */
    @AfterAll
    void closeBrowser() throws Exception {
        if (browserStarted) {
            browser.close();
        }
    }

    @BeforeEach
    void openPageAtTheLeader() throws Exception {
        firstTab = browser.newTab();
        browser.keepOnly(firstTab);
        gateway.mend();
        restartMembers();
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(RaftException.class).until(() -> {
            // Otherwise the first return would send this command before its own.
            members.boxOffice("n1").openHistory();
            leader = String.valueOf(members.status("n1").leaderId());
            return members.ids().contains(leader) && connectedFollowers() == 2;
        });
        gateway.routeTo(members.url(leader));
        browser.open(gateway.url() + "/actuator/health/liveness");
        browser.evaluate("localStorage.clear()");
        openPage();
        gateway.forget();
    }

    @Test
    void purchaseWithoutAMajorityStaysUnknownAndIsSettledAfterAReload() throws Exception {
        hold(1);
        clickAsTheMajorityIsLost(1);
        assertStaysUnknownAfter(503);

        browser.reload();
        browser.type("#buyer", "Another name");
        assertStaysUnknownAfter(503);

        restartMembers();
        awaitSeat(1, "yours");
        awaitMessage("Seat 1 of show 1 is yours");
        assertThat(Set.copyOf(gateway.commands())).hasSize(1);
        assertThat(soldSeats()).contains(1);
    }

    @Test
    void returnWithoutAMajorityStaysUnknownAndIsSettled() throws Exception {
        buy(2);
        clickAsTheMajorityIsLost(2);
        assertStaysUnknownAfter(503);

        restartMembers();
        awaitMessage("Seat 2 of show 1 is returned");
        awaitSeat(2, "free");
        assertThat(Set.copyOf(gateway.commands())).hasSize(1);
    }

    @Test
    void holdWhoseAnswerIsLostIsSettled() throws Exception {
        gateway.loseAnswers();
        click(3);
        awaitMessage(UNKNOWN);
        gateway.refuseCommands(503);
        assertStaysUnknownAfter(503);

        gateway.mend();
        awaitSeat(3, "held for you");
        assertThat(Set.copyOf(gateway.commands())).hasSize(1);
    }

    @Test
    void refusalSettlesAPurchaseOnlyIfNoAttemptMayHaveRun() throws Exception {
        hold(4);
        gateway.refuseCommands(403);
        click(4);
        awaitMessage("The server answered 403");
        awaitSeat(4, "held for you");

        gateway.mend();
        gateway.forget();
        gateway.delayAnswers();
        click(4);
        eventually(() -> assertThat(gateway.statuses()).containsExactly(201));
        gateway.refuseCommands(403);
        browser.reload();
        assertStaysUnknownAfter(403);

        gateway.mend();
        awaitSeat(4, "yours");
    }

    @Test
    void returnIsDoneIfItsRetryFindsTheSeatSoldAgain() throws Exception {
        buy(5);
        gateway.loseAnswers();
        click(5);
        awaitMessage(UNKNOWN);
        members.sell(leader, 1, 5, "another order");

        gateway.mend();
        awaitMessage("Seat 5 of show 1 is returned");
        awaitSeat(5, "sold to caller");
    }

    @Test
    void seatsBoughtInTwoTabsAreMineInBoth() throws Exception {
        String secondTab = browser.newTab();
        openPage();
        browser.switchTo(firstTab);
        buy(6);
        browser.switchTo(secondTab);
        buy(7);

        browser.switchTo(firstTab);
        browser.reload();
        awaitSeat(6, "yours");
        awaitSeat(7, "yours");
        browser.screenshot("page-wide");
        click(6);
        awaitSeat(6, "free");
    }

    @Test
    void twoTabsSettleOneOrderAndEitherMayClose() throws Exception {
        String secondTab = browser.newTab();
        openPage();
        browser.switchTo(firstTab);
        hold(8);
        gateway.forget();
        gateway.loseAnswers();
        click(8);
        awaitMessage(UNKNOWN);
        browser.switchTo(secondTab);
        awaitMessage(UNKNOWN);

        gateway.mend();
        for (String tab : List.of(secondTab, firstTab)) {
            browser.switchTo(tab);
            awaitMessage("Seat 8 of show 1 is yours");
            awaitSeat(8, "yours");
        }
        assertThat(Set.copyOf(gateway.commands())).hasSize(1);

        gateway.refuseCommands(503);
        click(8);
        awaitMessage("cannot take the return");
        browser.keepOnly(secondTab);
        gateway.mend();
        awaitMessage("Seat 8 of show 1 is returned");
        assertThat(soldSeats()).doesNotContain(8);
    }

    @Test
    void doubleClickBuysAHeldSeat() throws Exception {
        assertDoublePressBuys("mouse", 41);
    }

    @Test
    void doubleTapBuysAHeldSeat() throws Exception {
        browser.emulatePhone(PHONE_WIDTH, PHONE_HEIGHT);
        assertDoublePressBuys("touch", 101);
    }

    @Test
    void messageDoesNotMoveTheSeatsOnAPhone() throws Exception {
        browser.emulatePhone(PHONE_WIDTH, PHONE_HEIGHT);
        browser.evaluate("document.querySelector('#house-title').scrollIntoView()");
        Point seat = browser.centerOf(selector(35));

        browser.press("touch", seat, 0);
        awaitSeat(35, "held for you");
        assertThat(browser.centerOf(selector(35))).isEqualTo(seat);
        browser.press("touch", seat, SINGLE);
        awaitSeat(35, "yours");
    }

    @Test
    void errorForALowSeatIsInViewOnAPhone() throws Exception {
        browser.emulatePhone(PHONE_WIDTH, PHONE_HEIGHT);
        stopFollowers().join();
        browser.awaitText("#banner", "No quorum");
        Point seat = scrollTo(195);

        browser.press("touch", seat, 0);
        await().atMost(TIMEOUT).until(() -> holds("document.querySelector('#said.bad') !== null"));
        browser.screenshot("page-phone");
        assertThat(browser.centerOf("#said").y()).isBetween(0, PHONE_HEIGHT);
        assertThat(browser.centerOf(selector(195))).isEqualTo(seat);
    }

    @Test
    void longNameWrapsAndStaysText() throws Exception {
        String name = "<b>" + "W".repeat(77);
        members.boxOffice(leader).sell(1, 11, "order of a long name", name, null);
        browser.emulatePhone(PHONE_WIDTH, PHONE_HEIGHT);
        awaitSeat(11, "sold to");

        click(11);
        awaitMessage(name);
        for (String part : List.of("html", "#said")) {
            String width = "document.querySelector(arguments[0]).scrollWidth";
            assertThat(browser.evaluate(width, part).asInt()).isLessThanOrEqualTo(PHONE_WIDTH);
        }
    }

    @Test
    void invalidShowHasAMessageAndNoSeats() throws Exception {
        for (String show : List.of("0", "1001", "1.5")) {
            browser.type("#show", show);
            awaitMessage("a whole number from 1 to 1000");
            assertThat(browser.text("#seats")).isBlank();
            assertThat(browser.text("#count")).isEmpty();

            browser.type("#show", "1000");
            browser.awaitText("#count", "0 of 200 sold");
            assertThat(browser.text("#seats")).contains("200");
            assertThat(browser.text("#said")).doesNotContain("whole number");
        }
    }

    /** Last, because it stops the cluster. */
    @Test
    @Order(Integer.MAX_VALUE)
    void pausedConsoleLooksPaused() throws Exception {
        browser.open(members.url(leader) + "/actuator/raftconsole");
        browser.awaitText("#verdict", "Healthy");
        String grey = "document.querySelector('#findings.stale + #content.stale') !== null";

        browser.press("mouse", browser.centerOf("#pause"), 0);
        browser.press("mouse", browser.centerOf("#pause"), SINGLE);
        browser.awaitText("#verdict", "Healthy");
        assertThat(holds("document.querySelector('.stale') === null")).isTrue();

        browser.press("mouse", browser.centerOf("#pause"), SINGLE);
        members.close();
        browser.screenshot("console-paused");
        assertThat(browser.text("#verdict")).isEqualTo("Paused");
        assertThat(holds(grey)).isTrue();

        browser.press("mouse", browser.centerOf("#pause"), SINGLE);
        browser.awaitText("body", "Unknown", "This page is out of date");
    }

    /** The purchase should end between the two presses. A busy machine can prevent that, so this tries a few seats. */
    private void assertDoublePressBuys(String pointer, int firstSeat) throws Exception {
        browser.evaluate("addEventListener('click', e => window.clicks?.push(`${e.detail}: ${e.target.title}`), true)");
        boolean doubled = false;
        for (int seat = firstSeat; seat < firstSeat + 5; seat++) {
            hold(seat);
            browser.evaluate("window.clicks = []");
            browser.press(pointer, scrollTo(seat), SINGLE, DOUBLE);
            await().atMost(TIMEOUT).until(() -> holds("clicks.length === 2"));
            String secondClick = browser.evaluate("clicks[1]").asString();
            if (secondClick.startsWith("2:")) {
                doubled = true;
                awaitSeat(seat, "yours");
                assertThat(soldSeats()).contains(seat);
                if (secondClick.contains("yours")) {
                    break;
                }
            }
        }
        assertThat(doubled).as("the browser saw a double click").isTrue();
    }

    /** The command reaches a leader that has just lost its followers, so it is in the log but cannot commit. */
    private void clickAsTheMajorityIsLost(int seat) throws Exception {
        gateway.forget();
        gateway.delayCommands();
        click(seat);
        CompletableFuture<Void> stopping = stopFollowers();
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> connectedFollowers() == 0);
        gateway.mend();
        stopping.join();
        eventually(() -> assertThat(gateway.statuses()).isNotEmpty());
        assertThat(gateway.statuses()).startsWith(504);
    }

    /** The page has read an answer once it sends the next attempt. */
    private void assertStaysUnknownAfter(int status) throws Exception {
        int before = gateway.statuses().size();
        eventually(() -> assertThat(gateway.statuses().stream().skip(before)).contains(status));
        int sent = gateway.commands().size();
        eventually(() -> assertThat(gateway.commands()).hasSizeGreaterThan(sent));
        assertThat(browser.text("#said")).contains(UNKNOWN).doesNotContain("Nothing was changed");
    }

    private CompletableFuture<Void> stopFollowers() {
        List<String> followers =
                members.ids().stream().filter(id -> !id.equals(leader)).toList();
        stopped = followers;
        return CompletableFuture.runAsync(() -> LocalMembers.together(followers, members::stop));
    }

    private void restartMembers() {
        LocalMembers.together(stopped, members::start);
        stopped = List.of();
    }

    private long connectedFollowers() {
        List<PeerStatus> peers = members.status(leader).peers();
        return peers.stream().filter(PeerStatus::connected).count();
    }

    private List<Integer> soldSeats() {
        Show show = members.boxOffice(leader).show(1);
        return show.sold().stream().map(Show.SoldSeat::seat).toList();
    }

    private void openPage() throws Exception {
        browser.open(gateway.url());
        awaitSeat(200, "free");
        browser.awaitText("#members", "Leader");
    }

    private void hold(int seat) throws Exception {
        click(seat);
        awaitSeat(seat, "held for you");
    }

    private void buy(int seat) throws Exception {
        hold(seat);
        click(seat);
        awaitSeat(seat, "yours");
    }

    private void click(int seat) throws Exception {
        browser.press("mouse", scrollTo(seat), SINGLE);
    }

    private Point scrollTo(int seat) throws Exception {
        browser.evaluate("document.querySelector(arguments[0]).scrollIntoView({block: 'center'})", selector(seat));
        return browser.centerOf(selector(seat));
    }

    private void awaitSeat(int seat, String state) {
        eventually(() -> assertThat(title(seat)).contains(state));
    }

    private String title(int seat) throws Exception {
        String script = "document.querySelector(arguments[0])?.title ?? ''";
        return browser.evaluate(script, selector(seat)).asString();
    }

    private void awaitMessage(String text) {
        eventually(() -> assertThat(browser.text("#said")).contains(text));
    }

    private boolean holds(String condition) throws Exception {
        return browser.evaluate(condition).asBoolean();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT).untilAsserted(assertion);
    }

    private static String selector(int seat) {
        return "[data-seat='" + seat + "']";
    }
}
