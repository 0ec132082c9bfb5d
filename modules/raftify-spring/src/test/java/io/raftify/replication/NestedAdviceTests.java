package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.FormatFeature;
import io.raftify.leadership.LeaderOnly;
import io.raftify.leadership.LeaderOnlyAdvisor;
import io.raftify.node.CommittedCommand;
import io.raftify.testnode.SingleMemberNode;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.Validator;
import jakarta.validation.constraints.Future;
import jakarta.validation.constraints.Positive;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.NameMatchMethodPointcut;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.task.TaskExecutor;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.AuthenticationException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;

/** Each kind of advice on a method that a command calls. Each test enables one kind. */
@Tag("extended")
@NullMarked
class NestedAdviceTests {

    private record Member(Shop shop, Points points, Helper helper, SingleMemberNode node) {

        String finding() {
            return node.warnings().getOrDefault("determinism", "");
        }
    }

    private static void with(Class<?> advice, Consumer<Member> test) {
        context(advice, Shop.class, Points.class, Helper.class, Late.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.setFormatLevel(FormatFeature.NESTED_ADVICE.level());
            test.accept(new Member(
                    context.getBean(Shop.class), context.getBean(Points.class), context.getBean(Helper.class), node));
        });
    }

    @Test
    void anAsyncCommandIsPartOfTheOuterOne() {
        with(Asynchronous.class, member -> {
            assertThat(member.shop.buy()).isEqualTo(10);
            assertThat(member.node.entries()).hasSize(1);
            assertThat(member.finding())
                    .contains("calls Helper.award(), which is @Async")
                    .doesNotContain("findings");
        });
    }

    @Test
    void theCommandsOfAnAsyncTaskAreAppliedOnce() {
        context(QueuedTasks.class, Shop.class, Points.class, Helper.class, Late.class)
                .run(context -> {
                    SingleMemberNode node = context.getBean(SingleMemberNode.class);
                    node.setFormatLevel(FormatFeature.NESTED_ADVICE.level());
                    QueuedTasks tasks = context.getBean(QueuedTasks.class);
                    Points points = context.getBean(Points.class);
                    context.getBean(Shop.class).buyThroughHelper();
                    context.getBean(Shop.class).buyThroughHelper();
                    tasks.runAll();
                    assertThat(points.total()).isEqualTo(2);

                    // One entry, as three members apply it.
                    byte[] entry = node.entries().get(1);
                    for (int member = 0; member < 3; member++) {
                        node.arrives(new CommittedCommand(
                                        node.entries().size() + 1, 1, System.currentTimeMillis(), "same", "n2", entry))
                                .join();
                    }
                    tasks.runAll();
                    assertThat(points.total()).isEqualTo(3);

                    // A replay of an entry from 1970, whose keys have expired.
                    node.arrives(ReplicationTestSupport.committed(node.entries().size() + 1, entry))
                            .join();
                    tasks.runAll();
                    assertThat(points.total()).isEqualTo(3);
                });
    }

    @Test
    void anEntryOfAnOlderFormatLevelKeepsItsBehavior() {
        with(Asynchronous.class, member -> {
            member.node.setFormatLevel(3);

            assertThat(member.shop.buy()).isZero();
            await().until(() -> member.node.entries().size() == 2);
        });
    }

    @Test
    void aCommandNeedsNoConnectionUnlessItUsesOne() {
        with(EmptyPool.class, member -> {
            assertThat(member.shop.buy()).isEqualTo(10);
            assertThat(member.shop.buyThroughHelper()).isEqualTo(11);
            assertThat(member.shop.lateTotal()).isEqualTo(11);
            assertThat(member.finding()).isEmpty();

            assertThatThrownBy(() -> member.points.award(1)).isInstanceOf(CannotCreateTransactionException.class);
            assertThatThrownBy(member.shop::export).isInstanceOf(CannotCreateTransactionException.class);
        });
    }

    @Test
    void aCommandNeitherReadsNorFillsACacheButEvicts() {
        with(Caching.class, member -> {
            assertThat(member.shop.lateTotal()).isZero();
            assertThat(member.helper.total()).isZero();

            assertThat(member.shop.buy()).isEqualTo(10);
            assertThat(member.shop.lateTotal()).isEqualTo(10);
            assertThat(member.helper.total()).isZero();

            member.shop.buyThroughHelper();
            assertThat(member.helper.total()).isEqualTo(11);
        });
    }

    @Test
    void aPutInsideACommandEvicts() {
        with(Caching.class, member -> {
            assertThat(member.helper.total()).isZero();
            assertThatThrownBy(member.shop::buyAndRegret).hasMessage("rolled back from 5");
            assertThat(member.helper.total()).isZero();

            member.points.award(1);
            assertThatThrownBy(member.shop::buyAndRegret).hasMessage("rolled back from 6");
            assertThat(member.helper.total()).isEqualTo(1);
        });
    }

    @Test
    void aFailingCacheDoesNotChangeTheOutcome() {
        with(MissingCache.class, member -> {
            assertThat(member.shop.buyThroughHelper()).isEqualTo(1);
            assertThatThrownBy(member.helper::award).hasMessageContaining("Cannot find cache");
        });
    }

    @Test
    void validationUsesTheTimeOfTheCommand() {
        with(Validating.class, member -> {
            Instant past = Instant.ofEpochSecond(5);
            assertThatThrownBy(() -> member.shop.book(past, 0))
                    .isInstanceOf(ConstraintViolationException.class)
                    .hasMessageMatching("book.seats: .*, book.when: .*");
            assertThatThrownBy(() -> member.shop.book(past, 2)).isInstanceOf(ConstraintViolationException.class);

            // The same call, as an entry from the first second of 1970.
            member.node
                    .arrives(ReplicationTestSupport.committed(
                            3, member.node.entries().get(1)))
                    .join();

            assertThat(member.points.total()).isEqualTo(2);
            assertThat(member.finding()).isEmpty();
        });
    }

    @Test
    void aValidatorWhoseClockCannotBeReplacedIsNamed() {
        with(
                MethodValidationPostProcessor.class,
                member -> assertThat(member.finding()).contains("reads this member's clock"));
    }

    @Test
    void aNestedCommandIsNotRetried() {
        with(Resilient.class, member -> {
            assertThatThrownBy(member.shop::fail).hasMessage("attempt 1");
            assertThatThrownBy(member.points::fail).hasMessage("attempt 5");
            assertThat(member.finding()).isEmpty();
        });
    }

    @Test
    void securityStillDeniesAndIsNamed() {
        with(Secured.class, member -> {
            assertThatThrownBy(member.shop::buy).isInstanceOf(AuthenticationException.class);
            assertThat(member.points.total()).isZero();
            assertThat(member.finding()).contains("calls Points.award(int), which has method security");
        });
    }

    @Test
    void aLeaderOnlyCommandRunsOnEveryMember() {
        with(NeverLeading.class, member -> {
            assertThat(member.shop.buy()).isEqualTo(10);
            assertThatThrownBy(() -> member.points.award(1)).hasMessage("asked for the leader");
        });
    }

    @Test
    void unknownAdviceRunsAndIsNamedUnlessItWasReviewed() {
        with(Custom.class, member -> {
            assertThat(member.shop.buy()).isEqualTo(20);
            assertThat(member.finding()).contains("calls Points.total()", Doubling.class.getName());
        });
        with(Reviewed.class, member -> {
            assertThat(member.shop.buy()).isEqualTo(20);
            assertThat(member.finding()).isEmpty();
        });
    }

    @Validated
    static class Points {
        @ReplicatedState
        private int total;

        @Async
        @LeaderOnly
        @Transactional
        @PreAuthorize("hasRole('ADMIN')")
        @ReplicatedCommand("points.award")
        public void award(int points) {
            total += points;
        }

        @ReplicatedCommand("points.add")
        public int add(int points) {
            total += points;
            return total;
        }

        @ReplicatedCommand("points.book")
        public void book(@Future Instant when, @Positive int seats) {
            total += seats;
        }

        @Retryable(delay = 1)
        @ConcurrencyLimit(1)
        @Deterministic(value = "only commands call it", ignore = Deterministic.Kind.REPEAT)
        @ReplicatedCommand("points.fail")
        public void fail() {
            throw new IllegalStateException("attempt " + ++total);
        }

        @Cacheable("total")
        @ReplicatedQuery
        public int total() {
            return total;
        }
    }

    @Transactional
    static class Helper {
        @Autowired
        Points points;

        @Async
        @CacheEvict("total")
        public void award() {
            points.award(1);
        }

        @Cacheable("total")
        public int total() {
            return points.total();
        }

        @CachePut("total")
        public int addFive() {
            return points.add(5);
        }

        @Deterministic("each member has its own database")
        public void export(@Nullable Statement statement) throws SQLException {
            if (statement != null) {
                statement.execute("delete from points");
            }
        }
    }

    @Lazy
    static class Late {
        @Autowired
        Points points;

        @Transactional
        @Cacheable("late")
        public int total() {
            return points.total();
        }
    }

    static class Shop {
        @Autowired
        Points points;

        @Autowired
        Helper helper;

        @Lazy
        @Autowired
        Late late;

        @ReplicatedCommand("shop.buy")
        public int buy() {
            points.award(10);
            return points.total();
        }

        @ReplicatedCommand("shop.buy-through-helper")
        public int buyThroughHelper() {
            helper.award();
            return points.total();
        }

        @ReplicatedCommand(value = "shop.regret", atomic = true)
        public void buyAndRegret() {
            throw new IllegalStateException("rolled back from " + helper.addFive());
        }

        @ReplicatedCommand("shop.late-total")
        public int lateTotal() {
            return late.total();
        }

        @ReplicatedCommand("shop.export")
        public void export() throws SQLException {
            helper.export(null);
        }

        @ReplicatedCommand("shop.book")
        public void book(Instant when, int seats) {
            points.book(when, seats);
        }

        @ReplicatedCommand("shop.fail")
        public void fail() {
            points.fail();
        }
    }

    @EnableAsync
    static class Asynchronous {}

    @EnableAsync
    static class QueuedTasks implements TaskExecutor {
        private final Deque<Runnable> queued = new ConcurrentLinkedDeque<>();

        @Override
        public void execute(Runnable task) {
            queued.add(task);
        }

        void runAll() {
            while (!queued.isEmpty()) {
                queued.remove().run();
            }
        }
    }

    @EnableResilientMethods
    static class Resilient {}

    @EnableMethodSecurity
    static class Secured {}

    @EnableCaching
    static class Caching extends ConcurrentMapCacheManager {}

    @EnableCaching
    static class MissingCache extends ConcurrentMapCacheManager {
        MissingCache() {
            super("other");
        }
    }

    @EnableTransactionManagement
    static class EmptyPool implements PlatformTransactionManager {
        @Override
        public TransactionStatus getTransaction(@Nullable TransactionDefinition definition) {
            throw new CannotCreateTransactionException("no connection");
        }

        @Override
        public void commit(TransactionStatus status) {}

        @Override
        public void rollback(TransactionStatus status) {}
    }

    @Import(LocalValidatorFactoryBean.class)
    static class Validating {
        @Bean
        static MethodValidationPostProcessor validation(ObjectProvider<Validator> validator) {
            MethodValidationPostProcessor processor = new MethodValidationPostProcessor();
            processor.setValidatorProvider(validator);
            return processor;
        }
    }

    static class NeverLeading {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor leaderOnly() {
            return new LeaderOnlyAdvisor(() -> {
                throw new IllegalStateException("asked for the leader");
            });
        }
    }

    static class Doubling implements MethodInterceptor {
        @Override
        public Object invoke(MethodInvocation call) throws Throwable {
            return 2 * (Integer) call.proceed();
        }
    }

    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static class Custom extends DefaultPointcutAdvisor {
        Custom() {
            super(new NameMatchMethodPointcut().addMethodName("total"), new Doubling());
        }
    }

    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static final class Reviewed extends Custom {
        Reviewed() {
            setAdvice(new Doubling() {
                @Override
                @Deterministic("depends only on the result")
                public Object invoke(MethodInvocation call) throws Throwable {
                    return super.invoke(call);
                }
            });
        }
    }
}
