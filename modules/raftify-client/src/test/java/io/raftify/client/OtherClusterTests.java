package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureChannelCredentials;
import io.raftify.client.wire.MemberInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a client with two addresses concludes from the reports of its own cluster, blue, and of another one. */
class OtherClusterTests {

    private final ScriptedMember first = new ScriptedMember();
    private final ScriptedMember second = new ScriptedMember();
    private final Members members = new Members(
            List.of(first.address(), second.address()),
            InsecureChannelCredentials.create(),
            channel -> {},
            ClientOptions.defaults().withFollowOtherCluster(true));

    @AfterEach
    void stop() {
        members.close();
        first.close();
        second.close();
    }

    @Test
    void aFollowingClientStaysDuringAnElection() {
        assertThat(report(0, member("blue", "1").setProblem("it knows no leader")))
                .isNull();

        assertThat(report(1, member("green", "2"))).contains("another cluster");
        assertThat(report(0, member("green", "2"))).isNull();
    }

    @Test
    void aMemberWithoutAClusterLeadsElsewhereIfItHasAnotherName() {
        assertThat(report(0, member("blue", "1"))).isNull();

        assertThat(report(1, member("blue", ""))).isNotNull();
        assertThat(members.listed().get(1).leadsElsewhere()).isFalse();

        assertThat(report(1, member("green", ""))).isNotNull();
        assertThat(members.listed().get(1).leadsElsewhere()).isTrue();
    }

    private static MemberInfo.Builder member(String clusterName, String clusterId) {
        return MemberInfo.newBuilder().setClusterName(clusterName).setClusterId(clusterId);
    }

    /** Returns why the client refuses the answer; null if it accepts it. */
    private @Nullable String report(int address, MemberInfo.Builder member) {
        Connection connection = members.listed().get(address);
        return connection.greeted(connection.link(), member.build());
    }
}
