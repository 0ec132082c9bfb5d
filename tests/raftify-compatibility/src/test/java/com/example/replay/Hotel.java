package com.example.replay;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.Validator;
import jakarta.validation.constraints.Positive;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.springframework.beans.factory.annotation.Autowired;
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

/**
 * An application whose command stores what it observes of each rule that differs between releases or format levels. Each baseline has the
 * class files that wrote its log. {@link HotelRun} calls those too, so keep the signatures that it uses.
 */
@EnableAutoConfiguration
@Import({Hotel.Desk.class, Hotel.Helpers.class})
public class Hotel {

    static class Stay {
        Set<DayOfWeek> nights = EnumSet.of(DayOfWeek.MONDAY);
        List<String> notes = new ArrayList<>();
        int rooms;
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
            note("generated message", () -> clerk.count(0, stay.rooms));
            note("retry", () -> clerk.pick(List.of(1, 2).iterator()));
            note("transaction", clerk::isInTransaction);
            note("limit", () -> clerk.price(new Party(2, 1)));
            note("eviction", () -> clerk.extend(stay.nights));
            note("transient argument", () -> stay.discount);
            stay.notes.addAll(notes);
            stay.discount = 5;
            return stay;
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
