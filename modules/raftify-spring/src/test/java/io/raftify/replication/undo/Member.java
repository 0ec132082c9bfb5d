package io.raftify.replication.undo;

import io.raftify.member.common.FormatLevel;
import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.ReplicationTestSupport;
import io.raftify.replication.TestParts;
import io.raftify.replication.state.StateDigests;
import io.raftify.testnode.SingleMemberNode;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.AopTestUtils;

/** An application with one bean and its state machine, at the highest format level. */
@NullMarked
record Member<B>(ApplicationContext context, Class<B> type) {

    static <B> void run(Class<B> type, ThrowingConsumer<Member<B>> test) {
        // The generated commands use reflection, random numbers and the order of hash tables, which the startup check
        // reports.
        ReplicationTestSupport.checking(DeterminismCheck.OFF, ReplicationTestSupport.context(type))
                .run(context -> {
                    Member<B> member = new Member<>(context, type);
                    member.node().setFormatLevel(FormatLevel.HIGHEST);
                    context.getBean(ReplicatedStateMachine.class).useFormatLevel(FormatLevel.HIGHEST);
                    test.accept(member);
                });
    }

    B bean() {
        return context.getBean(type);
    }

    B target() {
        return AopTestUtils.getUltimateTargetObject(bean());
    }

    SingleMemberNode node() {
        return context.getBean(SingleMemberNode.class);
    }

    Map<String, String> digests() {
        Map<String, String> digests = new TreeMap<>();
        new StateDigests(TestParts.state(context.getBean(ReplicatedBeans.class)))
                .capture()
                .digests()
                .forEach((field, digest) -> digests.put(field, HexFormat.of().formatHex(digest)));
        return digests;
    }
}
