package io.raftify.replication.scan;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftify.node.StateMachine;
import io.raftify.replication.ForwardingStateMachine;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.Script;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.implementation.MethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class WrapperCheckTests {

    @Test
    void wrapperThatLacksAnyOneMethodIsRefusedByItsName() {
        List<Method> defaults = Stream.of(StateMachine.class.getMethods())
                .filter(Method::isDefault)
                .toList();
        context(Script.class).run(context -> {
            StateMachine ofBeans = context.getBean(ReplicatedStateMachine.class);
            for (Method missing : defaults) {
                StateMachine wrapper = forwardingAllBut(missing.getName(), ofBeans);

                assertThatIllegalStateException()
                        .isThrownBy(() -> WrapperCheck.check(wrapper, ofBeans))
                        .withMessageContainingAll(
                                wrapper.getClass().getName(), "does not override " + missing.getName() + ".");
            }
        });
    }

    @Test
    void wrappersThatForwardEverythingAreAccepted() {
        context(Script.class).run(context -> {
            StateMachine ofBeans = context.getBean(ReplicatedStateMachine.class);
            StateMachine proxy = (StateMachine) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {StateMachine.class},
                    (self, method, arguments) -> method.invoke(ofBeans, arguments));
            StateMachine subclass = new ForwardingStateMachine(proxy) {};

            for (StateMachine wrapper : List.of(ofBeans, forwardingAllBut("none", ofBeans), proxy, subclass)) {
                assertThatNoException().isThrownBy(() -> WrapperCheck.check(wrapper, ofBeans));
            }
        });
    }

    private static StateMachine forwardingAllBut(String method, StateMachine target)
            throws ReflectiveOperationException {
        return new ByteBuddy()
                .subclass(StateMachine.class)
                .method(ElementMatchers.isDeclaredBy(StateMachine.class)
                        .and(ElementMatchers.not(ElementMatchers.named(method))))
                .intercept(
                        MethodCall.invokeSelf().on(target, StateMachine.class).withAllArguments())
                .make()
                .load(WrapperCheckTests.class.getClassLoader())
                .getLoaded()
                .getConstructor()
                .newInstance();
    }
}
