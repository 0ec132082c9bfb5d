package io.raftify.benchmarks.peers;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** A process of {@link AeronPeer}. Each line of standard input names an {@link AeronIdling.Mode}, and its end stops the process. */
public final class AeronMember implements ClusteredService {

    /** A request is one of these and a counter's id. The response is a number. */
    static final int ADD = 0;

    static final int READ = 1;
    static final int TOTAL = 2;

    static final String ANY_PORT = "aeron:udp?endpoint=127.0.0.1:0";

    private static final int FDATASYNC = 1;

    private final long[] counters;
    private final UnsafeBuffer response = new UnsafeBuffer(new byte[Long.BYTES]);
    private final IdleStrategy idling = new AeronIdling();

    private AeronMember(int keys) {
        counters = new long[keys];
    }

    /** The arguments are the member's id, all members, its data directory, its shared-memory directory and the number of counters. */
    public static void main(String[] arguments) {
        System.setOut(System.err);
        int id = Integer.parseInt(arguments[0]);
        String archiveAddress = arguments[1].split("\\|", -1)[id].replaceFirst(".*,", "");
        File clusterDirectory = new File(arguments[2], "cluster");
        try (var driver = ClusteredMediaDriver.launch(
                        driver(arguments[3]),
                        new Archive.Context()
                                .archiveDir(new File(arguments[2], "archive"))
                                .controlChannel("aeron:udp?endpoint=" + archiveAddress)
                                .replicationChannel(ANY_PORT)
                                .threadingMode(ArchiveThreadingMode.SHARED)
                                .idleStrategySupplier(AeronIdling::new)
                                .fileSyncLevel(FDATASYNC)
                                .catalogFileSyncLevel(FDATASYNC),
                        new ConsensusModule.Context()
                                .clusterMemberId(id)
                                .clusterMembers(arguments[1])
                                .clusterDir(clusterDirectory)
                                .ingressChannel("aeron:udp?term-length=1m")
                                .logChannel("aeron:udp?term-length=4m")
                                .replicationChannel(ANY_PORT)
                                .idleStrategySupplier(AeronIdling::new)
                                .errorHandler(Throwable::printStackTrace)
                                .fileSyncLevel(FDATASYNC));
                var service = ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                        .aeronDirectoryName(arguments[3])
                        .clusterDir(clusterDirectory)
                        .idleStrategySupplier(AeronIdling::new)
                        .errorHandler(Throwable::printStackTrace)
                        .clusteredService(new AeronMember(Integer.parseInt(arguments[4]))))) {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(mode -> AeronIdling.mode = AeronIdling.Mode.valueOf(mode));
        }
    }

    /** One thread, which suits a machine with few cores. */
    static MediaDriver.Context driver(String directory) {
        return new MediaDriver.Context()
                .aeronDirectoryName(directory)
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(new AeronIdling())
                .errorHandler(Throwable::printStackTrace);
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long time, DirectBuffer request, int offset, int length, Header header) {
        int id = request.getInt(offset + Integer.BYTES);
        response.putLong(
                0,
                switch (request.getInt(offset)) {
                    case ADD -> ++counters[id];
                    case READ -> counters[id];
                    default -> LongStream.of(counters).sum();
                });
        long result;
        while ((result = session.offer(response, 0, Long.BYTES)) == Publication.BACK_PRESSURED
                || result == Publication.ADMIN_ACTION) {
            idling.idle();
        }
    }

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {
        throw new UnsupportedOperationException(
                "Aeron takes snapshots only on request, and the benchmark requests none.");
    }

    @Override
    public void onStart(Cluster cluster, Image snapshot) {}

    @Override
    public void onSessionOpen(ClientSession session, long time) {}

    @Override
    public void onSessionClose(ClientSession session, long time, CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlationId, long time) {}

    @Override
    public void onRoleChange(Cluster.Role role) {}

    @Override
    public void onTerminate(Cluster cluster) {}
}
