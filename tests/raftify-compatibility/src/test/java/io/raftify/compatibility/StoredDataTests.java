package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.PeerStatus;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Opens the data of format level 1 that {@link DataRecorder} recorded with each release. */
class StoredDataTests {

    /** The first release has only this level. The later ones run nightly, since their level 2 is opened more often. */
    static Stream<Arguments> recordings() {
        return withEachStore(Release.all().stream().limit(1));
    }

    static Stream<Arguments> laterRecordings() {
        return withEachStore(Release.tested().filter(Release::hasTables));
    }

    static Stream<Arguments> withEachStore(Stream<Release> releases) {
        return releases.filter(release -> release.levels().contains(1))
                .flatMap(release -> release.stores().stream().map(store -> Arguments.of(release, store)));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("laterRecordings")
    void levelOneOfALaterReleaseOpensWhole(Release release, String store, @TempDir Path work) throws Exception {
        dataDirectoriesKeepStateMembershipAndKeys(release, store, work.resolve("members"));
        backupRestoresStateAndKeys(release, store, work.resolve("restored"));
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("recordings")
    void dataDirectoriesKeepStateMembershipAndKeys(Release release, String store, @TempDir Path work)
            throws IOException {
        Archives.extract(release.file(store + "/members.zip"), work);
        Ledger.Statement recorded = statement(release, store);
        try (LocalCluster cluster = new LocalCluster(work)) {
            LocalCluster.MEMBERS.forEach(id -> cluster.start(id, LocalCluster.MEMBERS, options(store)));

            for (String id : LocalCluster.MEMBERS) {
                assertThat(cluster.ledger(id).statement()).as(id).isEqualTo(recorded);
                assertThat(cluster.node(id).status().storage().type()).isEqualTo(store);
            }
            // The configuration lists three voters. Only the stored membership makes n3 a learner.
            assertThat(cluster.node("n1").status().peers())
                    .extracting(PeerStatus::nodeId, PeerStatus::voter)
                    .containsExactlyInAnyOrder(tuple("n2", true), tuple("n3", false));
            assertOnlyNewKeysAreApplied(cluster.ledger("n1"), recorded);
        }
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void backupRestoresStateAndKeys(Release release, String store, @TempDir Path work) throws Exception {
        Archives.extract(release.file(store + "/backup.zip"), work.resolve("n1"));
        Ledger.Statement recorded = statement(release, store);
        try (LocalCluster cluster = new LocalCluster(work)) {
            // All members are listed, so that the addresses in the backup are never dialed.
            cluster.start("n1", LocalCluster.MEMBERS, options(store));
            cluster.node("n1").recover().get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            assertThat(cluster.ledger("n1").statement()).isEqualTo(recorded);
            assertOnlyNewKeysAreApplied(cluster.ledger("n1"), recorded);
        }
    }

    /** Users of the file store never had to configure it. */
    private static String[] options(String store) {
        return store.equals("file")
                ? DataRecorder.opening(1, EarlyClock.OPTION)
                : DataRecorder.opening(1, EarlyClock.OPTION, "--raftify.storage.type=" + store);
    }

    private static Ledger.Statement statement(Release release, String store) {
        return JsonMapper.shared().readValue(release.file(store + "/statement.json"), Ledger.Statement.class);
    }

    static void assertOnlyNewKeysAreApplied(Ledger ledger, Ledger.Statement recorded) {
        assertThat(recorded.receipts()).isNotEmpty();
        for (Ledger.Receipt receipt : recorded.receipts()) {
            assertThat(ledger.post(receipt.key(), receipt.amount(), null)).isEqualTo(receipt);
            assertThatThrownBy(() -> ledger.post(receipt.key(), BigDecimal.ONE, null))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
        }
        assertThat(ledger.post("new", BigDecimal.ONE, null).number()).isEqualTo(recorded.count() + 1);
    }
}
