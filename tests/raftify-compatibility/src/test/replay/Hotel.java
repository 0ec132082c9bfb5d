package com.example.replay;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.Validator;
import jakarta.validation.constraints.Positive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** An application of preview 5, whose command stores what it observes of each rule that has changed since. */
@EnableAutoConfiguration
@Import({Hotel.Desk.class, Hotel.Helpers.class})
public class Hotel {

    /** Takes a data directory and idempotency keys. Writes the answer for each key to a file of that name, and ends like a killed process. */
    public static void main(String[] arguments) throws IOException {
        Path data = Path.of(arguments[0]);
        try {
            if (Files.exists(data)) {
                List<String> replayed = new ArrayList<>();
                assertThatBean(Desk.class).with(Helpers.class).replays(data, desk -> replayed.addAll(desk.notes()));
                Files.write(Path.of("test-kit"), replayed);
            }
            serve(data, List.of(arguments).subList(1, arguments.length));
        } catch (RuntimeException | AssertionError failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void serve(Path data, List<String> keys) throws IOException {
        ApplicationContext member = SpringApplication.run(Hotel.class, "--raftify.data-dir=" + data);
        RaftNode node = member.getBean(RaftNode.class);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.status().caughtUp() || node.status().parked() != null);
        Desk desk = member.getBean(Desk.class);
        Files.write(Path.of("state"), desk.notes());
        for (String key : keys) {
            Stay stay = new Stay();
            stay.discount = 30;
            Stay booked = desk.book(key, stay);
            booked.notes.add("transient result: " + booked.discount);
            Files.write(Path.of(key), booked.notes);
        }
    }

    /** Lets a test call the members of a cluster. */
    @RestController
    static class Reception implements SmartInitializingSingleton {
        @Autowired
        private Desk desk;

        @Autowired
        private RaftNode node;

        private CompletableFuture<List<String>> firstAnswer;

        /** Asks while the member catches up, which is before its web server starts and before it compares a digest. */
        @Override
        public void afterSingletonsInstantiated() {
            firstAnswer = CompletableFuture.supplyAsync(() -> await().atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofMillis(20))
                    .dontCatchUncaughtExceptions()
                    .ignoreExceptions()
                    .until(() -> node.status().leaderId() == null ? null : desk.notes(), Objects::nonNull));
        }

        @GetMapping("/first-answer")
        List<String> firstAnswer() {
            return firstAnswer.join();
        }

        @PostMapping("/hotel/{key}")
        List<String> book(@PathVariable String key) {
            return desk.book(key, new Stay()).notes;
        }

        @PostMapping("/guests/{guest}")
        List<String> greet(@PathVariable String guest) {
            return desk.greet(guest);
        }

        @GetMapping("/hotel")
        List<String> notes() {
            return desk.notes();
        }
    }

    static class Stay {
        Set<DayOfWeek> nights = EnumSet.of(DayOfWeek.MONDAY);
        List<String> notes = new ArrayList<>();
        transient int discount;
    }

    record Party(
            @Positive(message = "none") int adults,
            @Positive(message = "none") int rooms) {}

    @Component("desk")
    static class Desk {

        @ReplicatedState
        private final List<String> notes = new ArrayList<>();

        @Autowired
        private Clerk clerk;

        @ReplicatedCommand("desk.book")
        public Stay book(@IdempotencyKey String key, Stay stay) {
            notes.clear();
            note("own message", () -> clerk.check(new Party(0, 0)));
            note("generated message", () -> clerk.count(0, 0));
            note("retry", () -> clerk.pick(List.of(1, 2).iterator()));
            note("transaction", clerk::isInTransaction);
            note("limit", () -> clerk.price(new Party(2, 1)));
            note("eviction", () -> clerk.extend(stay.nights));
            note("transient argument", () -> stay.discount);
            stay.notes.addAll(notes);
            stay.discount = 5;
            return stay;
        }

        /** Has the same effect in every release. */
        @ReplicatedCommand("desk.greet")
        public List<String> greet(String guest) {
            notes.add("guest: " + guest);
            return List.copyOf(notes);
        }

        private void note(String rule, Supplier<Object> call) {
            try {
                notes.add(rule + ": " + call.get());
            } catch (ConstraintViolationException | IllegalStateException refused) {
                notes.add(rule + ": " + refused.getMessage());
            }
        }

        @ReplicatedQuery
        public List<String> notes() {
            return List.copyOf(notes);
        }
    }

    @Validated
    static class Clerk {

        @Autowired
        private Validator validator;

        @Autowired
        private ApplicationContext context;

        public int check(Party party) {
            throw new ConstraintViolationException("E42", validator.validate(party));
        }

        public int count(@Positive(message = "none") int adults, @Positive(message = "none") int rooms) {
            return adults + rooms;
        }

        @Retryable(delay = 0)
        public int pick(Iterator<Integer> wishes) {
            int room = wishes.next();
            if (context.getBean(Rooms.class).isTaken(room)) {
                throw new IllegalStateException("taken");
            }
            return room;
        }

        @Transactional
        public boolean isInTransaction() {
            return context.getBean(BooleanSupplier.class).getAsBoolean();
        }

        @ConcurrencyLimit(1)
        public int price(Party party) {
            return 40 * party.adults();
        }

        @CacheEvict(cacheNames = "stays", key = "#nights.size()", beforeInvocation = true)
        public boolean extend(Set<DayOfWeek> nights) {
            return nights.add(DayOfWeek.TUESDAY);
        }
    }

    static class Rooms {
        boolean isTaken(int room) {
            return room == 1;
        }
    }

    @EnableCaching
    @EnableResilientMethods
    @EnableTransactionManagement
    @Import({Clerk.class, Rooms.class, Transactions.class, ConcurrentMapCacheManager.class})
    static class Helpers {

        @Bean
        static LocalValidatorFactoryBean validator() {
            return new LocalValidatorFactoryBean();
        }

        @Bean
        static MethodValidationPostProcessor methodValidation(Validator validator) {
            MethodValidationPostProcessor processor = new MethodValidationPostProcessor();
            processor.setValidator(validator);
            return processor;
        }

        @Bean
        BooleanSupplier inTransaction() {
            return TransactionSynchronizationManager::isActualTransactionActive;
        }
    }

    /** Transactions without a resource. */
    static class Transactions extends AbstractPlatformTransactionManager {

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
