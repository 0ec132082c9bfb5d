package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.advice;
import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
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
import org.junit.jupiter.api.Test;

/** A command changes a replicated field that the analysis of its code has not found. */
class UnfollowedFieldTests {

    private static boolean isReported(Class<?> bean) {
        return !findings(context(bean)).isEmpty() || !advice(context(bean)).isEmpty();
    }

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
        if (isReported(Till.class)) {
            return;
        }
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
        if (isReported(Books.class)) {
            return;
        }
        context(Books.class).run(context -> {
            Books books = context.getBean(Books.class);

            assertThatIllegalStateException().isThrownBy(() -> books.post(List.of(5L, 0L)));

            assertThat(books.postings()).isEmpty();
        });
    }

    @Test
    void helperThatHoldsTheObjectOfAFieldWorksAfterARestore() {
        if (isReported(Books.class)) {
            return;
        }
        context(Books.class).run(context -> {
            Books books = context.getBean(Books.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            books.post(List.of(1L));
            node.restore(node.writeSnapshot());

            books.post(List.of(2L));

            assertThat(books.postings()).containsExactly(1L, 2L);
        });
    }
}
