package io.raftify.autoconfigure;

import static io.raftify.autoconfigure.BookingCluster.DEADLINE;
import static io.raftify.autoconfigure.BookingCluster.HARMLESS;
import static io.raftify.autoconfigure.BookingCluster.NEW_FEE;
import static io.raftify.autoconfigure.BookingCluster.NEW_REVISION;
import static io.raftify.autoconfigure.BookingCluster.PATIENTLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.autoconfigure.Booking.Book;
import io.raftify.internal.DataLayout;
import io.raftify.node.ClusterChange;
import io.raftify.node.RaftException;
import io.raftify.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real members that all stop, and of which none is sure of its state afterwards. They need no operator, and no answer changes. */
@NullMarked
@Tag("slow")
class AllMembersReturnTests {

    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final String SHORT_CALLS = "raftify.proposal.timeout=2s";
    private static final String SHORT_QUERIES = "raftify.read.timeout=2s";

    @TempDir
    Path directory;

    @Test
    void harmlessEditServesAfterAllHaveStoppedGracefullyWithACallInFlight() {
        try (BookingCluster cluster = new BookingCluster(3, directory, SHORT_CALLS)) {
            List<String> lastOneFirst = stopAllWithACommandThatNobodyHasRun(cluster);

            cluster.startAll(lastOneFirst.subList(0, 2), HARMLESS);
            cluster.startAll(lastOneFirst.subList(2, 3), HARMLESS);

            assertThat(cluster.pay("n1", "next")).isEqualTo(240);
            assertThat(cluster.pay("n2", "in flight")).isEqualTo(160);
            assertThat(cluster.pay("n3", "opening")).isEqualTo(80);
            cluster.assertTotalEverywhere(240);
        }
    }

    @Test
    void harmlessEditServesAfterAllHaveStoppedWhileOnlyATimerRan() {
        try (Members members = new Members(3, directory, Ticking.class, SHORT_CALLS).start()) {
            String leader = members.leader();
            List<String> followers = members.others(leader);
            long before = PATIENTLY.until(() -> ticks(members, leader), ticks -> ticks > 1);
            followers.forEach(members::stop);
            PATIENTLY.until(() -> !members.status(leader).leading());
            members.stop(leader);

            ALL.forEach(id -> members.with(id, List.of(HARMLESS)));
            members.startOnly(leader, followers.get(1));
            members.startOnly(followers.get(0));

            long after = ticks(members, leader);
            assertThat(after).isGreaterThanOrEqualTo(before);
            ALL.forEach(id -> PATIENTLY.until(() -> ticks(members, id) > after));
        }
    }

    private static long ticks(Members members, String id) {
        return BookingCluster.answer(members.bean(id, Ticking.Ticker.class)::ticks);
    }

    @Test
    void changedRuleDecidesACommandThatHasReachedNobodyOnceAllMembersAreBack() {
        try (BookingCluster cluster = new BookingCluster(3, directory, SHORT_CALLS, SHORT_QUERIES)) {
            List<String> lastOneFirst = stopAllWithACommandThatNobodyHasRun(cluster);

            cluster.startAll(lastOneFirst.subList(0, 2), NEW_REVISION, NEW_FEE);
            awaitWaitingForTheOldBuild(cluster);
            assertThatExceptionOfType(RaftException.class).isThrownBy(cluster.book(lastOneFirst.get(0))::total);

            cluster.startAll(lastOneFirst.subList(2, 3), NEW_REVISION, NEW_FEE);

            assertThat(cluster.pay("n2", "in flight")).isEqualTo(80 + 88);
            assertThat(cluster.pay("n3", "opening")).isEqualTo(80);
            cluster.assertTotalEverywhere(80 + 88);
        }
    }

    @Test
    void memberWithoutAProofKeepsAnotherBuildFromDecidingAndTheOldBuildStillHelps() throws IOException {
        try (BookingCluster cluster = new BookingCluster(3, directory, SHORT_CALLS, SHORT_QUERIES)) {
            List<String> lastOneFirst = stopAllWithACommandThatNobodyHasRun(cluster);
            String unproven = lastOneFirst.get(2);
            Files.delete(directory.resolve(unproven).resolve("replay/exposed.v1"));

            cluster.startAll(lastOneFirst.subList(0, 2), NEW_REVISION, NEW_FEE);
            cluster.startAll(List.of(unproven), NEW_REVISION, NEW_FEE);
            awaitWaitingForTheOldBuild(cluster);
            assertThatExceptionOfType(RaftException.class).isThrownBy(cluster.book(unproven)::total);

            cluster.redeploy(unproven);

            assertThat(cluster.pay("n2", "in flight")).isEqualTo(160);
            cluster.assertTotalEverywhere(160);
        }
    }

