package io.raftify.replication.scan;

import com.google.common.base.Preconditions;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredMap;
import io.raftify.replication.journal.Journal;
import java.io.StringReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.commons.lang3.Validate;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.Assert;
import org.springframework.util.ObjectUtils;
import reactor.core.publisher.Mono;

/** Commands that can fail on purpose after a write, and their correct neighbors. They are analyzed, but never run. */
@NullMarked
final class KeptChangesBeans {

    private KeptChangesBeans() {}

    static class Refused extends RuntimeException {

        private static final long serialVersionUID = 1;

        static Refused of(String id) {
            return new Refused();
        }
    }

    enum Tier {
        BASIC,
        GOLD
    }

    record Payment(String payee, long amount) {
        Payment {
            Assert.isTrue(amount > 0, "The amount must be positive.");
        }
    }

    static class Account {

        private long balance;
        private final List<String> notes = new ArrayList<>();

        long getBalance() {
            return balance;
        }

        void setBalance(long balance) {
            this.balance = balance;
        }

        List<String> getNotes() {
            return notes;
        }

        Account note(String text) {
            notes.add(text);
            return this;
        }

        void debit(long amount) {
            if (balance < amount) {
                throw new Refused();
            }
            balance -= amount;
        }

        boolean tryDebit(long amount) {
            if (balance < amount) {
                return false;
            }
            balance -= amount;
            return true;
        }

        void credit(long amount) {
            balance = Math.addExact(balance, amount);
        }
    }

    /** Its exception must not count for the loops over other collections. */
    static class Countdown implements Iterator<Integer> {

        private int rest = 3;

        @Override
        public boolean hasNext() {
            return rest > 0;
        }

        @Override
        public Integer next() {
            if (rest == 0) {
                throw new NoSuchElementException();
            }
            return rest--;
        }
    }

    static class Postings extends Journal<String> {}

    static class Accounts {

        @ReplicatedState
        private final Map<String, Account> rows = new LinkedHashMap<>();

        Optional<Account> findById(String id) {
            return Optional.ofNullable(rows.get(id));
        }

        Account require(String id) {
            return findById(id).orElseThrow(() -> Refused.of(id));
        }

        List<Account> findAll() {
            return List.copyOf(rows.values());
        }

        @ReplicatedCommand("accounts.save")
        public void save(String id, Account account) {
            rows.put(Objects.requireNonNull(id), account);
        }

        @ReplicatedCommand("accounts.open")
        public void open(String id) {
            if (Integer.parseInt(id) < 0) {
                throw new Refused();
            }
            rows.put(id, new Account());
        }

        @ReplicatedCommand(value = "accounts.count-login", atomic = false)
        public void countLogin(String id) {
            require(id).note("login");
        }

        @ReplicatedCommand(value = "accounts.audit", atomic = true)
        public void audit(String id) {
            countLogin(id);
        }

        @ReplicatedCommand("accounts.delete")
        public boolean delete(String id) {
            return rows.remove(id) != null;
        }
    }

    abstract static class Service {

        @ReplicatedState
        protected final Set<String> names = new LinkedHashSet<>();

        @ReplicatedState
        protected final Map<String, Payment> payments = new LinkedHashMap<>();

        @ReplicatedState
        protected final StoredMap<String, Long> totals = StoredMap.create();

        @ReplicatedState
        protected long count;

        protected final Accounts accounts;
        protected final Postings postings = new Postings();

        Service(Accounts accounts) {
            this.accounts = accounts;
        }

        protected static void check(String id) {
            if (id.isEmpty()) {
                throw new Refused();
            }
        }

        protected static void fill(Account account) {
            account.setBalance(10);
            account.getNotes().add("filled");
        }

        protected void update(String id, Consumer<Account> change) {
            Account account = accounts.require(id);
            change.accept(account);
        }

        protected void run(Runnable action) {
            action.run();
        }

        protected void later(String task, CommandContext context) {
            context.schedule(task, "key", Duration.ofSeconds(1));
        }
    }

