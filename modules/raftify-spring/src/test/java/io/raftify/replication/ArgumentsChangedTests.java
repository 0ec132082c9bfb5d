package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.testnode.SingleMemberNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ResolvableType;
import org.springframework.stereotype.Component;

/** Two builds that call a command by one name and version, and mean two different ones. */
@ExtendWith(OutputCaptureExtension.class)
class ArgumentsChangedTests {

    @Test
    void aCommandWhoseArgumentsChangedWithoutANewVersionIsHeldBackAndReportedUntilTheBuildsAgree(
            CapturedOutput output) {
        byte[] former = announced(Former.class);
        byte[] changed = announced(Changed.class);
        context(Changed.class).run(context -> {
            Changed tickets = context.getBean(Changed.class);
            assertThat(tickets.sell(new ChangedOrder(1, "ann", null)))
                    .as("nobody else was heard of: it is applied, and so allowed")
                    .isEqualTo(1);
            among(context, former, changed);

            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(() -> tickets.sell(new ChangedOrder(2, "bob", "web")))
                    .withMessageContaining("command 'tickets.sell'")
                    .withMessageContaining("takes other arguments on n2")
                    .withMessageContaining("({buyer: java.lang.String, channel: java.lang.String, seat: int})")
                    .withMessageContaining("Count its version up")
                    .withMessageContaining("CommandUpcaster")
                    .satisfies(refused -> assertThat(refused.lacking()).containsExactly("n2"));
            assertThat(commands(node(context))).hasSize(1);
            assertThat(tickets.count()).as("a command that did not change").isEqualTo(1);
            assertThat(output).contains("The command 'tickets.sell' version 1 takes other arguments on n2 than here");

            assertThat(node(context).warnings().get("argumentsDiffer")).contains("'tickets.sell'", "n2");

            node(context).announcedBy("n2", CommandAdmission.BUILD, changed);
            assertThat(node(context).warnings()).doesNotContainKey("argumentsDiffer");
            assertThat(tickets.sell(new ChangedOrder(2, "bob", "web"))).isEqualTo(2);
        });
        context(Former.class).run(context -> {
            among(context, former, changed);
            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .as("the former build's calls would be misread there")
                    .isThrownBy(() -> context.getBean(Former.class).sell(new Order(1, "ann")))
                    .satisfies(refused -> assertThat(refused.lacking()).containsExactly("n3"));
        });
    }

    @Test
    void aPeerThatHasReturnedWithThisBuildHoldsNoCommandBackWhileTheListenersAreBehind() {
        byte[] former = announced(Former.class);
        byte[] changed = announced(Changed.class);
        context(Changed.class).run(context -> {
            among(context, former, changed);

            node(context).announcedQuietlyBy("n2", CommandAdmission.BUILD, changed);

            assertThat(context.getBean(Changed.class).sell(new ChangedOrder(1, "ann", null)))
                    .isEqualTo(1);
        });
    }

    @Test
    void aCommandThatIsWrittenAsBeforeIsNotHeldBackWhateverItsClassesAreCalledNow(CapturedOutput output) {
        byte[] former = announced(Former.class);
        context(Refactored.class).run(context -> {
            among(context, former, former);

            assertThat(context.getBean(Refactored.class).sell(new RenamedOrder("ann", 1), null))
                    .isEqualTo(1);
            assertThat(output).doesNotContain("takes other arguments");
        });
    }

    @Test
    void aNewVersionWithAnUpcasterIsAnotherMatter() {
        byte[] former = announced(Former.class);
        context(NextVersion.class, ChannelIsNew.class).run(context -> {
            among(context, former, former);
            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(() -> context.getBean(NextVersion.class).sell(new ChangedOrder(1, "ann", null)))
                    .withMessageContaining("command 'tickets.sell' version 2")
                    .withMessageNotContaining("takes other arguments");
        });
    }

    @Test
    void theWordsSayHowValuesAreWrittenAndNotWhatTheirClassesAreCalled() {
        assertThat(WrittenForms.words(Order.class))
                .isEqualTo(WrittenForms.words(RenamedOrder.class))
                .isEqualTo("{buyer: java.lang.String, seat: int}");
        assertThat(WrittenForms.words(ResolvableType.forClassWithGenerics(List.class, Tree.class)
                        .getType()))
                .isEqualTo("java.util.List<{children: java.util.List<itself1>, size: one of [LARGE, SMALL]}>");
        assertThat(WrittenForms.words(int.class)).isNotEqualTo(WrittenForms.words(Integer.class));
        assertThat(WrittenForms.words(Twice.class))
                .as("the same class beside itself is not within itself")
                .isEqualTo(
                        "{first: {buyer: java.lang.String, seat: int}[], second: {buyer: java.lang.String, seat: int}}");
    }

    private static byte[] announced(Class<?>... build) {
        byte[][] announced = new byte[1][];
        context(build).run(context -> announced[0] = node(context).announced("n1", CommandAdmission.BUILD));
        return announced[0];
    }

    private static void among(AssertableApplicationContext context, byte[] n2, byte[] n3) {
        node(context).announcedBy("n2", CommandAdmission.BUILD, n2);
        node(context).announcedBy("n3", CommandAdmission.BUILD, n3);
        node(context).seenAs(TestStatus.with(true, List.of(TestStatus.peer("n2", true), TestStatus.peer("n3", true))));
    }

    private static SingleMemberNode node(AssertableApplicationContext context) {
        return context.getBean(SingleMemberNode.class);
    }

    record Order(int seat, String buyer) {}

    record RenamedOrder(String buyer, int seat) {}

    record ChangedOrder(int seat, String buyer, @Nullable String channel) {}

    enum Size {
        SMALL,
        LARGE
    }

    record Tree(Size size, List<Tree> children) {}

    record Twice(Order[] first, Order second) {}

    @Component("tickets")
    static class Former {

        @ReplicatedState
        private final Map<Integer, String> sold = new TreeMap<>();

        @ReplicatedCommand("tickets.sell")
        public int sell(Order order) {
            sold.put(order.seat(), order.buyer());
            return sold.size();
        }

        @ReplicatedCommand("tickets.count")
        public int count() {
            return sold.size();
        }
    }

    @Component("tickets")
    static class Changed {

        @ReplicatedState
        private final Map<Integer, String> sold = new TreeMap<>();

        @ReplicatedCommand("tickets.sell")
        public int sell(ChangedOrder order) {
            sold.put(order.seat(), order.buyer() + order.channel());
            return sold.size();
        }

        @ReplicatedCommand("tickets.count")
        public int count() {
            return sold.size();
        }
    }

    @Component("tickets")
    static class Refactored {

        @ReplicatedState
        private final Map<Integer, String> sold = new TreeMap<>();

        @ReplicatedCommand("tickets.sell")
        public int sell(RenamedOrder order, @Nullable CommandContext context) {
            sold.put(order.seat(), order.buyer());
            return sold.size();
        }

        @ReplicatedCommand("tickets.count")
        public int count() {
            return sold.size();
        }
    }

    @Component("tickets")
    static class NextVersion {

        @ReplicatedState
        private final Map<Integer, String> sold = new TreeMap<>();

        @ReplicatedCommand(value = "tickets.sell", version = 2)
        public int sell(ChangedOrder order) {
            sold.put(order.seat(), order.buyer() + order.channel());
            return sold.size();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ChannelIsNew {

        @Bean
        CommandUpcaster upcaster() {
            return new CommandUpcaster("tickets.sell", 1, same -> same);
        }
    }
}
