package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static io.raftify.replication.ReplicationTestSupport.warning;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.ArrayUtils;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import reactor.core.Exceptions;

/** Half of an inner command never stays, even if a library hides its write or its exception from the analysis. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class HiddenWriteTests {

    static final class No extends RuntimeException {

        private static final long serialVersionUID = 1;
    }

    static final class Quiet extends RuntimeException {

        private static final long serialVersionUID = 1;

        Quiet() {
            super("refused", null, false, false);
        }
    }

    static class Account {

        private long balance;
        private final List<String> notes = new ArrayList<>();

        Account() {}

        Account(long balance) {
            this.balance = balance;
        }

        long balance() {
            return balance;
        }

        void take() {
            if (balance == 0) {
                throw new No();
            }
            balance--;
        }

        void overdraw() {
            balance -= 10;
            if (balance < 0) {
                throw new No();
            }
        }
    }

    record Money(String currency) implements Comparable<Money> {

        @Override
        public int compareTo(Money other) {
            if (!currency.equals(other.currency)) {
                throw new No();
            }
            return 0;
        }
    }

    static class Inner {

        @ReplicatedState
        private final Map<String, Account> accounts =
                new TreeMap<>(Map.of("a", new Account(5), "empty", new Account(0)));

        @ReplicatedState
        private final Map<String, List<String>> lists = new TreeMap<>(Map.of("a", new ArrayList<>()));

        @ReplicatedState
        private final List<String> rows = new ArrayList<>();

        @ReplicatedState
        private final List<Money> prices = new ArrayList<>(List.of(new Money("EUR")));

        @ReplicatedState
        private int[] numbers = {1, 2, 3};

        private final List<Consumer<String>> rules = List.of(row -> {
            if (!row.isEmpty()) {
                throw new No();
            }
        });

        @ReplicatedCommand("inner.methodReference")
        public void methodReference() {
            Stream.of("a", "empty").map(accounts::get).forEach(Account::take);
        }

        @ReplicatedCommand("inner.optional")
        public void optional() {
            Optional.of("a").map(accounts::get).orElseThrow().overdraw();
        }

        @ReplicatedCommand("inner.grouped")
        public void grouped() {
            accounts.values().stream()
                    .collect(Collectors.groupingBy(Account::balance, TreeMap::new, Collectors.toList()))
                    .lastEntry()
                    .getValue()
                    .get(0)
                    .overdraw();
        }

        @ReplicatedCommand("inner.mapped")
        public void mapped() {
            accounts.values().stream()
                    .collect(Collectors.toMap(Account::balance, account -> account))
                    .get(5L)
                    .overdraw();
        }

        @ReplicatedCommand("inner.maximum")
        public void maximum() {
            Collections.max(accounts.values(), Comparator.comparingLong(Account::balance))
                    .overdraw();
        }

        @ReplicatedCommand("inner.listOfMaximum")
        public void listOfMaximum() {
            Collections.max(accounts.values(), Comparator.comparingLong(Account::balance))
                    .notes
                    .add("half");
            refuse();
        }

        @ReplicatedCommand("inner.nestedList")
        public void nestedList() {
            Optional.of("a").map(lists::get).orElseThrow().add("half");
            refuse();
        }

        @ReplicatedCommand("inner.filledByLambda")
        public void filledByLambda() {
            List<Account> picked = new ArrayList<>();
            List.of("a").forEach(id -> picked.add(accounts.get(id)));
            picked.get(0).overdraw();
        }

        @ReplicatedCommand("inner.fallback")
        public void fallback() {
            Optional.<Account>empty().orElseGet(() -> accounts.get("a")).overdraw();
        }

        @ReplicatedCommand("inner.arrayCopy")
        public void arrayCopy() {
            System.arraycopy(numbers, 1, numbers, 0, 2);
            refuse();
        }

        @ReplicatedCommand("inner.otherLibrary")
        public void otherLibrary() {
            ArrayUtils.reverse(numbers);
            refuse();
        }

        @ReplicatedCommand("inner.storedLambdas")
        public void storedLambdas() {
            rows.add("half");
            for (Consumer<String> rule : rules) {
                rule.accept("a");
            }
        }

        @ReplicatedCommand("inner.storedLambdaInLibrary")
        public void storedLambdaInLibrary() {
            rows.add("half");
            rows.forEach(rules.get(0));
        }

        @ReplicatedCommand("inner.sorted")
        public void sorted() {
            prices.add(new Money("USD"));
            Collections.sort(prices);
        }

        @ReplicatedCommand("inner.translated")
        public void translated() {
            rows.add("half");
            try {
                Collections.unmodifiableList(rows).add("a");
            } catch (UnsupportedOperationException fixed) {
                throw new No();
            }
        }

        @ReplicatedCommand("inner.unknownException")
        public void unknownException() {
            rows.add("half");
            try {
                rows.iterator().remove();
            } catch (IllegalStateException early) {
                throw new No();
            }
        }

        @ReplicatedCommand("inner.sortedSet")
        public void sortedSet() {
            rows.add("half");
            var unused = new TreeSet<>(prices).contains(new Money("USD"));
        }

        @Deterministic("the future is complete")
        @ReplicatedCommand("inner.joinAfterWrite")
        public void joinAfterWrite() {
            CompletableFuture<String> refusal = CompletableFuture.failedFuture(new No());
            rows.add("half");
            rows.add(refusal.join());
        }

        @ReplicatedCommand("inner.entity")
        public void entity() {
            Optional.of("empty").map(accounts::get).orElseThrow().take();
        }

        @ReplicatedCommand("inner.missing")
        public void missing() {
            Optional.of("none").map(accounts::get).orElseThrow(No::new).take();
        }

        @ReplicatedCommand("inner.withoutStackTrace")
        public void withoutStackTrace() {
            if (rows.isEmpty()) {
                throw new Quiet();
            }
            rows.clear();
        }

        @ReplicatedCommand("inner.newEntities")
        public void newEntities() {
            List<Account> opened = new ArrayList<>();
            opened.add(new Account(1));
            for (Account account : opened) {
                account.overdraw();
            }
            rows.clear();
        }

        @ReplicatedCommand("inner.copyOfArray")
        public void copyOfArray() {
            int[] copy = new int[3];
            System.arraycopy(numbers, 0, copy, 0, 3);
            refuse();
            numbers[0] = copy[1];
        }

        @ReplicatedCommand("inner.rulesFirst")
        public void rulesFirst() {
            for (Consumer<String> rule : rules) {
                rule.accept("a");
            }
            rows.add("a");
        }

        @ReplicatedCommand("inner.arithmetic")
        public void arithmetic() {
            if (rows.isEmpty()) {
                throw new ArithmeticException("limit");
            }
            rows.clear();
        }

        @ReplicatedCommand("inner.factory")
        public void factory() {
            if (rows.isEmpty()) {
                throw Exceptions.failWithOverflow("full");
            }
            rows.clear();
        }

        @Deterministic("the future is complete")
        @ReplicatedCommand("inner.join")
        public void join() {
            CompletableFuture<String> refusal = CompletableFuture.failedFuture(new No());
            rows.add(refusal.join());
        }

        @ReplicatedQuery
        public String show() {
            Account account = accounts.get("a");
            return account.balance + " " + account.notes + lists + rows + prices.size() + Arrays.toString(numbers);
        }

        private void refuse() {
            if (!accounts.isEmpty()) {
                throw new No();
            }
        }
    }

    abstract static class Caller {

        @ReplicatedState
        private int caught;

        protected final Inner inner;

        Caller(Inner inner) {
            this.inner = inner;
        }

        @ReplicatedQuery
        public int caught() {
            return caught;
        }

        protected void attempt(Runnable action) {
            try {
                action.run();
            } catch (RuntimeException refused) {
                caught++;
            }
        }
    }

    /** The startup check sees that each inner command fails after a write. */
    static class Reported extends Caller {

        Reported(Inner inner) {
            super(inner);
        }

        @ReplicatedCommand("outer.methodReference")
        public void methodReference() {
            attempt(inner::methodReference);
        }

        @ReplicatedCommand("outer.optional")
        public void optional() {
            attempt(inner::optional);
        }

        @ReplicatedCommand("outer.grouped")
        public void grouped() {
            attempt(inner::grouped);
        }

        @ReplicatedCommand("outer.mapped")
        public void mapped() {
            attempt(inner::mapped);
        }

        @ReplicatedCommand("outer.maximum")
        public void maximum() {
            attempt(inner::maximum);
        }

        @ReplicatedCommand("outer.listOfMaximum")
        public void listOfMaximum() {
            attempt(inner::listOfMaximum);
        }

        @ReplicatedCommand("outer.nestedList")
        public void nestedList() {
            attempt(inner::nestedList);
        }

        @ReplicatedCommand("outer.filledByLambda")
        public void filledByLambda() {
            attempt(inner::filledByLambda);
        }

        @ReplicatedCommand("outer.fallback")
        public void fallback() {
            attempt(inner::fallback);
        }

        @ReplicatedCommand("outer.arrayCopy")
        public void arrayCopy() {
            attempt(inner::arrayCopy);
        }

        @ReplicatedCommand("outer.otherLibrary")
        public void otherLibrary() {
            attempt(inner::otherLibrary);
        }

        @ReplicatedCommand("outer.storedLambdas")
        public void storedLambdas() {
            attempt(inner::storedLambdas);
        }

        @ReplicatedCommand("outer.storedLambdaInLibrary")
        public void storedLambdaInLibrary() {
            attempt(inner::storedLambdaInLibrary);
        }

        @ReplicatedCommand("outer.sorted")
        public void sorted() {
            attempt(inner::sorted);
        }

        @ReplicatedCommand("outer.translated")
        public void translated() {
            attempt(inner::translated);
        }

        @ReplicatedCommand("outer.unknownException")
        public void unknownException() {
            attempt(inner::unknownException);
        }
    }

    /** Only the exception shows that it may follow a write. */
    static class Unreported extends Caller {

        Unreported(Inner inner) {
            super(inner);
        }

        @ReplicatedCommand("outer.sortedSet")
        public void sortedSet() {
            attempt(inner::sortedSet);
        }

        @ReplicatedCommand("outer.joinAfterWrite")
        public void joinAfterWrite() {
            attempt(inner::joinAfterWrite);
        }
    }

    /** Each inner command refuses before it writes. */
    static class Correct extends Caller {

        Correct(Inner inner) {
            super(inner);
        }

        @ReplicatedCommand("outer.entity")
        public void entity() {
            attempt(inner::entity);
        }

        @ReplicatedCommand("outer.missing")
        public void missing() {
            attempt(inner::missing);
        }

        @ReplicatedCommand("outer.withoutStackTrace")
        public void withoutStackTrace() {
            attempt(inner::withoutStackTrace);
        }

        @ReplicatedCommand("outer.newEntities")
        public void newEntities() {
            attempt(inner::newEntities);
        }

        @ReplicatedCommand("outer.copyOfArray")
        public void copyOfArray() {
            attempt(inner::copyOfArray);
        }

        @ReplicatedCommand("outer.rulesFirst")
        public void rulesFirst() {
            attempt(inner::rulesFirst);
        }

        @ReplicatedCommand("outer.arithmetic")
        public void arithmetic() {
            attempt(inner::arithmetic);
        }

        @ReplicatedCommand("outer.factory")
        public void factory() {
            attempt(inner::factory);
        }

        @ReplicatedCommand("outer.join")
        public void join() {
            attempt(inner::join);
        }
    }

    @Test
    void aFailureAfterAHiddenWriteIsReportedAndFailsTheOuterCommand(CapturedOutput output) {
        assertThat(warning(context(Inner.class, Reported.class))).isNotEmpty();
        assertThat(output.getAll())
                .contains(commandsOf(Reported.class).stream()
                        .map(command -> "inside Reported." + command.getName() + "()")
                        .toList());

        callAll(Reported.class, false);
    }

    @Test
    void aFailureThatTheCheckCannotPlaceFailsTheOuterCommand() {
        callAll(Unreported.class, false);
    }

    @Test
    void aRefusalBeforeTheFirstWriteCanBeCaught() {
        assertThat(findings(context(Inner.class, Correct.class))).isEmpty();

        callAll(Correct.class, true);
    }

    private static void callAll(Class<? extends Caller> type, boolean catches) {
        context(Inner.class, type).run(context -> {
            Caller outer = context.getBean(type);
            Inner inner = context.getBean(Inner.class);
            SoftAssertions softly = new SoftAssertions();
            for (Method command : commandsOf(type)) {
                String before = inner.show();
                int caught = outer.caught();
                Throwable thrown = catchThrowable(() -> command.invoke(outer));

                softly.assertThat(thrown == null)
                        .as("%s returns", command.getName())
                        .isEqualTo(catches);
                softly.assertThat(outer.caught() - caught).as(command.getName()).isEqualTo(catches ? 1 : 0);
                softly.assertThat(inner.show()).as(command.getName()).isEqualTo(before);
            }
            softly.assertAll();
        });
    }

    private static List<Method> commandsOf(Class<?> bean) {
        return Stream.of(bean.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                .toList();
    }
}
