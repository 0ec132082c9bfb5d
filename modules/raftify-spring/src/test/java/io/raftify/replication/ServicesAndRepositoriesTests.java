package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.testnode.SingleMemberNode;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.example.domain.Domain;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.stereotype.Repository;
import org.springframework.stereotype.Service;

/** A service without state, over repositories that share a generic base class. */
@NullMarked
class ServicesAndRepositoriesTests {

    private final ApplicationContextRunner bank = context(Accounts.class, Payments.class, Transfers.class);

    @Test
    void concurrentTransfersKeepTheTotalThroughASnapshotAndAReplay() {
        bank.run(context -> {
            context.getBean(Accounts.class).saveAll(List.of(new Account(100), new Account(0)));
            Transfers transfers = context.getBean(Transfers.class);
            IntStream.range(0, 40)
                    .mapToObj(i -> CompletableFuture.runAsync(
                            () -> transfers.transfer(1, 2, 1), task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(transfers.balances()).containsExactly(60L, 40L);

            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            assertThat(node.warnings()).isEmpty();
            bank.run(restored -> {
                restored.getBean(SingleMemberNode.class).restore(node.writeSnapshot());
                assertThat(restored.getBean(Transfers.class).balances()).containsExactly(60L, 40L);
                assertThat(restored.getBean(Payments.class).save(new Payment(1, 1)).id)
                        .isEqualTo(41);
            });
            bank.run(replayed -> {
                node.committed()
                        .forEach(entry -> replayed.getBean(SingleMemberNode.class)
                                .arrives(entry)
                                .join());
                assertThat(replayed.getBean(Transfers.class).balances()).containsExactly(60L, 40L);
            });
        });
    }

    @Test
    void aStaleCopyOverwritesNeitherASaveNorATransferNorADeletion() {
        ReplicationTestSupport.checking(DeterminismCheck.STRICT, bank).run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            accounts.saveAll(List.of(new Account(100), new Account(0)));
            Account first = accounts.findById(1).orElseThrow();
            Account second = accounts.findById(1).orElseThrow();

            first.add(10);
            Account saved = accounts.save(first);
            assertThatThrownBy(() -> accounts.save(second)).isInstanceOf(OptimisticLockingFailureException.class);

            context.getBean(Transfers.class).transfer(1, 2, 30);
            assertThatThrownBy(() -> accounts.save(saved)).isInstanceOf(OptimisticLockingFailureException.class);
            assertThat(context.getBean(Transfers.class).balances()).containsExactly(80L, 30L);
            assertThat(context.getBean(Payments.class).findByAccountId(1)).hasSize(1);

            Account current = accounts.findById(1).orElseThrow();
            accounts.deleteById(1);
            assertThatThrownBy(() -> accounts.save(current)).isInstanceOf(OptimisticLockingFailureException.class);
        });
    }

    @Test
    void aFailedTransferRollsAllRepositoriesBack() {
        bank.run(context -> {
            context.getBean(Accounts.class).saveAll(List.of(new Account(100), new Account(0)));
            Transfers transfers = context.getBean(Transfers.class);

            assertThatThrownBy(() -> transfers.transfer(1, 3, 5)).isInstanceOf(NoSuchElementException.class);

            assertThat(transfers.balances()).containsExactly(100L, 0L);
            assertThat(context.getBean(Payments.class).findById(1)).isEmpty();
        });
    }

