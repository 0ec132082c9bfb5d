package io.raftify.autoconfigure;

import static io.raftify.autoconfigure.BookingCluster.DEADLINE;
import static io.raftify.autoconfigure.BookingCluster.PATIENTLY;
import static io.raftify.autoconfigure.BookingCluster.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.autoconfigure.Inventories.Inventory;
import io.raftify.autoconfigure.Inventories.Original;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.replication.support.DevToolsRun;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Import;
import org.springframework.util.FileSystemUtils;

/** All members crash under load, with a state that is too large for frequent digests. They return with an edited void command. */
@NullMarked
@Tag("slow")
class UnverifiedReplayTests {

    private static final Pattern ACCEPTANCE = Pattern.compile("raftify\\.replay\\.accept-through=\\d+");

    @TempDir
    Path directory;

    private List<String> ids = List.of();

    static class Large extends Original {
        @ReplicatedCommand("inventory.fill")
        public void fill(int items) {
            for (int i = 0; i < items; i++) {
                stock().put("item " + i, 1);
            }
        }
    }

    static class LargeAndCapping extends Large {
        @Override
        int accepted(int quantity) {
            return Math.min(quantity, 100);
        }
    }

    @Import({Inventories.App.class, DevToolsRun.class})
    static class UnderDevTools {}

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void editedBuildWaitsAndStoresNothingUntilTheOldBuildReturns(int size) throws InterruptedException {
        try (Members members = members(size)) {
            String lastAnswered = crashUnderLoad(members);

            // A graceful stop and a second replay would both make the edit permanent, if they left a trace.
            for (int restart = 0; restart < 2; restart++) {
                start(members, LargeAndCapping.class);
                awaitAcceptance(members);
                assertServesNothing(members, lastAnswered);
                members.ids().forEach(members::stop);
            }

            start(members, Large.class);
            assertAvailable(members, lastAnswered, 500);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void printedAcceptanceEndsTheWaitAndCoversNoLaterCrash(int size) throws InterruptedException {
        try (Members members = members(size)) {
            String lastAnswered = crashUnderLoad(members);
            start(members, LargeAndCapping.class);
            String acceptance = awaitAcceptance(members);
            members.ids().forEach(members::stop);

            start(members, LargeAndCapping.class, acceptance);
            assertAvailable(members, lastAnswered, 100);

            lastAnswered = crashWhileSetting(members);
            start(members, Large.class, acceptance);
            assertThat(awaitAcceptance(members)).isNotEqualTo(acceptance);
            assertServesNothing(members, lastAnswered);
        }
    }

    @Test
    void memberWithoutARecordPrintsTheSameAcceptanceAsTheOthers() throws Exception {
        try (Members members = members(3)) {
            String lastAnswered = crashUnderLoad(members);
            FileSystemUtils.deleteRecursively(directory.resolve("n3/replay"));

            start(members, LargeAndCapping.class);
            String acceptance = awaitAcceptance(members);
            assertThat(ids)
                    .allSatisfy(id -> assertThat(acceptanceOf(members, id)).isEqualTo(acceptance));
            members.ids().forEach(members::stop);

            start(members, LargeAndCapping.class, acceptance);
            assertAvailable(members, lastAnswered, 100);
        }
    }

    @Test
    void forgottenAcceptanceCoversNoLaterCrashOnAMemberWithoutARecord() throws Exception {
        try (Members members = members(3)) {
            crashUnderLoad(members);
            start(members, LargeAndCapping.class);
            String acceptance = awaitAcceptance(members);
            members.ids().forEach(members::stop);
            start(members, Large.class, acceptance);
            assertAvailable(members, "pen 1", 500);
            String lastAnswered = crashWhileSetting(members);
            // This member has crashed before it could store its record and a snapshot.
            FileSystemUtils.deleteRecursively(directory.resolve("n3/replay"));
            FileSystemUtils.deleteRecursively(directory.resolve("n3/snapshots"));

            start(members, LargeAndCapping.class, acceptance);

            assertServesNothing(members, lastAnswered);
            assertThat(awaitAcceptance(members)).isNotEqualTo(acceptance);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void trustEndsTheWait(int size) throws Exception {
        try (Members members = members(size)) {
            crashUnderLoad(members);
            start(members, LargeAndCapping.class);
            awaitAcceptance(members);

            members.bean("n1", RaftNode.class).trust(DEADLINE).get();

            assertAvailable(members, "pen 1", 100);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void unchangedCodeDoesNotWait(int size) throws InterruptedException {
        try (Members members = members(size)) {
            String lastAnswered = crashUnderLoad(members);

            start(members, Large.class);

            assertAvailable(members, lastAnswered, 500);
        }
    }

    @Test
    void onlyMemberWaitsIfAPowerFailureHasTakenTheEndOfItsRecord(@TempDir Path synced) throws Exception {
        try (Members members = members(1)) {
            Path record = directory.resolve("n1/replay");
            start(members, Large.class);
            members.bean("n1", Large.class).fill(100_000);
            members.stop("n1");
            start(members, Large.class);
            FileSystemUtils.copyRecursively(record, synced);
            String lastAnswered = crashWhileSetting(members);
            FileSystemUtils.deleteRecursively(record);
            FileSystemUtils.copyRecursively(synced, record);

            start(members, LargeAndCapping.class);
            awaitAcceptance(members);
            assertServesNothing(members, lastAnswered);
            members.stop("n1");

            start(members, Large.class);
            assertAvailable(members, lastAnswered, 500);
        }
    }

    @Test
    void memberUnderDevToolsDoesNotWait() throws InterruptedException {
        try (Members members = members(1)) {
            String lastAnswered = crashUnderLoad(members);

            members.runs("n1", UnderDevTools.class);
            start(members, LargeAndCapping.class);

            assertAvailable(members, lastAnswered, 100);
            assertThat(members.bean("n1", RaftNode.class).warnings()).containsKey("replayUnchecked");
        }
    }

    private Members members(int size) {
        ids = List.of("n1", "n2", "n3").subList(0, size);
        return new Members(
                size, directory, Inventories.App.class, "raftify.proposal.timeout=2s", "raftify.read.timeout=2s");
    }

    private void start(Members members, Class<? extends Inventory> version, String... properties) {
        ids.forEach(id -> Inventories.deploy(members, id, version, properties));
        members.startOnly(ids.toArray(String[]::new));
    }

    /** Returns the last item whose quantity of 500 was acknowledged. */
    private String crashUnderLoad(Members members) throws InterruptedException {
        start(members, Large.class);
        answer(() -> {
            members.bean("n1", Large.class).fill(100_000);
            return true;
        });
        return crashWhileSetting(members);
    }

    private static String crashWhileSetting(Members members) throws InterruptedException {
        String leader = members.leader();
        Inventory inventory = members.bean(leader, Inventory.class);
        AtomicInteger answered = new AtomicInteger();
        Thread caller = Thread.ofPlatform().start(() -> {
            try {
                while (true) {
                    inventory.set("pen " + (answered.get() + 1), 500);
                    answered.incrementAndGet();
                }
            } catch (RaftException crashed) {
                // The load ends with the cluster.
            }
        });
        PATIENTLY.until(() -> answered.get() > 20);
        members.crash(leader);
        members.others(leader).forEach(members::crash);
        assertThat(caller.join(DEADLINE)).isTrue();
        return "pen " + answered.get();
    }

    /** Returns the highest value that a member has printed. */
    private static String awaitAcceptance(Members members) {
        return members.ids().stream()
                .map(id -> PATIENTLY.until(() -> acceptanceOf(members, id), printed -> !printed.isEmpty()))
                .max(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    /** A member whose digest contradicts the replay parks instead of waiting, and prints the property too. */
    private static String acceptanceOf(Members members, String id) {
        RaftNode node = members.bean(id, RaftNode.class);
        Matcher printed = ACCEPTANCE.matcher(
                node.deployment().waitingFor() + " " + node.status().parked());
        return printed.find() ? printed.group() : "";
    }

    private static void assertServesNothing(Members members, String item) {
        Inventory inventory = members.bean("n1", Inventory.class);
        assertThatExceptionOfType(RaftException.class).isThrownBy(() -> inventory.available(item));
        assertThatExceptionOfType(RaftException.class).isThrownBy(() -> inventory.availableLocally(item));
        assertThatExceptionOfType(RaftException.class).isThrownBy(() -> inventory.add("ink", 1));
    }

    private static void assertAvailable(Members members, String item, int quantity) {
        for (String id : members.ids()) {
            Inventory inventory = members.bean(id, Inventory.class);
            assertThat(answer(() -> inventory.available(item))).as(id).isEqualTo(quantity);
        }
        assertThat(answer(() -> members.bean("n1", Inventory.class).add("nib", 1)))
                .isPositive();
    }
}
