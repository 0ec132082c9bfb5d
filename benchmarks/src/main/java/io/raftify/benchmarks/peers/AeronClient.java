package io.raftify.benchmarks.peers;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.UnsafeBuffer;

/** One session over UDP. Aeron's client is not thread-safe, so one thread sends the calls of all callers. Responses arrive in order. */
final class AeronClient implements Agent {

    private record Call(int operation, int id, CompletableFuture<Long> result) {}

    private final Queue<Call> unsent = new ConcurrentLinkedQueue<>();
    private final Queue<Call> sent = new ArrayDeque<>();
    private final UnsafeBuffer request = new UnsafeBuffer(new byte[2 * Integer.BYTES]);
    private final MediaDriver driver;
    private final AeronCluster cluster;
    private final AgentRunner runner;
    private long lastKeepAlive = System.nanoTime();

    AeronClient(String directory, String endpoints) {
        driver = MediaDriver.launch(AeronMember.driver(directory));
        cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(directory)
                .ingressChannel("aeron:udp?term-length=1m")
                .ingressEndpoints(endpoints)
                .egressChannel(AeronMember.ANY_PORT + "|term-length=1m")
                .messageTimeoutNs(120_000_000_000L)
                .egressListener((session, time, response, offset, length, header) ->
                        sent.remove().result().complete(response.getLong(offset))));
        runner = new AgentRunner(new AeronIdling(), Throwable::printStackTrace, null, this);
        AgentRunner.startOnThread(runner);
    }

    CompletableFuture<Long> call(int operation, long id) {
        Call call = new Call(operation, (int) id, new CompletableFuture<>());
        unsent.add(call);
        return call.result();
    }

    @Override
    public int doWork() {
        int work = 0;
        for (Call call; (call = unsent.peek()) != null; work++) {
            request.putInt(0, call.operation());
            request.putInt(Integer.BYTES, call.id());
            if (cluster.offer(request, 0, request.capacity()) < 0) {
                break;
            }
            sent.add(unsent.remove());
        }
        if (System.nanoTime() - lastKeepAlive > 1_000_000_000 && cluster.sendKeepAlive()) {
            lastKeepAlive = System.nanoTime();
        }
        return work + cluster.pollEgress();
    }

    @Override
    public String roleName() {
        return "aeron-client";
    }

    void close() {
        CloseHelper.closeAll(runner, cluster, driver);
    }
}