    @Test
    void commandsCheckAForeignKeyAndAUniqueIndex() {
        ApplicationContextRunner runner = context(Accounts.class, Cards.class, Customers.class);
        ReplicationTestSupport.checking(DeterminismCheck.STRICT, runner).run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            Customers customers = context.getBean(Customers.class);
            accounts.saveAll(List.of(new Account(100), new Account(0)));
            Card card = customers.saveCard(new Card(1, "4111"));

            assertThatThrownBy(() -> customers.saveCard(new Card(3, "4222")))
                    .isExactlyInstanceOf(DataIntegrityViolationException.class);
            assertThatThrownBy(() -> customers.saveCard(new Card(2, "4111"))).isInstanceOf(DuplicateKeyException.class);
            assertThatThrownBy(() -> customers.deleteAccount(1)).isInstanceOf(DataIntegrityViolationException.class);
            assertThat(accounts.findById(1)).isPresent();

            card.accountId = 2;
            customers.saveCard(card);
            customers.deleteAccount(1);
            assertThat(accounts.findById(1)).isEmpty();
        });
    }

    @Test
    void eachRepositoryHasItsOwnCommandsAndTypes() {
        bank.run(context -> {
            assertThat(context.getBean(Accounts.class).save(new Account(7)).cents)
                    .isEqualTo(7);
            assertThat(context.getBean(Payments.class).save(new Payment(1, 3)).amount)
                    .isEqualTo(3);

            assertThat(commands(context.getBean(SingleMemberNode.class)))
                    .extracting(CommandEnvelope::getCommand)
                    .containsExactly("accounts.save", "payments.save");
        });
    }

    @Test
    void aClientCallsThemByTheSameNames() {
        LoopbackMember.client(Accounts.class, Payments.class, Transfers.class).run(client -> {
            client.getBean(Accounts.class).saveAll(List.of(new Account(100), new Account(0)));
            client.getBean(Transfers.class).transfer(1, 2, 30);

            assertThat(client.getBean(Accounts.class).findById(2).orElseThrow().cents)
                    .isEqualTo(30);
        });
    }

    @Test
    void aSharedFixedNameIsRefusedWithThePlaceholder() {
        context(FixedName.class, Subclass.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("\"{bean}.add\""));
    }

    @Test
    void aServiceThatChangesUnreplicatedObjectsIsRefused() {
        ReplicationTestSupport.checking(DeterminismCheck.STRICT, context(Forgetful.class))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("in a @ReplicatedState field", "Counter.last"));
    }

    abstract static class Entity {
        long id;
        long version;
    }

    static class Account extends Entity {
        long cents;

        Account() {}

        Account(long cents) {
            this.cents = cents;
        }

        void add(long amount) {
            cents += amount;
        }
    }

    static class Payment extends Entity {
        long accountId;
        long amount;

        Payment() {}

        Payment(long accountId, long amount) {
            this.accountId = accountId;
            this.amount = amount;
        }
    }

    abstract static class ReplicatedRepository<T extends Entity> {
        @ReplicatedState
        private final Map<Long, T> rows = new TreeMap<>();

        @ReplicatedState
        private long lastId;

        @ReplicatedCommand("{bean}.save")
        public <S extends T> S save(S entity) {
            if (entity.id == 0) {
                entity.id = ++lastId;
            } else if (!rows.containsKey(entity.id) || rows.get(entity.id).version != entity.version) {
                throw new OptimisticLockingFailureException("Entity " + entity.id + " was changed or deleted");
            }
            entity.version++;
            rows.put(entity.id, entity);
            return entity;
        }

        @ReplicatedCommand("{bean}.save-all")
        public <S extends T> List<S> saveAll(List<S> entities) {
            return entities.stream().map(this::save).toList();
        }

        @ReplicatedCommand("{bean}.delete")
        public void deleteById(long id) {
            rows.remove(id);
        }

        @ReplicatedQuery
        public Optional<T> findById(long id) {
            return Optional.ofNullable(rows.get(id));
        }

        protected Stream<T> all() {
            return rows.values().stream();
        }
    }

    @Repository("accounts")
    static class Accounts extends ReplicatedRepository<Account> {}

    @Repository("payments")
    static class Payments extends ReplicatedRepository<Payment> {
        @ReplicatedQuery
        public List<Payment> findByAccountId(long accountId) {
            return all().filter(payment -> payment.accountId == accountId).toList();
        }
    }

    @Service
    static class Transfers {
        private final Accounts accounts;
        private final Payments payments;

        Transfers(Accounts accounts, Payments payments) {
            this.accounts = accounts;
            this.payments = payments;
        }

        @ReplicatedCommand("transfers.transfer")
        public void transfer(long from, long to, long cents) {
            payments.save(new Payment(from, cents));
            Account source = accounts.findById(from).orElseThrow();
            source.add(-cents);
            accounts.save(source);
            Account target = accounts.findById(to).orElseThrow();
            target.add(cents);
            accounts.save(target);
        }

        @ReplicatedQuery
        public List<Long> balances() {
            return Stream.of(1, 2)
                    .map(id -> accounts.findById(id).orElseThrow().cents)
                    .toList();
        }
    }

    static class Card extends Entity {
        long accountId;
        String number = "";

        Card() {}

        Card(long accountId, String number) {
            this.accountId = accountId;
            this.number = number;
        }
    }

    @Repository("cards")
    static class Cards extends ReplicatedRepository<Card> {
        @ReplicatedQuery
        public List<Card> findByAccountId(long accountId) {
            return all().filter(card -> card.accountId == accountId).toList();
        }

        @ReplicatedQuery
        public Optional<Card> findByNumber(String number) {
            return all().filter(card -> card.number.equals(number)).findFirst();
        }
    }

    @Service
    static class Customers {
        private final Accounts accounts;
        private final Cards cards;

        Customers(Accounts accounts, Cards cards) {
            this.accounts = accounts;
            this.cards = cards;
        }

        @ReplicatedCommand("customers.save-card")
        public Card saveCard(Card card) {
            if (accounts.findById(card.accountId).isEmpty()) {
                throw new DataIntegrityViolationException("There is no account " + card.accountId);
            }
            Optional<Card> sameNumber = cards.findByNumber(card.number);
            if (sameNumber.isPresent() && sameNumber.get().id != card.id) {
                throw new DuplicateKeyException("Another card has this number");
            }
            return cards.save(card);
        }

        @ReplicatedCommand("customers.delete-account")
        public void deleteAccount(long id) {
            if (!cards.findByAccountId(id).isEmpty()) {
                throw new DataIntegrityViolationException("Account " + id + " still has cards");
            }
            accounts.deleteById(id);
        }
    }

    static class FixedName {
        @ReplicatedState
        int count;

        @ReplicatedCommand("add")
        public void add() {
            count++;
        }
    }

    static class Subclass extends FixedName {}

    static class Forgetful {
        private final Domain.Ids ids = new Domain.Counter();

        @ReplicatedCommand("next")
        public long next() {
            return ids.next();
        }
    }
}
