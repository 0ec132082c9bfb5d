package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.upgrade.PeerNames;
import io.raftify.testnode.SingleMemberNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;

/** What a field begins with may differ between members and builds; what the state is may not. */
class FirstValuesTests {

    @Test
    void allMembersBeginWithWhatTheProposerOfTheFirstCommandBeganWith() {
        List<byte[]> log = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        context(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.sell("pen");
            shop.sell("ink");
            log.addAll(node(context).entries());
            seen.add(shop.describe());
        });
        context(Shop.class).run(context -> {
            log.forEach(entry -> node(context).arrives(entry).join());
            seen.add(context.getBean(Shop.class).describe());
        });

        assertThat(seen.get(1)).isEqualTo(seen.get(0)).contains("pen=1");
        assertThat(log.get(1)).as("once is enough").hasSizeLessThan(log.get(0).length);
    }

    @Test
    void aBuildThatBeginsWithAnotherValueDoesNotChangeWhatWasApplied() {
        List<byte[]> log = new ArrayList<>();
        context().withBean("limits", Limits.class).run(context -> {
            assertThat(context.getBean(Limits.class).take()).isEqualTo(99);
            log.addAll(node(context).entries());
        });

        context().withBean("limits", HigherLimits.class).run(context -> {
            log.forEach(entry -> node(context).arrives(entry).join());
            assertThat(context.getBean(HigherLimits.class).left()).isEqualTo(99);
        });
    }

    @Test
    void beforeTheFirstCommandAQueryIsRefusedWhereMembersWouldAnswerDifferently() {
        context(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);
            assertThat(shop.describe()).as("as far as is known").isNotEmpty();
            another(context, "firstValuesTests.Shop.id");

            assertThatThrownBy(shop::describe)
                    .isInstanceOf(ReadUnavailableException.class)
                    .hasMessageContaining("'firstValuesTests.Shop.id' begins with another value on n2");

            shop.sell("pen");
            assertThat(shop.describe()).contains("pen=1");
        });
    }

    @Test
    void aFieldThatCameWithABuildAndBeginsDifferentlyIsNamedBeforeItIsUsed() {
        List<byte[]> snapshot = new ArrayList<>();
        context().withBean("limits", Limits.class).run(context -> {
            context.getBean(Limits.class).take();
            snapshot.add(node(context).writeSnapshot());
        });
        context().withBean("limits", LimitsWithATime.class).run(context -> {
            node(context).restore(snapshot.get(0));
            LimitsWithATime limits = context.getBean(LimitsWithATime.class);
            assertThat(limits.take()).as("as far as is known").isEqualTo(98);
            another(context, "limits.left");
            assertThat(limits.take()).as("of a field that was restored").isEqualTo(97);

            another(context, "limits.since");

            assertThatThrownBy(limits::take)
                    .isInstanceOf(UnsupportedCommandException.class)
                    .hasMessageContaining("'limits.since' begins with another value on n2");
        });
    }

    /** Another member has the same fields, and begins with another value in one of them. */
    private static void another(AssertableApplicationContext context, String field) {
        node(context)
                .announcedBy(
                        "n2",
                        CommandAdmission.FIRST_VALUES,
                        PeerNames.toBytes(new TreeMap<>(Map.of(field, "another"))));
    }

    private static SingleMemberNode node(AssertableApplicationContext context) {
        return context.getBean(SingleMemberNode.class);
    }

    static class Shop {

        @ReplicatedState
        private UUID id = UUID.randomUUID();

        @ReplicatedState
        private Instant opened = Instant.now();

        @ReplicatedState
        private final Map<String, Integer> sold = new HashMap<>();

        @ReplicatedCommand("shop.sell")
        public void sell(String what) {
            sold.merge(what, 1, Integer::sum);
        }

        @ReplicatedQuery
        public String describe() {
            return id + " " + opened + " " + sold;
        }
    }

    static class Limits {

        @ReplicatedState
        int left = 100;

        @ReplicatedCommand("limits.take")
        public int take() {
            return --left;
        }
    }

    static class HigherLimits {

        @ReplicatedState
        int left = 200;

        @ReplicatedCommand("limits.take")
        public int take() {
            return --left;
        }

        @ReplicatedQuery
        public int left() {
            return left;
        }
    }

    static class LimitsWithATime extends Limits {

        @ReplicatedState
        Instant since = Instant.now();
    }
}
