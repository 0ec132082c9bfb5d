package io.raftify.compatibility;

import io.raftify.engine.JRaftNodeProvider;
import io.raftify.member.peers.MemberClock;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import java.time.Instant;
import org.springframework.context.annotation.Bean;

/** Runs a member on a day before all recordings. With the real date, their idempotency keys would expire at the first command. */
final class EarlyClock implements MemberClock {

    static final String OPTION = "--spring.main.sources=" + EarlyClock.class.getName();

    private static final long OFFSET = Instant.parse("2026-12-01T00:00:00Z").toEpochMilli() - SYSTEM.wallMillis();

    @Bean
    RaftNode raftNode(RaftNodeSettings settings, StateMachine stateMachine) {
        return JRaftNodeProvider.parts().create(settings, stateMachine, this);
    }

    @Override
    public long wallMillis() {
        return SYSTEM.wallMillis() + OFFSET;
    }

    @Override
    public long monotonicMicros() {
        return SYSTEM.monotonicMicros();
    }
}
