package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.TestCluster;
import io.raftify.member.wire.KnownDisks;
import io.raftify.node.ClusterChange;
import io.raftify.storage.MemberStore;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter that may not stand for election blocks the election if it has the longest log and its vote is needed. */
@NullMarked
@Tag("slow")
class NewcomerPromotionTests {

    private volatile boolean staysNew = true;
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = TestCluster.of(2, directory);
        cluster.startAll();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aNewMemberBecomesAVoterOnlyAfterItHasStoredThatItCaughtUp() throws Exception {
        cluster.leader().write("before the addition");
        cluster.list("n3");
        TestCluster.Member newcomer = cluster.withStores(this::delayed).start("n3");
        change(ClusterChange.addLearner("n3", cluster.address("n3")), TestCluster.DEADLINE);
        assertThat(newcomer.read()).containsExactly("before the addition");

        assertThatThrownBy(() -> change(ClusterChange.promote("n3"), Duration.ofSeconds(10)))
                .hasMessageContaining("n3 is catching up");

        staysNew = false;
        change(ClusterChange.promote("n3"), TestCluster.DEADLINE);
        assertThat(DiskIdentity.stored(newcomer.store()).getNewcomer()).isFalse();
    }

    private void change(ClusterChange change, Duration timeout) throws Exception {
        cluster.leader().node.change(change, timeout).get(1, TimeUnit.MINUTES);
    }

    private MemberStore delayed(MemberStore store) {
        return (MemberStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MemberStore.class}, (proxy, method, arguments) -> {
                    if (staysNew && method.getName().equals("keep") && endsCatchUp(store, arguments)) {
                        return false;
                    }
                    return method.invoke(store, arguments);
                });
    }

    private static boolean endsCatchUp(MemberStore store, Object[] record) throws InvalidProtocolBufferException {
        return record[0].equals(DiskIdentity.RECORD)
                && DiskIdentity.stored(store).getNewcomer()
                && !KnownDisks.parseFrom((byte[]) record[1]).getNewcomer();
    }
}
