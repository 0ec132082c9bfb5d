package io.raftify.replication.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.internal.DataLayout;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@NullMarked
class ExposureProofTests {

    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final CodeVersion VERSION = new CodeVersion(7, List.of(), 7);
    private static final List<String> PEERS = List.of("n2", "n3");
    private static final String BOOT = "first boot";
    private static final String NEXT_BOOT = "second boot";

    @TempDir
    Path directory;

    /** One run of a member. A run that is not stopped counts as killed. */
    private final class Run {
        final ExposureProof proof;
        final ReplayRecord record;
        final long promised;

        Run(String boot) throws IOException {
            this(boot, false);
        }

        Run(String boot, boolean emptyLog) throws IOException {
            proof = new ExposureProof(directory, boot, this::writeRecord);
            promised = proof.open(emptyLog, false);
            record = new ReplayRecord(directory, VERSION, proof::recordEnds);
        }

        private long writeRecord() {
            return record.flushNow();
        }

        Run caughtUpAt(long command) {
            proof.maintain(PEERS, command);
            return this;
        }

        Run applies(long command) {
            record.add(command(command), CommandOutcome.getDefaultInstance(), 0);
            proof.settled(command);
            return this;
        }

        Run answers(long command) {
            assertThat(applies(command).proof.admit(command, Duration.ZERO)).isTrue();
            return this;
        }

        void stop() {
            record.close();
            proof.close();
        }

        long earlier() {
            return proof.ofEarlierRuns(PEERS);
        }
    }

    @Test
    void killedMemberProvesWhatItHasAnsweredUntilTheMachineBoots() throws IOException {
        new Run(BOOT).caughtUpAt(0).answers(5).applies(6);

        assertThat(new Run(BOOT).earlier()).isEqualTo(5);
        assertThat(new Run(NEXT_BOOT).earlier()).isEqualTo(UNLIMITED);
        assertThat(new Run(NEXT_BOOT).earlier()).isEqualTo(UNLIMITED);
    }

    /** What a volume leaves of the writes that it has not synced, if it drops and is mounted again. */
    enum LostWrites {
        ZEROS,
        PART_OF_A_FRAME,
        ONLY_THE_HEADER,
        EMPTY_FILE;

        byte[] leftOf(byte[] written, int synced) {
            return switch (this) {
                case ZEROS -> Arrays.copyOf(Arrays.copyOf(written, synced), written.length);
                case PART_OF_A_FRAME -> Arrays.copyOf(written, synced + 3);
                case ONLY_THE_HEADER -> Segment.header(VERSION);
                case EMPTY_FILE -> new byte[0];
            };
        }
    }

    private void answerFiveAndSixAndLose(LostWrites lost) throws IOException {
        Run run = new Run(BOOT).caughtUpAt(0).answers(5);
        Path file = directory.resolve("000000000001" + DataLayout.REPLAY_FILE_SUFFIX);
        int synced = Files.readAllBytes(file).length;
        run.answers(6);
        Files.write(file, lost.leftOf(Files.readAllBytes(file), synced));
    }

    @ParameterizedTest
    @EnumSource
    void recordThatHasLostWritesProvesNothingWithoutABootEither(LostWrites lost) throws IOException {
        answerFiveAndSixAndLose(lost);

        assertThat(new Run(BOOT).earlier()).isEqualTo(UNLIMITED);
        assertThat(new Run(BOOT).earlier()).isEqualTo(UNLIMITED);
    }

    @Test
    void lossInAnEarlierFileDoesNotEndTheNextProof() throws IOException {
        answerFiveAndSixAndLose(LostWrites.ZEROS);

        new Run(BOOT).applies(6).caughtUpAt(6).answers(7);

        assertThat(new Run(BOOT).earlier()).isEqualTo(7);
    }

    @Test
    void gracefulStopProvesItsLimitAlsoBesideARecordThatHasLostWrites() throws IOException {
        answerFiveAndSixAndLose(LostWrites.ZEROS);

        new Run(BOOT).caughtUpAt(6).stop();

        assertThat(new Run(BOOT).earlier()).isEqualTo(6);
    }

    @Test
    void stoppedMemberProvesItAfterABootButOnlyForThatStop() throws IOException {
        Run first = new Run(BOOT).caughtUpAt(0).answers(5);
        first.stop();
        assertThat(first.applies(6).proof.admit(6, Duration.ZERO)).isFalse();

        assertThat(new Run(NEXT_BOOT).earlier()).isEqualTo(5);
        assertThat(new Run("third boot").earlier()).isEqualTo(UNLIMITED);
    }

