package io.raftify.benchmarks.contender;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.springframework.core.task.VirtualThreadTaskExecutor;

/** Who is measured. */
public enum Contender {
    BEAN(
            "raftify, annotated bean",
            "@ReplicatedCommand on a Spring bean, a thread per call",
            "synced",
            "the caller is in the member's JVM; a call keeps its thread"),
    BEAN_ASYNC(
            "raftify, annotated bean, futures",
            "a @ReplicatedCommand that returns a CompletableFuture, called as RaftNode is",
            "synced",
            "the caller is in the member's JVM; reads block that one thread"),
    BEAN_METERS(
            "raftify, annotated bean, meters",
            "as the annotated bean, with a Prometheus registry and observations",
            "synced",
            "the caller is in the member's JVM; a call keeps its thread"),
    BEAN_TRACER(
            "raftify, annotated bean, meters and idle tracer",
            "as with meters, plus Brave with a sampling probability of 0",
            "synced",
            "the caller is in the member's JVM; a call keeps its thread"),
    BEAN_VIRTUAL(
            "raftify, annotated bean, virtual threads",
            "as the annotated bean; each caller is a virtual thread",
            "synced",
            "the caller is in the member's JVM; a call keeps its thread"),
    NODE("raftify, RaftNode", "RaftNode.propose and readIndex", "synced", "the caller is in the member's JVM"),
    NODE_BASELINE(
            "baseline, RaftNode", "the build in BENCHMARKS_BASELINE", "synced", "the caller is in the member's JVM"),
    BEAN_BASELINE(
            "baseline, annotated bean",
            "the build in BENCHMARKS_BASELINE",
            "synced",
            "the caller is in the member's JVM"),
    NODE_LMDB(
            "raftify, RaftNode, log in LMDB",
            "raftify.storage.type=lmdb",
            "synced, LMDB",
            "the caller is in the member's JVM"),
    NODE_THREADS(
            "raftify, RaftNode, thread per call",
            "as the annotated bean calls it, without Spring",
            "synced",
            "the caller is in the member's JVM; a call keeps its thread"),
    ZOOKEEPER(
            "ZooKeeper",
            "three servers, one client",
            "synced (forceSync, its default)",
            "the client speaks TCP to its server, as everybody's must; a linearizable read is sync() and a read,"
                    + " which on the leader asks no majority");

    private final String text;
    private final String way;
    private final String durability;
    private final String remark;

    Contender(String text, String way, String durability, String remark) {
        this.text = text;
        this.way = way;
        this.durability = durability;
        this.remark = remark;
    }

    public String text() {
        return text;
    }

    public String way() {
        return way;
    }

    public String durability() {
        return durability;
    }

    public String remark() {
        return remark;
    }

    /** Whether it runs another build of raftify, and so is measured only on request. */
    public boolean isBaseline() {
        return this == NODE_BASELINE || this == BEAN_BASELINE;
    }

    /** Also usable on a command line. */
    public String id() {
        return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
    }

    public static Contender of(String id) {
        return Arrays.stream(values())
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("There is no contender '" + id + "', only "
                        + Arrays.stream(values()).map(Contender::id).toList()));
    }

    /**
     * @param index 0 to 2
     * @param ports four ports for each member
     * @param directory for this member alone
     */
    public Member member(int index, List<Integer> ports, Path directory) throws Exception {
        Seat seat = new Seat(index, ports, directory);
        return switch (this) {
            case BEAN, BEAN_BASELINE -> new BeanMember(seat, Thread::new);
            case BEAN_ASYNC -> new BeanMember(seat, null);
            case BEAN_METERS -> new BeanMember(seat, Thread::new, BeanMember.Monitoring.METERS);
            case BEAN_TRACER -> new BeanMember(seat, Thread::new, BeanMember.Monitoring.IDLE_TRACER);
            case BEAN_VIRTUAL ->
                new BeanMember(
                        seat,
                        caller -> new VirtualThreadTaskExecutor()
                                .getVirtualThreadFactory()
                                .newThread(caller));
            case NODE, NODE_BASELINE -> new NodeMember(seat, NodeMember.Variant.AS_IT_SHIPS);
            case NODE_LMDB -> new NodeMember(seat, NodeMember.Variant.LMDB);
            case NODE_THREADS -> new NodeMember(seat, NodeMember.Variant.THREAD_PER_CALL);
            case ZOOKEEPER -> new ZooKeeperMember(seat);
        };
    }
}