    /** Each of these commands is listed. */
    static class Keeping extends Service {

        private static final String TASK = "keeping.by-constant";

        private final Consumer<String> checking = Service::check;

        Keeping(Accounts accounts) {
            super(accounts);
        }

        @ReplicatedCommand("keeping.field")
        public void field(String id) {
            count++;
            check(id);
        }

        @ReplicatedCommand("keeping.transfer")
        public void transfer(String from, String to) {
            accounts.require(from).debit(1);
            accounts.require(to).credit(1);
        }

        @ReplicatedCommand("keeping.entity-in-helper")
        public void entityInHelper(String id) {
            fill(accounts.require(id));
            check(id);
        }

        @ReplicatedCommand("keeping.list-of-entity")
        public void listOfEntity(String id) {
            accounts.require(id).getNotes().add(id);
            Objects.requireNonNull(id);
        }

        @ReplicatedCommand("keeping.stored-map")
        public void storedMap(String id) {
            totals.put(id, 1L);
            Assert.hasText(id, "id");
        }

        @ReplicatedCommand("keeping.journal")
        public void journal(String id, CommandContext context) {
            postings.add(id, context);
            Preconditions.checkArgument(!id.isEmpty());
        }

        @ReplicatedCommand("keeping.event")
        public void event(String id, CommandContext context) {
            context.publish(id);
            Validate.notBlank(id);
        }

        @ReplicatedCommand("keeping.task")
        public void task(String id, CommandContext context) {
            later("keeping.by-helper", context);
            assert !id.isEmpty();
        }

        @ReplicatedCommand("keeping.record")
        public void recordAfterId(String id) {
            payments.put("p" + ++count, new Payment(id, 1));
        }

        @ReplicatedCommand("keeping.loop")
        public void loop(List<String> ids) {
            for (String id : ids) {
                check(id);
                names.add(id);
            }
        }

        @ReplicatedCommand("keeping.duplicate-in-loop")
        public void duplicateInLoop(List<String> ids) {
            for (String id : ids) {
                if (!names.add(id)) {
                    throw new Refused();
                }
            }
        }

        @ReplicatedCommand("keeping.replaced")
        public void replaced(Payment payment) {
            if (payments.put(payment.payee(), payment) != null) {
                throw new Refused();
            }
        }

        @ReplicatedCommand("keeping.removed")
        public void removed(String id) {
            if (names.remove(id)) {
                throw new Refused();
            }
        }

        @ReplicatedCommand("keeping.for-each")
        public void forEach() {
            accounts.findAll().forEach(account -> account.debit(1));
        }

        @ReplicatedCommand("keeping.stream")
        public void stream(List<String> ids) {
            ids.stream().map(accounts::require).forEach(account -> account.credit(1));
        }

        @ReplicatedCommand("keeping.reference")
        public void reference(List<String> ids) {
            ids.forEach(names::add);
            ids.forEach(Service::check);
        }

        @ReplicatedCommand("keeping.callback")
        public void callback(String id) {
            update(id, account -> account.credit(1));
            check(id);
        }

        @ReplicatedCommand("keeping.nested-callbacks")
        public void nestedCallbacks(String id) {
            run(() -> run(() -> count++));
            run(() -> check(id));
        }

        @ReplicatedCommand("keeping.anonymous")
        public void anonymous(String id) {
            run(new Runnable() {
                @Override
                public void run() {
                    names.add(id);
                    check(id);
                }
            });
        }

        @ReplicatedCommand("keeping.callback-in-field")
        public void callbackInField(String id) {
            count++;
            checking.accept(id);
        }

        @ReplicatedCommand("keeping.recursion")
        public void recursion(List<String> ids) {
            if (!ids.isEmpty()) {
                check(ids.get(0));
                names.add(ids.get(0));
                recursion(ids.subList(1, ids.size()));
            }
        }

        @ReplicatedCommand("keeping.in-finally")
        public void inFinally(String id) {
            try {
                check(id);
            } finally {
                count++;
            }
        }