    @Test
    void systemWithoutABootIdNeedsAGracefulStop() throws IOException {
        new Run("").caughtUpAt(0).answers(5).stop();

        assertThat(new Run("").earlier()).isEqualTo(5);
        assertThat(new Run("").earlier()).isEqualTo(UNLIMITED);
    }

    @Test
    void proofBeginsOnceTheMemberHasCaughtUp() throws IOException {
        new Run(BOOT).answers(5);
        Run second = new Run(BOOT);
        assertThat(second.earlier()).isEqualTo(UNLIMITED);

        second.caughtUpAt(9);

        assertThat(new Run(BOOT).earlier()).isEqualTo(9);
    }

    @Test
    void commandThatIsNotRecordedRaisesTheLimit() throws IOException {
        Run run = new Run(BOOT).caughtUpAt(0).answers(5);
        run.proof.settled(8);

        assertThat(run.proof.admit(8, Duration.ZERO)).isTrue();

        assertThat(new Run(BOOT).earlier()).isEqualTo(8);
    }

    @Test
    void diskThatHangsBlocksOnlyOneCaller() throws Exception {
        CompletableFuture<Boolean> writing = new CompletableFuture<>();
        CompletableFuture<Long> written = new CompletableFuture<>();
        ExposureProof proof = new ExposureProof(directory, BOOT, () -> {
            writing.complete(true);
            return written.orTimeout(1, TimeUnit.MINUTES).join();
        });
        proof.open(false, false);
        proof.settled(5);
        CompletableFuture<Boolean> first =
                CompletableFuture.supplyAsync(() -> proof.admit(5, Duration.ZERO), task -> new Thread(task).start());
        writing.get(1, TimeUnit.MINUTES);

        assertThat(proof.admit(5, Duration.ofMillis(1))).isFalse();

        written.complete(5L);
        assertThat(first.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(proof.admit(5, Duration.ZERO)).isTrue();
    }

    @Test
    @Timeout(30)
    void queryGivesUpAtItsDeadlineAlthoughItsOwnWriteHangs() {
        CompletableFuture<Long> written = new CompletableFuture<Long>().orTimeout(1, TimeUnit.MINUTES);
        ExposureProof proof = new ExposureProof(directory, BOOT, written::join);
        proof.open(false, false);
        proof.settled(6);

        assertThat(proof.admitWithin(5, Duration.ofMillis(50))).isFalse();
        assertThat(proof.admitWithin(5, Duration.ofMillis(1))).isFalse();

        written.complete(5L);
        assertThat(proof.admitWithin(5, Duration.ofMinutes(1))).isTrue();
        proof.close();
        assertThat(proof.admitWithin(6, Duration.ofMinutes(1))).isFalse();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void promiseFailsIfItsDirectoryCannotBeSynced() throws IOException {
        Path replay = directory.resolve("replay");
        ExposureProof proof = new ExposureProof(replay, BOOT, () -> 0);
        proof.open(false, false);
        assertThat(proof.promise(5)).isTrue();

        // The open file can still be written.
        Files.move(replay, directory.resolve("moved"));

        assertThat(proof.promise(6)).isFalse();
    }

    @Test
    void memberWithoutPeersCreatesItsFileOnceItHasOne() throws IOException {
        ExposureProof proof = new ExposureProof(directory, BOOT, () -> 0);
        proof.open(true, true);
        proof.maintain(List.of(), 0);
        proof.settled(5);
        assertThat(proof.admit(5, Duration.ZERO)).isTrue();
        assertThat(directory).isEmptyDirectory();

        proof.maintain(PEERS, 5);

        assertThat(new Run(BOOT).earlier()).isEqualTo(5);
    }

    @Test
    void endedRunWritesNothingUntilTheNextOneAndKeepsItsProof() throws IOException {
        Run run = new Run(BOOT).caughtUpAt(0).answers(5);
        Path file = directory.resolve(DataLayout.REPLAY_EXPOSED);

        run.proof.endRun();
        byte[] atTheEnd = Files.readAllBytes(file);
        run.record.clear();
        run.proof.settled(8);
        run.proof.maintain(List.of("n2", "n3", "n4"), 8);

        assertThat(run.proof.admit(8, Duration.ZERO)).isFalse();
        assertThat(run.proof.promise(8)).isFalse();
        assertThat(file).hasBinaryContent(atTheEnd);

        run.proof.open(false, false);
        assertThat(run.earlier()).isEqualTo(5);
        assertThat(run.proof.admit(8, Duration.ZERO)).isTrue();
    }

    @Test
    void deletedRecordStillCounts() throws IOException {
        new Run(BOOT).caughtUpAt(0).answers(5).record.clear();

        assertThat(new Run(BOOT).earlier()).isEqualTo(5);
    }

    @Test
    void recordThatHasEndedKeepsOnlyWhatLeavesTheMember() throws IOException {
        Run run = new Run(BOOT).caughtUpAt(0).answers(5);
        run.record.end();

        run.answers(6).applies(7).record.flush();
        run.stop();

        assertThat(ReplayRecord.extentOf(directory).last()).isEqualTo(6);
        assertThat(new Run(NEXT_BOOT).earlier()).isEqualTo(6);
    }

    @Test
    void runOfAnEarlierReleaseEndsTheProof() throws IOException {
        new Run(BOOT).caughtUpAt(0).answers(5).stop();
        Path file = directory.resolve("000000000002" + DataLayout.REPLAY_FILE_SUFFIX);
        Files.write(file, Segment.frame(VERSION.toBytes(), VERSION.toBytes().length));
        ByteBuffer outcome = ByteBuffer.allocate(64);
        Segment.put(OutcomeHash.of(command(6), CommandOutcome.getDefaultInstance()), outcome);
        Files.write(file, Segment.frame(outcome.array(), outcome.position()), StandardOpenOption.APPEND);

        Run upgraded = new Run(BOOT);
        assertThat(upgraded.earlier()).isEqualTo(UNLIMITED);

        upgraded.caughtUpAt(7);
        assertThat(new Run(BOOT).earlier()).isEqualTo(7);
    }

    /** Preview 7 wrote these files. It caught up at 3, answered 5, promised 9, and was killed. */
    @Test
    void releasedFilesKeepTheirMeaning() throws IOException {
        Files.write(
                directory.resolve("exposed.v1"),
                HexFormat.of()
                        .parseHex("000000294113d3c70000000000000003000000000000000900"
                                + "000a666972737420626f6f740000000200026e3200026e33"));
        Files.write(
                directory.resolve("000000000001.v1"),
                HexFormat.of()
                        .parseHex("000000154ceaaf24000000000000000700000000000000000000000750"
                                + "0000002a36f622cb4f000000000000000502b99a7c0000000100000000"
                                + "4f000000000000000502b99a7c00000002dc31fda5"));

        Run upgraded = new Run(BOOT);

        assertThat(upgraded.earlier()).isEqualTo(5);
        assertThat(upgraded.promised).isEqualTo(9);
        assertThat(upgraded.proof.ofEarlierRuns(List.of("n2"))).isEqualTo(UNLIMITED);
        assertThat(new Run(NEXT_BOOT).earlier()).isEqualTo(UNLIMITED);
    }

    @Test
    void removedPeerMayHaveShownMore() throws IOException {
        new Run(BOOT).caughtUpAt(0).answers(5);
        Run run = new Run(BOOT);

        run.proof.maintain(List.of("n2"), 5);

        assertThat(run.proof.ofEarlierRuns(List.of("n2"))).isEqualTo(UNLIMITED);
        assertThat(run.proof.ofEarlierRuns(List.of("n2", "n3", "n4"))).isEqualTo(5);
    }

    @Test
    void promiseOutlastsABootAndAMemberThatMayHaveLostOneKnowsThat() throws IOException {
        assertThat(new Run(BOOT).promised).isZero();
        assertThat(new Run(BOOT).proof.promise(9)).isTrue();
        assertThat(new Run(NEXT_BOOT).promised).isEqualTo(9);

        Files.write(directory.resolve(DataLayout.REPLAY_EXPOSED), new byte[0]);
        assertThat(new Run(NEXT_BOOT).promised).isEqualTo(UNLIMITED);

        Files.delete(directory.resolve(DataLayout.REPLAY_EXPOSED));
        assertThat(new Run(NEXT_BOOT, true).promised).isEqualTo(UNLIMITED);
    }

    @Test
    void damagedFileIsNeverReadAsAnotherOne() throws IOException {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("ExposureProofTests: -Draftify.test.seed=" + seed);
        SplittableRandom random = new SplittableRandom(seed);
        ExposureFile.Content content = new ExposureFile.Content(5, 9, true, BOOT, Set.copyOf(PEERS));
        byte[] whole = content.toBytes();
        assertThat(ExposureFile.Content.parse(whole)).isEqualTo(content);

        for (int round = 0; round < 2_000; round++) {
            byte[] damaged = whole.clone();
            int position = random.nextInt(damaged.length);
            damaged[position] = (byte) (damaged[position] + 1 + random.nextInt(255));
            assertThat(ExposureFile.Content.parse(damaged)).isNull();
            assertThat(ExposureFile.Content.parse(Arrays.copyOf(whole, position)))
                    .isNull();
        }
    }

    private static CommittedCommand command(long index) {
        return new CommittedCommand(index, 1, 0, "0-1-" + index, "n1", new byte[0]);
    }
}
