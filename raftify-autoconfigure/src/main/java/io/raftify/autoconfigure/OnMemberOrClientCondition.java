package io.raftify.autoconfigure;

import io.raftify.node.RaftNode;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;

/** Matches if the application can make calls. */
final class OnMemberOrClientCondition extends AnyNestedCondition {

    OnMemberOrClientCondition() {
        super(ConfigurationPhase.REGISTER_BEAN);
    }

    @ConditionalOnBean(RaftNode.class)
    static class Member {}

    @ConditionalOnClient
    static class Client {}
}