        @ReplicatedCommand("keeping.counts-failure")
        public void countsFailure(String id) {
            try {
                totals.put(id, Long.parseLong(id));
            } catch (NumberFormatException malformed) {
                count++;
                throw malformed;
            }
        }

        @ReplicatedCommand("keeping.other-catch")
        public void otherCatch(String id) {
            count++;
            try {
                check(id);
            } catch (IllegalStateException unrelated) {
                names.add(id);
            }
        }

        @ReplicatedCommand("keeping.future")
        public CompletableFuture<Long> future(String id) {
            count++;
            return id.isEmpty() ? CompletableFuture.failedFuture(new Refused()) : CompletableFuture.completedFuture(1L);
        }

        @ReplicatedCommand("keeping.held-future")
        public CompletableFuture<String> heldFuture(String id) {
            CompletableFuture<Long> result = id.isEmpty()
                    ? CompletableFuture.failedFuture(new Refused())
                    : CompletableFuture.completedFuture(1L);
            count++;
            return result.thenApply(String::valueOf);
        }

        @ReplicatedCommand("keeping.completed-future")
        public CompletableFuture<Long> completedFuture(String id) {
            CompletableFuture<Long> result = new CompletableFuture<>();
            if (id.isEmpty()) {
                result.completeExceptionally(new Refused());
            } else {
                result.complete(1L);
            }
            count++;
            return result;
        }

        @ReplicatedCommand("keeping.counted-failure")
        public Mono<Long> countedFailure(String id) {
            return Mono.<Long>error(Refused::new).doOnError(refused -> count++);
        }

        @ReplicatedCommand("keeping.collector")
        public void collector(String id) {
            var unused = accounts.findAll().stream()
                    .collect(Collectors.toMap(
                            Account::getBalance, account -> account.getNotes().add(id)));
            throw new Refused();
        }

        @ReplicatedCommand("keeping.mono")
        public Mono<Long> mono(String id) {
            count++;
            return id.isEmpty() ? Mono.error(Refused::new) : Mono.just(1L);
        }

        @ReplicatedCommand("keeping.skips-rows")
        public void skipsRows(List<String> ids) {
            for (String id : ids) {
                try {
                    accounts.open(id);
                } catch (NumberFormatException malformed) {
                    count++;
                }
            }
        }

        @ReplicatedCommand(value = "keeping.declared-catch", atomic = true)
        public void declaredCatch(String id) {
            try {
                accounts.open(id);
            } catch (NumberFormatException malformed) {
                count++;
            }
        }

        @ReplicatedCommand("keeping.login")
        public void login(String id) {
            accounts.countLogin(id);
        }

        @ReplicatedCommand("keeping.login-by-other")
        public void loginByOther(String id) {
            accounts.audit(id);
        }

        @ReplicatedCommand("keeping.catches-half")
        public void catchesHalf(String id) {
            try {
                field(id);
            } catch (Refused refused) {
                names.add(id);
            }
        }

        @ReplicatedTimer("keeping.ping")
        public void ping(String key, CommandContext context) {
            later("keeping.pong", context);
        }

        @ReplicatedTimer("keeping.pong")
        public void pong(String key, CommandContext context) {
            later("keeping.ping", context);
        }

        @ReplicatedTimer(TASK)
        public void byConstant(String key, CommandContext context) {
            context.schedule(TASK, key, Duration.ofSeconds(1));
        }

        @ReplicatedTimer("keeping.by-helper")
        public void byHelper(String key, CommandContext context) {
            later("keeping.by-helper", context);
        }
    }

    /** None of these commands is listed. */
    static class Correct extends Service {

        Correct(Accounts accounts) {
            super(accounts);
        }

        @ReplicatedCommand(value = "correct.declared", atomic = true)
        public void declared(String id) {
            count++;
            check(id);
        }

        @ReplicatedCommand(value = "correct.keeps", atomic = false)
        public void keeps(String id) {
            count++;
            check(id);
        }

