package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.wire.MemberReport;
import io.raftify.storage.MemberStore;
import io.raftify.storage.file.FileMemberStore;
import io.raftify.storage.memory.InMemoryMemberStore;
import io.raftify.transport.MemberTransport;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member n2 has an empty disk, and joins the cluster of n1, which has committed 10 entries in term 3. */
@NullMarked
class NewcomerTests {

    private static final PeerMessage APPEND = new PeerMessage(PeerMessage.Kind.APPEND, 3, true);
    private static final PeerMessage PRE_VOTE = new PeerMessage(PeerMessage.Kind.PRE_VOTE, 4, false);
    private static final MemberReport FOLLOWER =
            MemberReport.newBuilder().setCluster("cluster").build();
    private static final MemberReport LEADER = FOLLOWER.toBuilder()
            .setRole(MemberReport.ReportedRole.LEADER)
            .setTerm(3)
            .setLastIndex(10)
            .setCommitIndex(10)
            .putMembers("n1", "localhost:1")
            .build();

    private final Queue<Runnable> writes = new ArrayDeque<>();
    private long lastTerm;
    private long lastIndex;
    private MemberStore store;
    private DiskIdentity identity;

    @BeforeEach
    void hearTheLeader(@TempDir Path directory) {
        store = FileMemberStore.open(directory, "test", "n2", 0);
        restart();
        identity.answered("n1", LEADER);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void acceptsEntriesOnlyAfterItHasStoredThatItIsNew() {
        assertThat(identity.refusalOfIncoming("n1", APPEND)).contains("is new to the cluster");
        finishWrites();
        assertThat(identity.refusalOfIncoming("n1", APPEND)).isNull();
    }

    @Test
    void standsOnlyWithTheTermAndTheCommittedEntriesOfTheLeader() {
        finishWrites();
        assertThat(standsWith(3, 9)).isFalse();
        assertThat(standsWith(2, 10)).isFalse();
        assertThat(standsWith(3, 10)).isTrue();
    }

    @Test
    void remembersAfterARestartWhetherItHasCaughtUp() {
        finishWrites();
        assertThat(standsWith(3, 9)).isFalse();
        restart();
        identity.answered("n1", FOLLOWER);
        assertThat(standsWith(3, 9)).isFalse();

        identity.answered("n1", LEADER);
        assertThat(standsWith(3, 10)).isTrue();
        restart();
        identity.answered("n1", FOLLOWER);
        assertThat(standsWith(3, 10)).isTrue();
    }

    @Test
    void canCreateAClusterWhenNoPeerHasData() {
        finishWrites();
        restart();
        identity.answered("n1", FOLLOWER);
        assertThat(standsWith(0, 0)).isTrue();
    }

    @Test
    void tellsTheLeaderUntilItMayStand() throws InvalidProtocolBufferException {
        finishWrites();
        assertThat(standsWith(3, 9)).isFalse();
        assertThat(report().getNewcomer()).isTrue();
        assertThat(standsWith(3, 10)).isTrue();
        assertThat(report().getNewcomer()).isFalse();
    }

    /** A cluster in memory can begin again at index 1, and never reach the position that this member has heard of. */
    @Test
    void aMemberInMemoryDoesNotDelayItsPromotion() throws InvalidProtocolBufferException {
        store.close();
        store = new InMemoryMemberStore();
        restart();
        identity.answered("n1", LEADER);
        finishWrites();
        assertThat(standsWith(1, 5)).isTrue();
        assertThat(report().getNewcomer()).isFalse();
    }

    private MemberReport report() throws InvalidProtocolBufferException {
        Queue<ByteString> answers = new ArrayDeque<>();
        MemberTransport.Responder responder = new MemberTransport.Responder() {
            @Override
            public void answer(ByteString payload) {
                answers.add(payload);
            }

            @Override
            public void refuse(String reason) {
                throw new AssertionError(reason);
            }
        };
        identity.asked("n1", ByteString.EMPTY, responder, query -> MemberReport.newBuilder());
        finishWrites();
        return MemberReport.parseFrom(answers.remove());
    }

    private boolean standsWith(long term, long index) {
        lastTerm = term;
        lastIndex = index;
        identity.checkFirstCatchUp(false);
        return identity.refusalOfOutgoing("n1", PRE_VOTE) == null;
    }

    private void restart() {
        identity = new DiskIdentity(
                "n2", () -> Set.of("n1", "n2"), store, writes::add, () -> lastTerm, () -> lastIndex, index -> lastTerm);
        identity.allowFounding();
    }

    private void finishWrites() {
        while (!writes.isEmpty()) {
            writes.remove().run();
        }
    }
}
