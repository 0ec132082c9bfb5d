package io.raftify.chaos.process;

import java.util.List;

/** Where members run: on one machine's loopback, or each in a network of its own. */
public interface Hosts extends AutoCloseable {

    List<String> members();

    /** Applications in client mode. */
    default List<String> clients() {
        return List.of();
    }

    /** The process of a member or client, not started yet. */
    MemberProcess process(String member);

    /** Ends every fault of network and disk. */
    void heal();

    @Override
    void close();
}
