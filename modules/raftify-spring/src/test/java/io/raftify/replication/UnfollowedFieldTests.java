package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A command changes a replicated field that the analysis of its code has not found. */
@NullMarked
class UnfollowedFieldTests {

    enum Channel {
        CARD,
        CASH
    }

    interface Payment {
        void accept(Visitor visitor);
    }

    interface Visitor {
        void card(Card card);
    }

    record Card(long cents) implements Payment {
        @Override
        public void accept(Visitor visitor) {
            visitor.card(this);
        }
    }

    static class Till {
        @ReplicatedState
        private final StoredMap<String, Payment> pending = StoredMap.create();

        @ReplicatedState
        private final Map<Channel, Long> totals = new EnumMap<>(Channel.class);

        @ReplicatedCommand("till.add")
        public void add(String id, long cents) {
            pending.put(id, new Card(cents));
        }

        @ReplicatedCommand("till.settle")
        public void settle(List<String> ids) {
            for (String id : ids) {
                Payment payment = pending.remove(id);
                if (payment == null) {
                    throw new IllegalStateException("unknown payment " + id);
                }
                payment.accept(new Visitor() {
                    @Override
                    public void card(Card card) {
                        totals.merge(Channel.CARD, card.cents(), Long::sum);
                    }
                });
            }
        }

        @ReplicatedQuery
        public String show() {
            return pending.size() + " pending, " + totals;
        }
    }

    @Test
    void visitorOfAStoredValueWithAnOpenTypeIsRolledBack() {
        context(Till.class).run(context -> {
            Till till = context.getBean(Till.class);
            till.add("a", 5);

            assertThatIllegalStateException()
                    .isThrownBy(() -> till.settle(List.of("a", "b")))
                    .withMessage("unknown payment b");

            assertThat(till.show()).isEqualTo("1 pending, {}");
        });
    }

    static final class Ledger {
        final List<Long> postings = new ArrayList<>();
    }

    static final class Poster {
        private final Ledger ledger;

        Poster(Ledger ledger) {
            this.ledger = ledger;
        }

        void post(long cents) {
            if (cents == 0) {
                throw new IllegalStateException("empty posting");
            }
            ledger.postings.add(cents);
        }
    }

    static class Books {
        @ReplicatedState
        private Ledger ledger = new Ledger();

        private final Poster poster = new Poster(ledger);

        @ReplicatedCommand("books.post")
        public void post(List<Long> amounts) {
            amounts.forEach(poster::post);
        }

        @ReplicatedQuery
        public List<Long> postings() {
            return List.copyOf(ledger.postings);
        }
    }

    @Test
    void helperThatHoldsTheObjectOfAFieldIsRolledBack() {
        context(Books.class).run(context -> {
            Books books = context.getBean(Books.class);

            assertThatIllegalStateException().isThrownBy(() -> books.post(List.of(5L, 0L)));

            assertThat(books.postings()).isEmpty();
        });
    }

    @Test
    void helperThatHoldsAnObjectWhichARestoreReplacesIsReported() {
        assertThat(findings(context(Books.class))).contains("Poster.ledger", "keeps the old one");
    }

    static class Shelves {
        @ReplicatedState
        private final Map<Integer, List<Integer>> shelves = new TreeMap<>(Map.of(1, new ArrayList<>()));

        private final List<Integer> first = requireNonNull(shelves.get(1));

        @ReplicatedCommand("shelves.add")
        public void add(int item) {
            first.add(item);
        }
    }

    @Test
    void fieldThatHoldsANestedCollectionIsReported() {
        assertThat(findings(context(Shelves.class))).contains("Shelves.first", "keeps the old one");
    }

    record Numbering(AtomicLong last, List<Long> issued) {
        long next() {
            issued.add(last.incrementAndGet());
            return last.get();
        }
    }

    static class Invoices {
        @ReplicatedState
        private final AtomicLong last = new AtomicLong();

        @ReplicatedState
        private final List<Long> issued = new ArrayList<>();

        private final Numbering numbering = new Numbering(last, issued);

        @ReplicatedCommand("invoices.issue")
        public long issue() {
            return numbering.next();
        }
    }

    @Test
    void helperMayHoldTheCollectionOrTheAtomicHolderOfAField() {
        assertThat(findings(context(Invoices.class))).isEmpty();
        context(Invoices.class).run(context -> {
            Invoices invoices = context.getBean(Invoices.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            byte[] empty = node.writeSnapshot();
            invoices.issue();
            node.restore(empty);

            assertThat(invoices.issue()).isOne();
        });
    }
}
