package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.wire.KnownDisks;
import io.raftify.member.wire.KnownDisks.Recovery;
import io.raftify.member.wire.MemberQuery;
import io.raftify.member.wire.MemberReport;
import io.raftify.member.wire.MemberReport.ReportedRole;
import io.raftify.storage.MemberStore;
import io.raftify.storage.file.FileMemberStore;
import io.raftify.transport.MemberTransport;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The decisions of member n1 when its disk, or that of a peer, is not the one that the cluster knows. */
class RejoinRulesTests {

    @TempDir
    Path directory;

    private MemberStore store;
    private DiskIdentity identity;
    private long term;

    @BeforeEach
    void open() {
        store = FileMemberStore.open(directory, "test", "n1", 0);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING_LOST", "CATCHING_UP", "DONE"})
    void aFormerDiskRejoinsFromTheBeginningWhateverStageItHadReached(Recovery stage) {
        append(2, 5);
        start(stage);
        assertThat(identity.query().getAsking())
                .as("asks the peers to accept its disk")
                .isFalse();
        hear("n3", report("n3", 2, 9));

        hear("n2", report("n2", 7, 9).setOtherDiskKnown(true));

        assertThat(stage()).isEqualTo(Recovery.ASKING);
        assertThat(identity.query().getAsking()).isTrue();
        assertThat(identity.refusalOfIncoming("n3", vote(8))).isNotNull();
        hear("n2", report("n2", 7, 9));
        assertThat(stage()).as("n3 has not answered again").isEqualTo(Recovery.ASKING);
        hear("n3", report("n3", 8, 9));
        assertThat(stage()).isEqualTo(Recovery.CATCHING_UP);
        assertThat(DiskIdentity.stored(store).getFloor()).isEqualTo(8);
    }

    @Test
    void uncommittedEntriesOfAFormerDiskDoNotCountAsCatchingUp() {
        append(2, 20);
        start(Recovery.ASKING);

        hearTwice("n2", report("n2", 5, 12), "n3", report("n3", 5, 11));
        assertThat(identity.refusalOfIncoming("n3", vote(6))).contains("not caught up");

        store.log().truncateSuffix(10);
        append(5, 12);
        hear("n2", report("n2", 5, 12));
        assertThat(identity.refusalOfIncoming("n3", vote(6))).isNull();
    }

    @Test
    void uncommittedEntriesOfADeadPeerDoNotKeepItFromVoting() {
        start(Recovery.ASKING);
        hearTwice("n2", report("n2", 4, 50), "n3", report("n3", 4, 10));
        append(4, 10);
        hear("n3", report("n3", 4, 10));
        assertThat(stage()).isEqualTo(Recovery.CATCHING_UP);

        append(5, 11);
        hear("n3", report("n3", 5, 11));

        assertThat(stage()).isEqualTo(Recovery.DONE);
    }

    @Test
    void entriesWrittenWhileItCatchesUpDoNotKeepItFromVoting() {
        start(Recovery.ASKING);
        hearTwice("n2", report("n2", 4, 10), "n3", report("n3", 4, 10));
        append(4, 9);
        hearTwice("n2", report("n2", 4, 20), "n3", report("n3", 4, 20));
        assertThat(stage()).isEqualTo(Recovery.CATCHING_UP);

        append(4, 19);
        hearTwice("n2", report("n2", 4, 30), "n3", report("n3", 4, 30));

        assertThat(stage()).isEqualTo(Recovery.DONE);
    }

    @Test
    void aFormerDiskAsksTheCurrentMembersInsteadOfThoseInItsLog() {
        append(2, 5);
        start(Recovery.ASKING);

        hear("n2", report("n2", 5, 12).removeMembers("n3").putMembers("n4", ""));
        assertThat(identity.refusalOfIncoming("n2", vote(6))).contains("waits for all of [n2, n4]");

        hear("n4", report("n4", 5, 12).removeMembers("n3").putMembers("n4", ""));
        assertThat(stage()).isEqualTo(Recovery.CATCHING_UP);
    }

    @Test
    void theMemberListOfARemovedPeerIsIgnored() {
        start(Recovery.ASKING);
        hear("n3", report("n3", 4, 10).putMembers("n4", ""));
        hear("n2", report("n2", 4, 10).putMembers("n4", ""));
        assertThat(stage()).isEqualTo(Recovery.ASKING);

        hear("n2", report("n2", 4, 14).removeMembers("n3"));

        assertThat(stage()).isEqualTo(Recovery.CATCHING_UP);
    }

    @Test
    void aNewMemberDoesNotRemainAVoterByTheWordOfAPeerThatIsBehind() {
        start(Recovery.NOTHING_LOST);
        PeerMessage append = new PeerMessage(PeerMessage.Kind.APPEND, 4, true);
        hear("n4", report("n4", 4, 1).putMembers("n4", ""));

        hear("n2", report("n2", 4, 10).setRole(ReportedRole.LEADER).addLearners("n1"));
        assertThat(identity.refusalOfIncoming("n2", append)).isNull();

        hear("n2", report("n2", 4, 12).setRole(ReportedRole.LEADER));
        assertThat(identity.refusalOfIncoming("n2", append)).contains("has not heard from [n3]");
    }

    @Test
    void peersWhoseRecordsMayBeOutdatedAreAvoidedButNotBelieved() {
        append(2, 5);
        start(Recovery.DONE);
        hear("n2", report("n2", 2, 5));
        hear("n3", report("n3", 2, 5));

        hear("n2", report("n2", 2, 3).setInstance("former disk").setOtherDiskKnown(true));
        hear("n2", report("n2", 2, 3).setReentering(true).setOtherDiskKnown(true));
        hear("removed", report("removed", 1, 1).setOtherDiskKnown(true));

        assertThat(identity.refusalOfIncoming("n2", vote(3))).isNotNull();
        assertThat(identity.refusalOfIncoming("n3", vote(3))).isNull();

        hear(
                "n2",
                report("n2", 3, 9)
                        .setRole(ReportedRole.LEADER)
                        .setInstance("later disk")
                        .setOtherDiskKnown(true));
        assertThat(stage()).isEqualTo(Recovery.ASKING);
    }

    @Test
    void aFormerDiskLearnsTheCurrentDisksOfItsPeers() throws Exception {
        append(2, 5);
        start(Recovery.ASKING);

        hear("n2", report("n2", 5, 12).setInstance("later disk"));
        hear("n3", report("n3", 5, 12));

        assertThat(ask(MemberQuery.newBuilder().setDiskId("later disk")).getOtherDiskKnown())
                .isFalse();
        assertThat(ask(MemberQuery.newBuilder().setDiskId("disk of n2")).getOtherDiskKnown())
                .isTrue();
    }

    @Test
    void aMemberLearnsFromTheLeaderTheDisksOfPeersThatItHasNotMet() {
        append(2, 5);
        start(Recovery.NOTHING_LOST);

        hear(
                "n2",
                report("n2", 2, 5)
                        .setRole(ReportedRole.LEADER)
                        .putMembers("n4", "")
                        .putAllDisks(Map.of("n1", "own", "n3", "other", "n4", "disk of n4", "removed", "old")));

        assertThat(DiskIdentity.stored(store).getPeersMap())
                .isEqualTo(Map.of("n2", "disk of n2", "n3", "disk of n3", "n4", "disk of n4"));
    }

    @Test
    void aFormerDiskWithAnUpToDateLogVotesWithoutWaitingForALeader() throws Exception {
        append(2, 5);
        start(Recovery.ASKING);

        hearTwice("n2", report("n2", 4, 5).setLastTerm(2), "n3", report("n3", 0, 0));

        assertThat(stage()).isEqualTo(Recovery.DONE);
        assertThat(ask(MemberQuery.newBuilder()).getLastTerm()).isEqualTo(2);
    }

    @Test
    void aPeerIsAcceptedWithAnotherDiskOnlyWhileItAsksToRejoin() throws Exception {
        append(2, 5);
        start(Recovery.NOTHING_LOST);
        MemberQuery.Builder query = MemberQuery.newBuilder().setDiskId("B");

        assertThat(ask(query).getOtherDiskKnown()).isTrue();
        assertThat(ask(query.setAsking(true)).getOtherDiskKnown()).isFalse();
    }

    private void start(Recovery stage) {
        KnownDisks disks = KnownDisks.newBuilder()
                .setCluster("c")
                .setRecovery(stage)
                .putPeers("n2", "disk of n2")
                .putPeers("n3", "disk of n3")
                .build();
        store.keep(DiskIdentity.RECORD, disks.toByteArray());
        identity = new DiskIdentity(
                "n1",
                () -> Set.of("n1", "n2", "n3"),
                store,
                Runnable::run,
                () -> term,
                store.log()::getLastLogIndex,
                index -> term);
        identity.allowFounding();
    }

    private void append(long inTerm, long upTo) {
        term = inTerm;
        for (long index = store.log().getLastLogIndex() + 1; index <= upTo; index++) {
            LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
            entry.setId(new LogId(index, inTerm));
            assertThat(store.log().appendEntry(entry)).isTrue();
        }
    }

    private Recovery stage() {
        return DiskIdentity.stored(store).getRecovery();
    }

    private void hear(String peer, MemberReport.Builder report) {
        identity.answered(peer, report.build());
    }

    private void hearTwice(String one, MemberReport.Builder first, String other, MemberReport.Builder second) {
        for (int round = 0; round < 2; round++) {
            hear(one, first);
            hear(other, second);
        }
    }

    /** The answer to a query of n2. */
    private MemberReport ask(MemberQuery.Builder query) throws InvalidProtocolBufferException {
        CompletableFuture<ByteString> answer = new CompletableFuture<>();
        MemberTransport.Responder responder = new MemberTransport.Responder() {
            @Override
            public void answer(ByteString payload) {
                answer.complete(payload);
            }

            @Override
            public void refuse(String reason) {
                answer.completeExceptionally(new AssertionError(reason));
            }
        };
        identity.asked(
                "n2",
                query.build().toByteString(),
                responder,
                understood -> MemberReport.newBuilder().setLastIndex(store.log().getLastLogIndex()));
        return MemberReport.parseFrom(answer.join());
    }

    private static MemberReport.Builder report(String peer, long term, long lastIndex) {
        return MemberReport.newBuilder()
                .setCluster("c")
                .setInstance("disk of " + peer)
                .setTerm(term)
                .setLastIndex(lastIndex)
                .putMembers("n1", "")
                .putMembers("n2", "")
                .putMembers("n3", "");
    }

    private static PeerMessage vote(long term) {
        return new PeerMessage(PeerMessage.Kind.VOTE, term, false);
    }
}
