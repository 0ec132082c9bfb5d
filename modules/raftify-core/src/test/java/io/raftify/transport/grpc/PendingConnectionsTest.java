package io.raftify.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PendingConnectionsTest {

    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 1000); // soon negative, as nanoTime may be
    private final PendingConnections pending =
            new PendingConnections("n1", null, new RefusalLog(clock::get), clock::get);
    private final List<EmbeddedChannel> admitted = new ArrayList<>();
    private int port;

    private boolean admits(String host) {
        EmbeddedChannel connection = new EmbeddedChannel();
        PendingConnections.Pending newcomer = pending.new Pending(connection, new InetSocketAddress(host, ++port));
        connection.pipeline().addLast(newcomer);
        boolean admits = pending.admit(newcomer);
        if (admits) {
            admitted.add(connection);
        }
        return admits;
    }

    private int fill(String host) {
        int places = 0;
        while (admits(host)) {
            places++;
        }
        return places;
    }

    @Test
    void oneAddressTakesAFewPlacesAndLeavesTheOthers() {
        assertThat(fill("10.0.0.9")).isEqualTo(PendingConnections.MOST_OF_A_NETWORK);
        assertThat(admits("10.0.0.2")).isTrue();
    }

    @Test
    void allAddressesOfAnIpv6NetworkAreOne() {
        for (int i = 0; i < PendingConnections.MOST_OF_A_NETWORK; i++) {
            assertThat(admits("2001:db8:0:1::" + i)).isTrue();
        }
        assertThat(admits("2001:db8:0:1:ffff::1")).isFalse();
        assertThat(admits("2001:db8:0:2::1")).isTrue();
    }

    @Test
    void manyAddressesTakeNoMoreThanThereIs() {
        int places = 0;
        for (int i = 1; i < 200; i++) {
            places += fill("10.0.0." + i);
        }
        assertThat(places).isEqualTo(PendingConnections.MOST);
    }

    @Test
    void theOldestGivesWayWhenItHasHadItsTime() {
        fill("10.0.0.9");
        clock.addAndGet(PendingConnections.TERM_NANOS - 1);
        assertThat(admits("10.0.0.9")).isFalse();

        clock.incrementAndGet();
        assertThat(admits("10.0.0.9")).isTrue();

        admitted.forEach(EmbeddedChannel::runPendingTasks);
        assertThat(admitted.get(0).isOpen()).isFalse();
        assertThat(admitted.subList(1, admitted.size())).allMatch(EmbeddedChannel::isOpen);
    }

    @Test
    void aWelcomePeerTakesNoPlace() {
        fill("10.0.0.9");

        pending.welcomed(new InetSocketAddress("10.0.0.9", 1));

        assertThat(fill("10.0.0.9")).isEqualTo(1);
        assertThat(admitted.get(0).isOpen()).isTrue();
    }
}
