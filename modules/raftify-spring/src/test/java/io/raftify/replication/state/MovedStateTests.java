package io.raftify.replication.state;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.RetiredBean;
import io.raftify.replication.StoredMap;
import io.raftify.replication.StreamedState;
import io.raftify.replication.TestParts;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;

/** Versions of an application in which a bean was renamed, or a field has moved to another bean. */
@NullMarked
class MovedStateTests {

    interface Office {

        void sell(int seat);

        List<Integer> sold();
    }

    abstract static class Selling implements Office {

        abstract Map<Integer, String> seats();

        @Override
        @ReplicatedCommand("office.sell")
        public void sell(int seat) {
            seats().put(seat, "ann");
        }

        @Override
        @ReplicatedQuery
        public List<Integer> sold() {
            return List.copyOf(seats().keySet());
        }
    }

    static class Theatre extends Selling {

        @ReplicatedState
        private final Map<Integer, String> seats = StoredMap.create();

        @Override
        Map<Integer, String> seats() {
            return seats;
        }
    }

    @Formerly("theatre")
    static class Venue extends Theatre {}

    static class Ledger extends Selling {

        @ReplicatedState(formerly = "theatre.seats")
        private final Map<Integer, String> places = new TreeMap<>();

        @Override
        Map<Integer, String> seats() {
            return places;
        }
    }

    static class Cache implements StreamedState {

        private byte[] content = {};

        @ReplicatedCommand("cache.set")
        public void set(byte[] value) {
            content = value;
        }

        @ReplicatedQuery
        public byte[] get() {
            return content;
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] captured = content;
            return out -> out.write(captured);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            content = in.readAllBytes();
        }
    }

    @Formerly("cache")
    static class RenamedCache extends Cache {}

    static class Counter {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.add")
        public int add() {
            return ++count;
        }
    }

    @Formerly("theatre")
    static class RivalBean extends Counter {}

    @Formerly(" ")
    static class Nameless extends Counter {}

    static class RivalField extends Counter {

        @ReplicatedState(formerly = "theatre.seats")
        final Map<Integer, String> taken = new TreeMap<>();
    }

    static class Malformed extends Counter {

        @ReplicatedState(formerly = "theatre.")
        final Map<Integer, String> taken = new TreeMap<>();
    }

    private byte[] snapshot = {};

    @Test
    void renamedBeanTakesItsStateAlongAndBack() {
        sellInEach(List.of(
                app("theatre", Theatre.class),
                app("venue", Venue.class),
                app("hall", Venue.class),
                app("theatre", Theatre.class),
                app("theatre", Theatre.class)));
    }

    @Test
    void fieldMovesToAnotherBeanAndBack() {
        sellInEach(List.of(
                app("theatre", Theatre.class),
                app("ledger", Ledger.class),
                app("ledger", Ledger.class),
                app("theatre", Theatre.class),
                app("theatre", Theatre.class),
                app("ledger", Ledger.class).withBean("theatre", Counter.class),
                app("theatre", Theatre.class),
                app("venue", Venue.class),
                app("ledger", Ledger.class).withBean(RetiredBean.class, () -> new RetiredBean("theatre"))));
    }

    @Test
    void streamedStateFollowsARenamedBean() {
        deploy(
                app("cache", Cache.class),
                context -> context.getBean(Cache.class).set(new byte[] {1}));
        deploy(app("store", RenamedCache.class), context -> {
            assertThat(context.getBean(Cache.class).get()).containsExactly(1);
            context.getBean(Cache.class).set(new byte[] {2});
        });
        deploy(
                app("cache", Cache.class),
                context -> assertThat(context.getBean(Cache.class).get()).containsExactly(2));
    }

    @Test
    void undeclaredChangeNamesTheDeclaration() {
        sellInEach(List.of(app("theatre", Theatre.class)));

        for (ApplicationContextRunner undeclared :
                List.of(app("venue", Theatre.class), app("venue", Theatre.class).withBean("theatre", Counter.class))) {
            undeclared.run(context -> assertThatThrownBy(
                            () -> context.getBean(SingleMemberNode.class).restore(snapshot))
                    .isInstanceOf(UnsupportedEntryException.class)
                    .hasMessageContainingAll("@Formerly(\"theatre\")", "@ReplicatedState(formerly = \"theatre."));
        }
    }

    @Test
    void conflictingDeclarationsFailTheStart() {
        assertRejected(app("venue", Venue.class).withBean("theatre", Counter.class), "name of the bean 'theatre'");
        assertRejected(app("venue", Venue.class).withBean("rival", RivalBean.class), "could belong to either");
        assertRejected(app("theatre", Theatre.class).withBean("rival", RivalField.class), "field 'theatre.seats'");
        assertRejected(app("venue", Venue.class).withBean("rival", RivalField.class), "field 'venue.seats'");
        assertRejected(app("ledger", Ledger.class).withBean("rival", RivalField.class), "field 'ledger.places'");
        assertRejected(app("malformed", Malformed.class), "'bean.field'");
        assertRejected(app("nameless", Nameless.class), "without a name");
        assertRejected(
                app("venue", Venue.class).withBean(RetiredBean.class, () -> new RetiredBean("theatre")),
                "still in the application");
    }

    @Test
    void everyVersionComparesTheDigestsOfTheSameField() {
        List<FieldForm> forms = new ArrayList<>();
        for (ApplicationContextRunner version : List.of(
                app("theatre", Theatre.class),
                app("venue", Venue.class),
                app("hall", Venue.class),
                app("ledger", Ledger.class))) {
            version.run(context ->
                    forms.addAll(new StateDigests(TestParts.state(context.getBean(ReplicatedBeans.class))).forms()));
        }

        assertThat(forms)
                .hasSize(4)
                .allSatisfy(here -> assertThat(forms)
                        .allSatisfy(there -> assertThat(new CodeVersion(0, List.of(here)).successorOf(there))
                                .contains(here)));
    }

    private static ApplicationContextRunner app(String name, Class<?> bean) {
        return context().withBean(name, bean);
    }

    private static void assertRejected(ApplicationContextRunner app, String problem) {
        app.run(context -> assertThat(context).getFailure().hasStackTraceContaining(problem));
    }

    private void sellInEach(List<ApplicationContextRunner> versions) {
        List<Integer> expected = new ArrayList<>();
        for (ApplicationContextRunner version : versions) {
            deploy(version, context -> {
                Office office = context.getBean(Office.class);
                assertThat(office.sold()).isEqualTo(expected);
                expected.add(expected.size());
                office.sell(expected.size() - 1);
            });
        }
    }

    /** Starts a version from the last snapshot, uses it, and takes the next. */
    private void deploy(ApplicationContextRunner version, ContextConsumer<AssertableApplicationContext> use) {
        version.run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            if (snapshot.length > 0) {
                node.restore(snapshot);
            }
            use.accept(context);
            snapshot = node.writeSnapshot();
        });
    }
}
