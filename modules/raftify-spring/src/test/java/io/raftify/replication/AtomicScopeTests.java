package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.copying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.support.Proxies;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.util.Assert;

@NullMarked
class AtomicScopeTests {

    private static final List<String> KNOWN_ROUTES = List.of(
            "Nested",
            "Query",
            "Plain",
            "Helper",
            "Iface",
            "Reference",
            "Callback",
            "Record",
            "Constant",
            "Injected",
            "Container",
            "Default",
            "Anonymous",
            "Captured");
    private static final List<String> UNKNOWN_ROUTES =
            List.of("Provider", "Lazy", "Global", "Event", "Lambda", "List", "Reflection", "Late");

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void everyRouteToAnotherBeanIsRolledBack(int level) {
        context(Routes.class, Other.class, Helper.class, Bank.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(level);
            Routes routes = context.getBean(Routes.class);
            Other other = target(context, Other.class);
            Globals.other = other;
            target(context, Routes.class).late = other;
            for (String route : Stream.concat(KNOWN_ROUTES.stream(), UNKNOWN_ROUTES.stream())
                    .toList()) {
                assertThatThrownBy(() -> Routes.class.getMethod("via" + route).invoke(routes), route)
                        .hasRootCauseMessage("rolled back");
                assertThat(other.numbers).as(route).isEmpty();
                assertThat(target(context, Routes.class).text).as(route).isEmpty();
                assertThat(lastScope(context))
                        .as(route)
                        .isEqualTo(level == 4 && KNOWN_ROUTES.contains(route) ? List.of("Other", "Routes") : List.of());
            }
        });
    }

    @Test
    void unreachableStateIsNotCopiedFromLevelTwoOn() {
        copying(Bank.class, Other.class, Archive.class, Owner.class).run(context -> {
            Bank bank = context.getBean(Bank.class);
            Archive archive = target(context, Archive.class);
            bank.book("a", 5, Mode.QUIET);
            byte[] ofLevelOne =
                    last(context).toBuilder().clearRollbackScope().build().toByteArray();
            int snapshots = archive.snapshots;
            assertThatThrownBy(() -> bank.book("a", -9, Mode.LOUD)).hasMessageContaining("overdrawn");
            assertThat(bank.describe()).isEqualTo("{a=Account[balance=5]} {a=5} 1 1");
            assertThat(lastScope(context)).containsExactly("Bank");
            assertThat(archive.snapshots).isEqualTo(snapshots);

            assertThatThrownBy(context.getBean(Archive.class)::append).hasMessage("rolled back");
            assertThat(lastScope(context)).containsExactly("Archive");
            assertThat(archive.data).isEmpty();

            context.getBean(SingleMemberNode.class).setFormatLevel(1);
            context.getBean(SingleMemberNode.class).arrives(ofLevelOne).join();
            assertThat(archive.snapshots).isEqualTo(snapshots + 2);
        });
    }

    @Test
    void objectThatAnEarlierCommandSharedStaysShared() {
        copying(Owner.class, Borrower.class, Index.class, Bank.class).run(context -> {
            context.getBean(Borrower.class).borrow();
            assertThatThrownBy(context.getBean(Owner.class)::change).hasMessage("rolled back");
            assertThat(lastScope(context)).containsExactly("Borrower", "Index", "Owner");
            Owner owner = target(context, Owner.class);
            Borrower borrower = target(context, Borrower.class);
            assertThat(owner.tally).isSameAs(borrower.tallies.get(0)).isSameAs(target(context, Index.class).cached);
            assertThat(owner.tally.count).isZero();
            assertThat(owner.names).isSameAs(borrower.lists.get(0)).isEmpty();
        });
    }

    @Test
    void undoLogKeepsTheVeryObjectsThatBeansShare() {
        context(Owner.class, Borrower.class, Index.class, Bank.class).run(context -> {
            context.getBean(Borrower.class).borrow();
            Owner owner = target(context, Owner.class);
            Tally tally = owner.tally;

            assertThatThrownBy(context.getBean(Owner.class)::change).hasMessage("rolled back");

            Borrower borrower = target(context, Borrower.class);
            assertThat(tally).isSameAs(owner.tally).isSameAs(borrower.tallies.get(0));
            assertThat(tally).isSameAs(target(context, Index.class).cached);
            assertThat(tally.count).isZero();
            assertThat(owner.names).isSameAs(borrower.lists.get(0)).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void streamedStateOutsideItsBeanIsRolledBack(int level) {
        context(Routes.class, Other.class, Helper.class, GlobalArchive.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(level);
            assertThatThrownBy(context.getBean(Routes.class)::countGlobally).hasMessage("rolled back");
            assertThat(Globals.count).isZero();
        });
    }

    @Test
    void entryDecidesWhetherUnserializableStateFailsTheCommand() {
        copying(Bank.class, Other.class, Owner.class, Borrower.class).run(context -> {
            context.getBean(Bank.class).book("a", 1, Mode.QUIET);
            CommandEnvelope entry = last(context);
            target(context, Borrower.class).lists.add(Collections.synchronizedList(new ArrayList<>()));

            assertThat(fails(context, entry.toBuilder())).isFalse();
            assertThat(fails(context, entry.toBuilder().clearRollbackScope()))
                    .as("an earlier release's entry")
                    .isTrue();
            for (Class<?> extra : List.of(Other.class, Borrower.class)) {
                CommandEnvelope.Builder ofAnotherVersion = entry.toBuilder()
                        .setRollbackScope(
                                entry.getRollbackScope().toBuilder().addBeans(context.getBeanNamesForType(extra)[0]));
                assertThat(fails(context, ofAnotherVersion)).isEqualTo(extra == Borrower.class);
            }
        });
    }

    private static boolean fails(ApplicationContext context, CommandEnvelope.Builder entry) throws IOException {
        return CommandOutcome.parseFrom(context.getBean(SingleMemberNode.class)
                        .arrives(entry.build().toByteArray())
                        .join())
                .hasException();
    }

    private static CommandEnvelope last(ApplicationContext context) {
        List<CommandEnvelope> entries = commands(context.getBean(SingleMemberNode.class));
        return entries.get(entries.size() - 1);
    }

    private static List<String> lastScope(ApplicationContext context) {
        return last(context).getRollbackScope().getBeansList().stream()
                .map(name -> name.replaceAll(".*[.$]", ""))
                .toList();
    }

    private static <T> T target(ApplicationContext context, Class<T> type) {
        return type.cast(Proxies.target(context.getBean(type)));
    }

    private static void abort() {
        throw new IllegalStateException("rolled back");
    }

    record Account(long balance) {}

    record Ping() {}

    record Box(Printer printer) {}

    record Printer(Other other) {
        @Override
        public String toString() {
            other.plain();
            return "printed";
        }
    }

    enum Mode {
        QUIET,
        LOUD {
            @Override
            void apply(Other other) {
                other.plain();
            }
        };

        void apply(Other other) {}
    }

    interface Step {
        void go();

        default void goTwice() {
            go();
            go();
        }
    }

    record Helper(Other other) implements Step {
        @Override
        public void go() {
            other.plain();
        }

        @EventListener
        public void on(Ping ping) {
            other.add();
        }
    }

    static final class Globals {
        static Other other = new Other();
        static int count;

        private Globals() {}
    }

    static class Bank {
        private static final Logger log = LoggerFactory.getLogger(Bank.class);
        private static final Set<String> CLOSED = Set.of("z");

        @ReplicatedState
        private final StoredMap<String, Account> accounts = StoredMap.create();

        @ReplicatedState
        private final Map<String, Long> totals = new TreeMap<>();

        @ReplicatedState
        private final AtomicLong sequence = new AtomicLong();

        @ReplicatedState
        private int fees;

        @ReplicatedCommand(value = "book", atomic = true)
        public void book(String name, long amount, Mode mode) {
            Assert.isTrue(!CLOSED.contains(name), () -> name + " is closed");
            log.debug("Booking {}", sequence.incrementAndGet());
            fees += switch (mode) {
                case QUIET -> 1;
                case LOUD -> 2;
            };
            accounts.put(name, new Account(totals.merge(name, amount, Long::sum)));
            if (accounts.values().stream().mapToLong(Account::balance).sum() < 0) {
                throw new IllegalStateException("%s is overdrawn".formatted(name));
            }
        }

        @ReplicatedQuery
        public String describe() {
            return new TreeMap<>(accounts) + " " + totals + " " + sequence + " " + fees;
        }
    }

    static class Other {
        @ReplicatedState
        final List<Integer> numbers = new ArrayList<>();

        @ReplicatedCommand("add")
        public void add() {
            plain();
        }

        @ReplicatedQuery
        public List<List<Integer>> peek() {
            return List.of(numbers);
        }

        protected void plain() {
            plainBy(1);
        }

        protected void plainBy(int number) {
            numbers.add(number);
        }

        public List<Integer> lend() {
            return numbers;
        }
    }

    static class Routes {
        private final Other other;
        private final Other lazy;
        private final Helper helper;
        private final Step step;
        private final List<Step> steps;
        private final List<Integer> lent;
        private final Runnable lambda;
        private final ObjectProvider<Other> provider;
        private final ApplicationEventPublisher events;

        @Autowired
        Other injected = new Other();

        Other late = new Other();

        @ReplicatedState
        String text = "";

        Routes(Helper helper, @Lazy Other lazy, ObjectProvider<Other> provider, ApplicationEventPublisher events) {
            this.other = helper.other();
            this.lazy = lazy;
            this.helper = helper;
            this.step = helper;
            this.steps = List.of(helper);
            this.lent = other.lend();
            this.lambda = other::plain;
            this.provider = provider;
            this.events = events;
        }

        @ReplicatedCommand(value = "nested", atomic = true)
        public void viaNested() {
            other.add();
            abort();
        }

        @ReplicatedCommand(value = "query", atomic = true)
        public void viaQuery() {
            other.peek().get(0).add(1);
            abort();
        }

        @ReplicatedCommand(value = "plain", atomic = true)
        public void viaPlain() {
            other.plain();
            abort();
        }

        @ReplicatedCommand(value = "helper", atomic = true)
        public void viaHelper() {
            helper.go();
            abort();
        }

        @ReplicatedCommand(value = "iface", atomic = true)
        public void viaIface() {
            step.go();
            abort();
        }

        @ReplicatedCommand(value = "reference", atomic = true)
        public void viaReference() {
            List.of(1).forEach(other::plainBy);
            abort();
        }

        @ReplicatedCommand(value = "callback", atomic = true)
        public void viaCallback() {
            text = List.of(new Printer(other)).toString();
            abort();
        }

        @ReplicatedCommand(value = "record", atomic = true)
        public void viaRecord() {
            text = new Box(new Printer(other)).toString();
            abort();
        }

        @ReplicatedCommand(value = "constant", atomic = true)
        public void viaConstant() {
            Mode.LOUD.apply(other);
            abort();
        }

        @ReplicatedCommand(value = "injected", atomic = true)
        public void viaInjected() {
            injected.plain();
            abort();
        }

        @ReplicatedCommand(value = "container", atomic = true)
        public void viaContainer() {
            lent.add(1);
            abort();
        }

        @ReplicatedCommand(value = "default", atomic = true)
        public void viaDefault() {
            step.goTwice();
            abort();
        }

        @ReplicatedCommand(value = "anonymous", atomic = true)
        public void viaAnonymous() {
            List.of(1).forEach(new Consumer<Integer>() {
                @Override
                public void accept(Integer number) {
                    other.plainBy(number);
                }
            });
            abort();
        }

        @ReplicatedCommand(value = "captured", atomic = true)
        public void viaCaptured() {
            Step deferred = () -> other.plainBy(2);
            Optional.ofNullable(deferred).ifPresent(Step::goTwice);
            abort();
        }

        @ReplicatedCommand(value = "provider", atomic = true)
        public void viaProvider() {
            provider.getObject().plain();
            abort();
        }

        @ReplicatedCommand(value = "lazy", atomic = true)
        public void viaLazy() {
            lazy.plain();
            abort();
        }

        @ReplicatedCommand(value = "global", atomic = true)
        public void viaGlobal() {
            Globals.other.plain();
            abort();
        }

        @ReplicatedCommand(value = "event", atomic = true)
        public void viaEvent() {
            events.publishEvent(new Ping());
            abort();
        }

        @ReplicatedCommand(value = "lambda", atomic = true)
        public void viaLambda() {
            lambda.run();
            abort();
        }

        @ReplicatedCommand(value = "list", atomic = true)
        public void viaList() {
            steps.get(0).go();
            abort();
        }

        @ReplicatedCommand(value = "reflection", atomic = true)
        public void viaReflection() throws ReflectiveOperationException {
            Other.class.getMethod("add").invoke(other);
            abort();
        }

        @ReplicatedCommand(value = "late", atomic = true)
        public void viaLate() {
            late.plain();
            abort();
        }

        @ReplicatedCommand(value = "count", atomic = true)
        public void countGlobally() {
            Globals.count++;
            abort();
        }
    }

    static final class Tally {
        int count;
    }

    static class Owner {
        @ReplicatedState
        Tally tally = new Tally();

        @ReplicatedState
        final List<String> names = new ArrayList<>();

        public Tally tally() {
            return tally;
        }

        public List<String> names() {
            return names;
        }

        @ReplicatedCommand(value = "change", atomic = true)
        public void change() {
            tally.count++;
            names.add("name");
            abort();
        }
    }

    static class Borrower {
        private final Owner owner;

        @ReplicatedState
        final List<Tally> tallies = new ArrayList<>();

        @ReplicatedState
        final List<List<String>> lists = new ArrayList<>();

        Borrower(Owner owner) {
            this.owner = owner;
        }

        @ReplicatedCommand("borrow")
        public void borrow() {
            tallies.add(owner.tally());
            lists.add(owner.names());
        }
    }

    /** Derives its state from another bean's. */
    static class Index implements StreamedState {
        private final Owner owner;
        Tally cached;

        Index(Owner owner) {
            this.owner = owner;
            this.cached = owner.tally();
        }

        @ReplicatedCommand("index")
        public void index() {
            cached = owner.tally();
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {
            cached = owner.tally();
        }
    }

    static class Archive implements StreamedState {
        byte[] data = {};
        int snapshots;

        @ReplicatedCommand(value = "append", atomic = true)
        public void append() {
            data = Arrays.copyOf(data, data.length + 1);
            abort();
        }

        @Override
        public StateSnapshot snapshot() {
            snapshots++;
            byte[] fixed = data;
            return out -> out.write(fixed);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            data = in.readAllBytes();
        }
    }

    static class GlobalArchive implements StreamedState {
        @ReplicatedCommand("reset")
        public void reset() {
            Globals.count = 0;
        }

        @Override
        public StateSnapshot snapshot() {
            int fixed = Globals.count;
            return out -> out.write(fixed);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            Globals.count = in.read();
        }
    }
}