        @ReplicatedCommand("correct.transfer")
        public void transfer(String from, String to, long amount) {
            Account source = accounts.require(from);
            Account target = accounts.require(to);
            Payment payment = new Payment(to, amount);
            source.debit(amount);
            target.credit(amount);
            payments.put(to, payment);
        }

        @ReplicatedCommand("correct.new-entity")
        public void newEntity(String id) {
            Account account = new Account().note("opened").note(id);
            fill(account);
            account.debit(1);
            check(id);
            accounts.save(id, account);
        }

        @ReplicatedCommand("correct.argument")
        public void argument(String id, Account account) {
            fill(account);
            check(id);
            accounts.save(id, account);
        }

        @ReplicatedCommand("correct.copy")
        public void copy(String id) {
            List<String> notes = new ArrayList<>(accounts.require(id).getNotes());
            notes.add(id);
            Map<Long, List<Account>> byBalance =
                    accounts.findAll().stream().collect(Collectors.groupingBy(Account::getBalance));
            byBalance.computeIfAbsent(0L, none -> new ArrayList<>()).clear();
            check(id);
            names.addAll(notes);
        }

        @ReplicatedCommand("correct.two-loops")
        public void twoLoops(List<String> ids) {
            List<Account> payees = new ArrayList<>();
            for (String id : ids) {
                payees.add(accounts.require(id));
            }
            for (Account payee : payees) {
                payee.credit(1);
            }
            for (Iterator<Integer> numbers = new Countdown(); numbers.hasNext(); ) {
                count += numbers.next();
            }
        }

        @ReplicatedCommand("correct.two-streams")
        public void twoStreams(List<String> ids) {
            List<Account> payees = ids.stream().map(accounts::require).toList();
            payees.forEach(payee -> payee.credit(1));
            ids.forEach(names::add);
        }

        @ReplicatedCommand("correct.not-added")
        public void notAdded(String id) {
            if (!names.add(id)) {
                throw new Refused();
            }
        }

        @ReplicatedCommand("correct.present")
        public void present(Payment payment) {
            Assert.state(payments.putIfAbsent(payment.payee(), payment) == null, "It exists.");
        }

        @ReplicatedCommand("correct.not-removed")
        public Payment notRemoved(String id) {
            return Optional.ofNullable(payments.remove(id)).orElseThrow();
        }

        @ReplicatedCommand("correct.not-deleted")
        public void notDeleted(String id) {
            if (!accounts.delete(id)) {
                throw new Refused();
            }
        }

        @ReplicatedCommand("correct.try-debit")
        public void tryDebit(String id) {
            if (!accounts.require(id).tryDebit(1)) {
                throw new Refused();
            }
        }

        @ReplicatedCommand("correct.flag")
        public void flag(long balance) {
            boolean found = false;
            for (Account account : accounts.findAll()) {
                if (account.getBalance() == balance) {
                    account.setBalance(0);
                    found = true;
                }
            }
            if (!found) {
                throw new Refused();
            }
        }

        @ReplicatedCommand("correct.optional")
        public long optional(String id) {
            return accounts.findById(id)
                    .map(account -> account.note(id))
                    .map(Account::getBalance)
                    .orElseThrow(Refused::new);
        }

        @ReplicatedCommand("correct.or-else")
        public void orElse(String id) {
            accounts.findById(id).ifPresentOrElse(account -> account.debit(1), () -> {
                throw new Refused();
            });
        }

        @ReplicatedCommand("correct.compute")
        public void compute(String id) {
            totals.compute(id, (key, total) -> Objects.requireNonNull(total) + 1);
        }

        @ReplicatedCommand("correct.callback")
        public void callback(String id) {
            run(() -> check(id));
            update(id, account -> account.debit(1));
            run(() -> count++);
        }

        @ReplicatedCommand("correct.caught")
        public void caught(List<String> ids) {
            for (String id : ids) {
                try {
                    accounts.require(id).debit(1);
                } catch (Refused refused) {
                    names.add(id);
                }
            }
        }

