package io.raftify.coordination;

import io.raftify.node.ClusterClock;
import io.raftify.replication.ReplicatedStateMachine;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;

/**
 * Declares the replicated beans of this module, which need no member. The auto-configuration inherits them. A test adds it to replay data
 * that holds locks, buckets or metadata: {@code assertThatBean(Inventory.class).with(CoordinationState.class).replays(directory)}.
 *
 * @since 0.1.0
 */
public class CoordinationState {

    CoordinationState() {}

    @Bean
    Claims raftifyLockClaims() {
        return new Claims();
    }

    // Snapshots contain the names of the next two beans.
    @Bean
    LockTable raftifyLocks(Claims claims) {
        return new LockTable(claims);
    }

    /** A client has no state machine, and applies no command. */
    @Bean
    ValueTable raftifyValues(ClusterClock clock, @Nullable ReplicatedStateMachine stateMachine) {
        return new ValueTable(clock, () -> Objects.requireNonNull(stateMachine).formatLevel());
    }
}
