package io.raftify.replication;

import io.raftify.testnode.SingleMemberNode;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Cases that hold for a caller on a member, and, in a subclass annotated {@link OnClient}, for a caller on a client. */
@NullMarked
public abstract class CallSuite {

    @Target(ElementType.TYPE)
    @Retention(RetentionPolicy.RUNTIME)
    @interface OnClient {}

    /** A case that is about the member itself, or whose client side is tested separately. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @DisabledIf("io.raftify.replication.CallSuite#runsOnClient")
    @interface MemberOnly {}

    static boolean runsOnClient(ExtensionContext test) {
        return test.getRequiredTestClass().isAnnotationPresent(OnClient.class);
    }

    /** The caller's context. */
    final ApplicationContextRunner context(Class<?>... beans) {
        return getClass().isAnnotationPresent(OnClient.class)
                ? LoopbackMember.client(beans)
                : ReplicationTestSupport.context(beans);
    }

    /** The context in which the commands and queries of the caller's beans run. */
    public static ApplicationContext member(ApplicationContext caller) {
        LoopbackMember remote = caller.getBeanProvider(LoopbackMember.class).getIfAvailable();
        return remote == null ? caller : remote.context();
    }

    static SingleMemberNode node(ApplicationContext caller) {
        return member(caller).getBean(SingleMemberNode.class);
    }
}