        @ReplicatedCommand("correct.translated")
        public void translated(String id) {
            try {
                totals.put(id, Long.parseLong(id));
            } catch (NumberFormatException malformed) {
                throw Refused.of(id);
            }
        }

        @ReplicatedCommand("correct.generated")
        public void generated(String id, Tier tier) {
            check(id);
            synchronized (this) {
                try (StringReader reader = new StringReader(id)) {
                    names.add(id + reader.markSupported());
                } finally {
                    count++;
                }
            }
            count += switch (tier) {
                case BASIC -> 1;
                case GOLD -> 2;
            };
        }

        @ReplicatedCommand("correct.future")
        public CompletableFuture<Long> future(String id) {
            if (id.isEmpty()) {
                return CompletableFuture.failedFuture(new Refused());
            }
            return CompletableFuture.completedFuture(++count);
        }

        @ReplicatedCommand("correct.replaced-future")
        public CompletableFuture<Long> replacedFuture(String id) {
            CompletableFuture<Long> result = CompletableFuture.failedFuture(new Refused());
            if (!id.isEmpty()) {
                result = CompletableFuture.completedFuture(++count);
            }
            return result;
        }

        @ReplicatedCommand("correct.joined-future")
        public CompletableFuture<Long> joinedFuture(String id) {
            CompletableFuture<Long> result = id.isEmpty()
                    ? CompletableFuture.failedFuture(new Refused())
                    : CompletableFuture.completedFuture(1L);
            count += result.join();
            return result;
        }

        @ReplicatedCommand("correct.mapped")
        public long mapped(String id) {
            return Optional.ofNullable(payments.get(id)).map(payment -> ++count).orElseThrow(Refused::new);
        }

        @ReplicatedCommand("correct.computed")
        public void computed(String id) {
            if (payments.computeIfPresent(id, (key, payment) -> payment) == null) {
                throw new Refused();
            }
        }

        @ReplicatedCommand("correct.read-by-library")
        public void readByLibrary(String id) {
            if (ObjectUtils.isEmpty(payments.get(id)) || ObjectUtils.nullSafeEquals(payments.get(id), id)) {
                throw new Refused();
            }
            count++;
        }

        @ReplicatedCommand("correct.local-containers")
        public void localContainers(List<String> ids) {
            List<String> known = ids.stream().filter(payments::containsKey).collect(Collectors.toList());
            known.sort(null);
            Set<String> distinct = ids.stream().collect(Collectors.toCollection(TreeSet::new));
            distinct.removeAll(known);
            StringBuilder message = new StringBuilder();
            distinct.forEach(id -> message.append(id).append(' '));
            Map<Integer, List<String>> byLength = new HashMap<>();
            for (String id : ids) {
                byLength.computeIfAbsent(id.length(), length -> new ArrayList<>())
                        .add(id);
            }
            if (!message.isEmpty() || byLength.isEmpty()) {
                throw new Refused();
            }
            count++;
        }

        @ReplicatedCommand("correct.mono")
        public Mono<Long> mono(String id) {
            return Mono.justOrEmpty(payments.get(id))
                    .switchIfEmpty(Mono.error(Refused::new))
                    .map(payment -> ++count);
        }

        @ReplicatedTimer("correct.other-task")
        public void otherTask(String key, CommandContext context) {
            later("correct.declared-timer", context);
        }

        @ReplicatedTimer(value = "correct.declared-timer", atomic = true)
        public void declaredTimer(String key, CommandContext context) {
            later("correct.declared-timer", context);
        }

        @ReplicatedCommand("correct.start")
        public void start(CommandContext context) {
            later("correct.other-task", context);
        }

        @ReplicatedCommand("correct.catches-refusal")
        public void catchesRefusal(String id) {
            try {
                accounts.open(id);
            } catch (Refused refused) {
                count++;
            }
        }

        @ReplicatedCommand(value = "correct.keeps-rows", atomic = false)
        public void keepsRows(String id) {
            accounts.countLogin(id);
            try {
                accounts.open(id);
            } catch (NumberFormatException malformed) {
                count++;
            }
        }
    }
}
