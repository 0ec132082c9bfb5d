package io.raftify.benchmarks.clients;

import io.grpc.InsecureChannelCredentials;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Accounts;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.Host;
import io.raftify.client.RaftClient;
import io.raftify.coordination.Lease;
import io.raftify.coordination.RaftLocks;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;

/** The loads of {@link ClientBenchmark}, which run in a client's process. */
final class ClientLoads {

    /** The times are {@link System#nanoTime}, which the processes of one Linux machine share. */
    record Hold(long process, long token, long acquired, long releasing) implements Serializable {}

    private ClientLoads() {}

    static Measurement bean(Host host, boolean write, int callers, int keys, Duration time)
            throws InterruptedException {
        Accounts accounts = host.accounts();
        return Callers.onRandomKeys(
                callers, keys, time, write ? id -> accounts.put(id, Accounts.Account.changed(id)) : accounts::balance);
    }

    static Measurement keyed(Host host, int callers, int keys, Duration time) throws InterruptedException {
        Accounts accounts = host.accounts();
        return Callers.onRandomKeys(
                callers, keys, time, id -> accounts.putOnce(UUID.randomUUID(), id, Accounts.Account.changed(id)));
    }

    static Measurement json(List<String> members, boolean write, int callers, int keys, Duration time)
            throws InterruptedException {
        try (RaftClient client = new RaftClient(members, InsecureChannelCredentials.create(), Duration.ofSeconds(30))) {
            LongConsumer read = id -> client.query(ServedAccounts.NAME + ".balance", "[" + id + "]");
            LongConsumer put = id -> {
                Accounts.Account account = Accounts.Account.changed(id);
                client.call(
                        "accounts.put",
                        "[" + id + ",{\"balance\":" + account.balance() + ",\"owner\":\"" + account.owner() + "\"}]");
            };
            // Connects and finds the leader, as etcd's client has before it is measured.
            Callers.onRandomKeys(1, keys, Duration.ofMillis(200), read);
            return Callers.onRandomKeys(callers, keys, time, write ? put : read);
        }
    }

    /** Each hold lasts long enough for the other client to queue. */
    static List<Hold> contend(Host host, Duration time) throws InterruptedException {
        RaftLocks locks = host.bean(RaftLocks.class);
        Duration limit = Duration.ofSeconds(30);
        List<Hold> holds = new ArrayList<>();
        long started = System.nanoTime();
        while (System.nanoTime() - started < time.toNanos()) {
            try (Lease lease = locks.acquire("contended", limit, limit).orElseThrow()) {
                long acquired = System.nanoTime();
                Thread.sleep(10);
                holds.add(new Hold(ProcessHandle.current().pid(), lease.token(), acquired, System.nanoTime()));
            }
        }
        return holds;
    }
}