    @Test
    void answerStaysAfterVolumesHaveLostUnsyncedWritesWithoutABoot() throws Exception {
        try (BookingCluster cluster =
                new BookingCluster(3, directory, Members.NO_SHUTDOWN_SNAPSHOT, SHORT_CALLS, SHORT_QUERIES)) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            cluster.assertTotalEverywhere(80);
            // The edited build must not have to replay the first payment.
            ALL.forEach(id -> cluster.node(id).snapshot().join());
            cluster.members.stop(followers.get(1));
            List<String> running = List.of(leader, followers.get(0));
            Map<Path, byte[]> synced = filesOf(running, DataLayout.REPLAY);
            // The volumes drop before the leader's next entry, which notes the outcome, is on them. A query holds that
            // entry back.
            FutureTask<Long> report = cluster.beginReport(leader);
            CompletableFuture<Long> answer = CompletableFuture.supplyAsync(
                    () -> cluster.pay(leader, "answered"), task -> new Thread(task).start());
            Map<Path, byte[]> logs = PATIENTLY.until(
                    () -> filesOf(running, DataLayout.LOG), files -> countWith("answered", files) == running.size());
            cluster.faults(leader).end();
            assertThat(report.get(1, TimeUnit.MINUTES)).isEqualTo(80);
            assertThat(answer.get(1, TimeUnit.MINUTES)).isEqualTo(160);
            running.forEach(cluster.members::crash);
            for (Map.Entry<Path, byte[]> log : logs.entrySet()) {
                Files.write(log.getKey(), log.getValue());
            }
            loseWritesSince(synced, filesOf(running, DataLayout.REPLAY));

            cluster.startAll(running, NEW_REVISION, NEW_FEE);
            cluster.startAll(followers.subList(1, 2), NEW_REVISION, NEW_FEE);
            awaitWaitingForTheOldBuild(cluster);
            assertThatExceptionOfType(RaftException.class).isThrownBy(cluster.book(leader)::total);

            cluster.redeploy(leader);

            assertThat(cluster.pay("n2", "answered")).isEqualTo(160);
            cluster.assertTotalEverywhere(160);
        }
    }

    /** Reads in reverse order, so that the file which tells how far the log is synced is not ahead of the log. */
    private Map<Path, byte[]> filesOf(List<String> ids, String subdirectory) throws IOException {
        Map<Path, byte[]> contents = new HashMap<>();
        for (String id : ids) {
            List<Path> files = DurableFiles.list(directory.resolve(id).resolve(subdirectory)).stream()
                    .filter(file -> !file.endsWith(DataLayout.SCRATCH))
                    .sorted(Comparator.reverseOrder())
                    .toList();
            for (Path file : files) {
                contents.put(file, Files.readAllBytes(file));
            }
        }
        return contents;
    }

    private static long countWith(String text, Map<Path, byte[]> files) {
        return files.values().stream()
                .filter(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(text))
                .count();
    }

    /** Each file keeps its length, and has zeros in place of what was appended. */
    private static void loseWritesSince(Map<Path, byte[]> synced, Map<Path, byte[]> written) throws IOException {
        for (Map.Entry<Path, byte[]> file : written.entrySet()) {
            byte[] kept = synced.getOrDefault(file.getKey(), new byte[0]);
            Files.write(file.getKey(), Arrays.copyOf(kept, file.getValue().length));
        }
    }

    @Test
    void onlyVoterWithALearnerServesWithAHarmlessEditAfterACrashUnderLoad() throws Exception {
        try (BookingCluster cluster = new BookingCluster(2, directory, Members.NO_SHUTDOWN_SNAPSHOT, SHORT_CALLS)) {
            cluster.node("n1").change(ClusterChange.demote("n2"), DEADLINE).get();
            Map<String, Long> answers = payUntil(cluster.book("n1"), () -> cluster.members.crash("n1"));

            cluster.startAll(List.of("n1"), HARMLESS);

            assertThat(cluster.pay("n1", "next")).isGreaterThan(80L * answers.size());
            answers.forEach(
                    (order, total) -> assertThat(cluster.pay("n2", order)).isEqualTo(total));
        }
    }

    @Test
    void harmlessEditServesAfterAllHaveCrashedUnderLoad() {
        try (BookingCluster cluster = new BookingCluster(3, directory, Members.NO_SHUTDOWN_SNAPSHOT, SHORT_CALLS)) {
            String leader = cluster.members.leader();
            Map<String, Long> answers = payUntil(cluster.book(leader), () -> {
                // The leader goes last, so that it takes commands which nobody runs.
                cluster.members.others(leader).forEach(cluster.members::crash);
                cluster.members.crash(leader);
            });

            cluster.startAll(ALL, HARMLESS);

            assertThat(cluster.pay("n1", "next")).isGreaterThan(80L * answers.size());
            answers.forEach(
                    (order, total) -> assertThat(cluster.pay("n2", order)).isEqualTo(total));
        }
    }

    @Test
    void oneBuildServesAfterAResultHasVariedAndItsLeaderHasCrashed() throws Exception {
        try (BookingCluster cluster = new BookingCluster(3, directory, Members.NO_SHUTDOWN_SNAPSHOT, SHORT_CALLS)) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            // A seal needs the vote of a follower, and the followers run nothing until the leader is gone.
            List<FutureTask<Long>> reports = new ArrayList<>();
            for (String id : followers) {
                reports.add(cluster.beginReport(id));
            }
            cluster.book(leader).stamp();
            cluster.book(leader).pay("noted", 80);
            cluster.members.crash(leader);
            followers.forEach(id -> cluster.faults(id).end());
            for (FutureTask<Long> report : reports) {
                assertThat(report.get(1, TimeUnit.MINUTES)).isEqualTo(80);
            }

            cluster.members.start(leader);

            assertThat(cluster.pay("n1", "next")).isEqualTo(241);
            cluster.assertTotalEverywhere(241);
            assertThat(ALL)
                    .anySatisfy(id -> assertThat(cluster.node(id).warnings().get("replayUnchecked"))
                            .contains("A result of book.stamp after entry", "All voters have the same state"));
        }
    }

    /** Stops the followers and then the leader, whose log ends with a payment. Returns the members in the opposite order. */
    private static List<String> stopAllWithACommandThatNobodyHasRun(BookingCluster cluster) {
        Members members = cluster.members;
        String leader = members.leader();
        List<String> followers = members.others(leader);
        cluster.assertTotalEverywhere(80);
        followers.forEach(members::stop);
        assertThatExceptionOfType(RaftException.class)
                .isThrownBy(() -> cluster.book(leader).pay("in flight", 80));
        members.stop(leader);
        return List.of(leader, followers.get(1), followers.get(0));
    }

    /** Pays from several threads, and performs the action after some payments. Returns the answers by order. */
    private static Map<String, Long> payUntil(Book book, Runnable action) {
        Map<String, Long> answers = new ConcurrentHashMap<>();
        AtomicBoolean done = new AtomicBoolean();
        List<CompletableFuture<Void>> callers = IntStream.range(0, 4)
                .mapToObj(caller -> CompletableFuture.runAsync(
                        () -> payWhile(book, "caller " + caller, answers, done), task -> new Thread(task).start()))
                .toList();
        try {
            PATIENTLY.until(() -> answers.size() >= 100);
            action.run();
        } finally {
            done.set(true);
        }
        callers.forEach(CompletableFuture::join);
        return answers;
    }

    private static void payWhile(Book book, String caller, Map<String, Long> answers, AtomicBoolean done) {
        try {
            for (int number = 0; !done.get(); number++) {
                String order = caller + ", order " + number;
                answers.put(order, book.pay(order, 80));
            }
        } catch (RaftException stopped) {
            done.set(true);
        }
    }

    private static void awaitWaitingForTheOldBuild(BookingCluster cluster) {
        PATIENTLY.until(() -> cluster.members.ids().stream()
                .allMatch(id -> String.valueOf(cluster.node(id).deployment().waitingFor())
                        .contains("Start a voter with that build, which loses nothing")));
    }
}
