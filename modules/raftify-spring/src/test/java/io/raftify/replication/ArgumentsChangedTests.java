package io.raftify.replication;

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
    void aCommandWhoseArgumentsChangedWithoutANewVersionIsReportedAndLeftToTheDecidingBuild(CapturedOutput output) {
        byte[] former = announced(Former.class);
        byte[] changed = announced(Changed.class);
        context(Changed.class).run(context -> {
            among(context, former, changed);

            assertThat(output)
                    .contains("n2 runs another build, with other parameters for the command 'tickets.sell' version 1")
                    .doesNotContain("n3 runs another build");
            assertThat(context.getBean(Changed.class).sell(new ChangedOrder(1, "ann", null)))
                    .isEqualTo(1);
        });
    }

    @Test
    void aPeerThatHasReturnedWithThisBuildHoldsNoCommandBackWhileTheListenersAreBehind() {
        byte[] former = announced(Former.class);
        byte[] next = announced(NextVersion.class, ChannelIsNew.class);
        context(NextVersion.class, ChannelIsNew.class).run(context -> {
            among(context, former, next);

            node(context).announcedQuietlyBy("n2", CommandAdmission.BUILD, next);

            assertThat(context.getBean(NextVersion.class).sell(new ChangedOrder(1, "ann", null)))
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
            assertThat(output).doesNotContain("with other parameters");
        });
    }

    @Test
    void aNewVersionWithAnUpcasterIsAnotherMatter() {
        byte[] former = announced(Former.class);
        context(NextVersion.class, ChannelIsNew.class).run(context -> {
            among(context, former, former);
            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(() -> context.getBean(NextVersion.class).sell(new ChangedOrder(1, "ann", null)))
                    .withMessageContaining("command 'tickets.sell' version 2");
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
