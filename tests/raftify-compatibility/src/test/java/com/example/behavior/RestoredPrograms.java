package com.example.behavior;

import static com.example.behavior.Observations.happensWithin;
import static com.example.behavior.Observations.inBackground;
import static com.example.behavior.Observations.outcomeOf;
import static com.example.behavior.Observations.startOf;
import static com.example.behavior.Observations.waitFor;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.EnableResilientMethods;

/** Correct programs of earlier releases that do not work on preview 6. */
final class RestoredPrograms {

    private static final String STRICT = "raftify.determinism.check=strict";
    private static final String NO_STRICT = "Preview 4 has no strict check.";
    private static final String SEND = "raftify.proposal.send-transient-fields=true";
    private static final String SERVICE = "raftify.service.enabled=true";

    private RestoredPrograms() {}

    record Book(String author) {}

    record ByAuthor(String author) {}

    static class Library {

        @ReplicatedState
        private final StoredMap<Long, Book> books = StoredMap.create();

        private final @Nullable StoredIndex<ByAuthor, Long, Book> byAuthor;

        Library(@Value("${library.indexed:false}") boolean indexed) {
            byAuthor = indexed ? books.index(ByAuthor.class) : null;
        }

        @ReplicatedCommand("library.add")
        public void add(long id, Book book) {
            books.put(id, book);
        }

        @ReplicatedQuery(snapshot = true)
        public boolean isIndexed() {
            return byAuthor != null;
        }
    }

    @Program(onPreview4 = "starts", onPreview5 = "starts", brokenOnPreview6 = "fails to start")
    static String indexThatASettingTurnsOff(Applications applications) {
        return startOf(() -> applications.member(List.of(Library.class)));
    }

    record Basket(List<String> items) {
        Basket {
            items = List.copyOf(items);
        }
    }

    static class RateService {

        private final ObjectProvider<Sales> sales;

        RateService(ObjectProvider<Sales> sales) {
            this.sales = sales;
        }

        int rate() {
            return sales.getObject().rate();
        }
    }

    @EnableResilientMethods
    @ConcurrencyLimit(2)
    static class Pricing {

        private final RateService rates;

        Pricing(RateService rates) {
            this.rates = rates;
        }

        public int price(Basket basket) {
            return basket.items().size() * rates.rate();
        }

        public void serve(Gate request) {
            request.pass();
        }
    }

    static class Sales {

        @ReplicatedState
        private int total;

        private final Pricing pricing;

        Sales(Pricing pricing) {
            this.pricing = pricing;
        }

        @ReplicatedCommand("sales.sell")
        public int sell(Basket basket) {
            total += pricing.price(basket);
            return total;
        }

        @ReplicatedQuery
        public int rate() {
            return total < 100 ? 3 : 2;
        }
    }

    @Program(onPreview4 = "waits", onPreview5 = "runs", brokenOnPreview6 = "waits")
    static String limitedHelperThatTakesARecord(Applications applications) {
        ApplicationContext member = applications.member(List.of(Sales.class, Pricing.class, RateService.class));
        Sales sales = member.getBean(Sales.class);
        sales.sell(new Basket(List.of()));
        Gate requests = new Gate();
        for (int i = 0; i < 2; i++) {
            new Thread(() -> member.getBean(Pricing.class).serve(requests)).start();
        }
        waitFor(() -> requests.arrivals() == 2);
        CompletableFuture<Integer> command = inBackground(() -> sales.sell(new Basket(List.of("tea"))));
        boolean runs = happensWithin(Duration.ofSeconds(5), command::isDone);
        requests.open();
        command.join();
        return runs ? "runs" : "waits";
    }

    static class Card {
        String number = "";

        Card copy() {
            Card copy = new Card();
            copy.number = number;
            return copy;
        }
    }

    static class Wallet {

        private static final ThreadLocal<String> USER = new ThreadLocal<>();

        @ReplicatedState
        private final List<Card> cards = new ArrayList<>();

        private static ThreadLocal<String> user() {
            return USER;
        }

        @ReplicatedCommand("wallet.add")
        @SuppressWarnings("ObjectToString")
        public void add(Card card) {
            Card label = new Card();
            label.number = "card " + card;
            LoggerFactory.getLogger(Wallet.class).info("{} adds {}", user().get(), label.number);
            cards.add(card);
        }

        @ReplicatedQuery
        public Card masked() {
            Card card = detach(cards.get(0), Card.class);
            card.number = "****";
            return card;
        }

        private static <T> T detach(Object payment, Class<T> type) {
            return type.cast(payment instanceof Card card ? card.copy() : payment);
        }
    }

    @Program(
            onPreview4 = "fails to start",
            onPreview5 = "starts",
            brokenOnPreview6 = "fails to start",
            notRestored = NO_STRICT)
    static String loggedValuesAndACastCopyWithAStrictCheck(Applications applications) {
        return startOf(() -> applications.member(List.of(Wallet.class), STRICT));
    }

    static class Order {
        Set<DayOfWeek> days = EnumSet.of(DayOfWeek.MONDAY);
        byte[] photo = {};
        int cents = 100;
        transient int discount;
    }

    static class Checkout {

        @ReplicatedState
        private int charged;

        @ReplicatedCommand("checkout.charge")
        public int charge(Order order) {
            charged = order.cents - order.discount;
            return charged;
        }
    }

    @Program(onPreview4 = "100, 100", onPreview5 = "70, 70", brokenOnPreview6 = "100, 100")
    static String transientDiscountWithTheProperty(Applications applications) {
        Order order = new Order();
        order.discount = 30;
        return chargeOnMemberAndClient(applications, order, SEND);
    }

    @Program(
            onPreview4 = "100, 100",
            onPreview5 = "ProposalTooLargeException, ProposalTooLargeException",
            brokenOnPreview6 = "ProposalTooLargeException, ProposalTooLargeException",
            wrongOnPreview5 = "It counted the argument twice.")
    static String largePhotoBesideAnEnumSet(Applications applications) {
        Order order = new Order();
        order.photo = new byte[600_000];
        return chargeOnMemberAndClient(applications, order, "raftify.proposal.send-transient-fields=false");
    }

    private static String chargeOnMemberAndClient(Applications applications, Order order, String property) {
        List<Class<?>> beans = List.of(Checkout.class);
        Checkout member = applications.member(beans, SERVICE, property).getBean(Checkout.class);
        Checkout client =
                applications.client(applications.service(1), beans, property).getBean(Checkout.class);
        return outcomeOf(() -> member.charge(order)) + ", " + outcomeOf(() -> client.charge(order));
    }
}
