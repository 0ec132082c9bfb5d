package io.raftify.test;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.annotation.DirtiesContext;

@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class LostChangesFailureTests {

    private static final String FAIL = "raftify.lost-changes.fail-tests=true";
    private static final String LOST = "Room.open was changed on a copy";

    @ParameterizedTest
    @ValueSource(classes = {OneMember.class, Cluster.class})
    void onlyTheTestThatLosesAChangeFails(Class<?> example) {
        Events tests = EngineTestKit.engine("junit-jupiter")
                .configurationParameter("junit.jupiter.conditions.deactivate", "org.junit.*DisabledCondition")
                .selectors(selectClass(example))
                .execute()
                .testEvents();

        tests.assertStatistics(count -> count.succeeded(1).failed(1));
        assertThat(tests.failed()
                        .list()
                        .get(0)
                        .getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow())
                .hasMessageContainingAll(LOST, ".loses(");
    }

    @Test
    void beanAssertionWarnsAtShutdownAndFailsOnRequest(CapturedOutput output) {
        assertThatBean(Rooms.class).isDeterministicUnder(rooms -> rooms.reset().open = true);
        assertThat(output).contains(LOST);

        assertThatThrownBy(() -> assertThatBean(Rooms.class)
                        .withProperties(FAIL)
                        .isDeterministicUnder(rooms -> rooms.reset().open = true))
                .hasMessageContaining(LOST);
    }

    @Test
    void propertyDisablesTheWatch(CapturedOutput output) {
        assertThatBean(Rooms.class)
                .withProperties("raftify.lost-changes.enabled=false")
                .isDeterministicUnder(rooms -> rooms.reset().open = true);

        assertThat(output).doesNotContain(LOST);
    }

    @Disabled("The enclosing test runs this example")
    @ReplicatedBeanTest(beans = Rooms.class, properties = FAIL)
    @DirtiesContext
    static class OneMember {

        @Test
        @DirtiesContext
        void loses(@Autowired Rooms rooms) {
            rooms.reset().open = true;
        }

        @Test
        void saves(@Autowired Rooms rooms) {
            Rooms.Room room = rooms.reset();
            room.open = true;
            rooms.save(room);
        }
    }

    @Disabled("The enclosing test runs this example")
    @RaftClusterTest(
            nodes = 2,
            classes = {StockApplication.class, Rooms.class},
            properties = FAIL)
    static class Cluster {

        @Test
        void loses(RaftCluster cluster) {
            cluster.leader().bean(Rooms.class).reset().open = true;
        }

        @Test
        void savesThroughAnotherMember(RaftCluster cluster) {
            Rooms.Room room = cluster.leader().bean(Rooms.class).reset();
            room.open = true;
            cluster.follower().bean(Rooms.class).save(room);
        }
    }
}
