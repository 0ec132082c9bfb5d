package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.testnode.SingleMemberNode;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.OverridingClassLoader;
import org.springframework.test.util.ReflectionTestUtils;

/** The stack trace of a constant exception shows where its JVM has first used it, so it must not decide an outcome. */
@NullMarked
class ConstantRefusalTests {

    private static final String BEANS = "io.raftify.replication.ConstantRefusalBeans";

    @Test
    void aRestartedMemberAgreesOnACaughtConstant() throws Exception {
        member().run(first -> {
            SingleMemberNode node = first.getBean(SingleMemberNode.class);
            assertThat(node.warnings()).isEmpty();
            assertThat(catchThrowable(() -> call(first, "Seats", "hold"))).isNotNull();
            byte[] snapshot = node.writeSnapshot();
            call(first, "Bookings", "book", "ann");
            assertThat(call(first, "Bookings", "get")).isEqualTo(List.of("ann"));

            member().run(restarted -> {
                SingleMemberNode other = restarted.getBean(SingleMemberNode.class);
                other.restore(snapshot);
                other.arrives(node.committed().get(node.committed().size() - 1)).join();

                assertThat(call(restarted, "Bookings", "get")).isEqualTo(List.of("ann"));
            });
        });
    }

    private static Object call(ApplicationContext context, String bean, String method, Object... arguments)
            throws ClassNotFoundException {
        Object proxy = context.getBean(context.getClassLoader().loadClass(BEANS + "$" + bean));
        return ReflectionTestUtils.invokeMethod(proxy, proxy.getClass(), method, arguments);
    }

    private static ApplicationContextRunner member() throws ClassNotFoundException {
        ClassLoader own = new OverridingClassLoader(ConstantRefusalTests.class.getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(BEANS);
            }
        };
        return checking(
                DeterminismCheck.STRICT,
                context(own.loadClass(BEANS + "$Seats"), own.loadClass(BEANS + "$Bookings"))
                        .withClassLoader(own));
    }
}
