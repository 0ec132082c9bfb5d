package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import io.raftify.leadership.LeaderOnlyAdvisor;
import io.raftify.leadership.Leadership;
import io.raftify.node.StateMachine;
import io.raftify.node.StorageType;
import io.raftify.seam.Referee;
import io.raftify.seam.StallReferee.BlockingQuery;
import java.time.Duration;
import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Which queries count as those of a job that has yet to ask for its fencing token. */
@NullMarked
@RaftClusterTest(
        nodes = 1,
        storage = StorageType.MEMORY,
        timeout = "60s",
        properties = {"raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
@Import({
    TokenReachTests.Books.class,
    TokenReachTests.Jobs.class,
    TokenReachTests.FencedSender.class,
    TokenReachTests.Mailer.class,
    TokenReachTests.Tokens.class
})
@Tag("extended")
class TokenReachTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static final List<Long> sent = new CopyOnWriteArrayList<>();
    private static volatile boolean started;
    private static volatile CompletableFuture<Void> entered = new CompletableFuture<>();
    private static volatile CompletableFuture<Void> released = new CompletableFuture<>();

    static class Books {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("books.increment")
        public int increment() {
            return ++count;
        }

        @ReplicatedQuery
        public void scan() {
            entered.complete(null);
            released.join();
        }
    }

    interface Sender {
        void send();
    }

    static class FencedSender implements Sender {

        private final Leadership leadership;

        FencedSender(Leadership leadership) {
            this.leadership = leadership;
        }

        @Override
        public void send() {
            leadership.token().ifPresent(sent::add);
        }
    }

    static class Mailer {

        @LeaderOnly
        public void mail() {
            sent.add(0L);
        }

        @LeaderOnly
        public void mailReport(Books books) {
            books.scan();
        }
    }

    interface TokenSource {
        OptionalLong next();
    }

    static class Tokens {

        @Bean
        TokenSource tokenSource(Leadership leadership) {
            return leadership::token;
        }
    }

    static class Jobs {

        private final Books books;
        private final Leadership leadership;
        private final Supplier<OptionalLong> ownReference;
        private final List<Sender> senders;
        private final ObjectProvider<Sender> provider;
        private final TokenSource source;
        private final Mailer mailer;

        private final List<Sender> lazySenders = Collections.unmodifiableList(new AbstractList<>() {
            @Override
            public Sender get(int index) {
                throw new IndexOutOfBoundsException(index);
            }

            @Override
            public int size() {
                if (!started) {
                    throw new UnsupportedOperationException("The start has loaded a lazy list");
                }
                return 0;
            }
        });

        Jobs(
                Books books,
                Leadership leadership,
                List<Sender> senders,
                ObjectProvider<Sender> provider,
                TokenSource source,
                Mailer mailer) {
            this.books = books;
            this.leadership = leadership;
            this.ownReference = leadership::token;
            this.senders = senders;
            this.provider = provider;
            this.source = source;
            this.mailer = mailer;
        }

        @LeaderOnly
        public void directly() {
            books.scan();
            leadership.token().ifPresent(sent::add);
        }

        @LeaderOnly
        public void throughAFieldWithAMethodReference() {
            books.scan();
            ownReference.get().ifPresent(sent::add);
        }

        @LeaderOnly
        public void throughInjectedBeans() {
            books.scan();
            senders.forEach(Sender::send);
        }

        @LeaderOnly
        public void throughAProvider() {
            books.scan();
            provider.getObject().send();
        }

        @LeaderOnly
        public void throughALambdaBean() {
            books.scan();
            source.next().ifPresent(sent::add);
        }

        @LeaderOnly
        public void throughTheProxyOfAnotherJob() {
            books.scan();
            mailer.mail();
        }

        @LeaderOnly
        public void afterAnotherJob() {
            mailer.mail();
            directly();
        }

        @LeaderOnly
        public void withinAnotherJob() {
            mailer.mailReport(books);
        }

        @LeaderOnly
        public void besideALazyList() {
            books.scan();
            lazySenders.forEach(Sender::send);
        }

        @LeaderOnly
        public void never() {
            books.scan();
        }

        @LeaderOnly
        public void beforeTheQuery() {
            leadership.token().ifPresent(sent::add);
            books.scan();
        }

        public void outsideAJob() {
            books.scan();
            leadership.token().ifPresent(sent::add);
        }
    }

    private final RaftClusterNode member;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    TokenReachTests(RaftCluster cluster) {
        this.member = cluster.leader();
    }

    @BeforeEach
    void endTheStart() {
        started = true;
    }

    @AfterEach
    void endTheQuery() {
        released.complete(null);
        threads.shutdown();
    }

    static Stream<Named<Consumer<Jobs>>> jobsThatAskLater() {
        return Stream.of(
                Named.of("directly", Jobs::directly),
                Named.of("through a field", Jobs::throughAFieldWithAMethodReference),
                Named.of("through injected beans", Jobs::throughInjectedBeans),
                Named.of("through a provider", Jobs::throughAProvider),
                Named.of("through a lambda bean", Jobs::throughALambdaBean),
                Named.of("through another job", Jobs::throughTheProxyOfAnotherJob),
                Named.of("beside a lazy list", Jobs::besideALazyList),
                Named.of("after another job", Jobs::afterAnotherJob));
    }

    static Stream<Named<Consumer<Jobs>>> otherCalls() {
        return Stream.of(
                Named.of("a job without a token", Jobs::never),
                Named.of("a job that has its token", Jobs::beforeTheQuery),
                Named.of("a job whose nested job has begun", Jobs::withinAnotherJob),
                Named.of("a method that is no job", Jobs::outsideAJob));
    }

    @ParameterizedTest
    @MethodSource("jobsThatAskLater")
    void queryPrecedesTheToken(Consumer<Jobs> job) throws Exception {
        whileACommandWaitsFor(job, query -> assertThat(query.precedesToken()).isTrue());
    }

    @ParameterizedTest
    @MethodSource("otherCalls")
    void queryPrecedesNoToken(Consumer<Jobs> call) throws Exception {
        whileACommandWaitsFor(call, query -> assertThat(query.precedesToken()).isFalse());
    }

    @Test
    void onlyAJobThatWasCalledBeforeIsLikelyToRepeat() throws Exception {
        Duration hour = Duration.ofHours(1);
        whileACommandWaitsFor(
                Jobs::outsideAJob,
                query -> assertThat(query.repeatsWithin(hour)).isFalse());
        whileACommandWaitsFor(
                Jobs::never, query -> assertThat(query.continues()).isTrue());
        whileACommandWaitsFor(Jobs::never, query -> {
            assertThat(query.repeatsWithin(hour)).isTrue();
            assertThat(query.repeatsWithin(Duration.ZERO)).isFalse();
        });
    }

    @Test
    void mockOfTheLeadershipDecidesWhetherAJobRuns() {
        Leadership leadership = mock(Leadership.class);
        ProxyFactory factory = new ProxyFactory(new Mailer());
        factory.addAdvisor(new LeaderOnlyAdvisor(() -> leadership));
        Mailer mailer = (Mailer) factory.getProxy();
        when(leadership.token()).thenReturn(OptionalLong.empty()).thenReturn(OptionalLong.of(7));
        sent.clear();

        mailer.mail();
        assertThat(sent).isEmpty();

        mailer.mail();
        assertThat(sent).hasSize(1);
    }

    private void whileACommandWaitsFor(Consumer<Jobs> call, Consumer<BlockingQuery> assertions) throws Exception {
        Referee referee = Referee.of(member.bean(StateMachine.class));
        entered = new CompletableFuture<>();
        released = new CompletableFuture<>();
        Future<?> running = threads.submit(() -> call.accept(member.bean(Jobs.class)));
        entered.get(1, TimeUnit.MINUTES);
        Future<Integer> command = threads.submit(member.bean(Books.class)::increment);
        BlockingQuery query = await().pollInterval(Duration.ofMillis(5))
                .atMost(MINUTE)
                .until(referee::blockingQuery, Objects::nonNull);

        assertions.accept(query);

        released.complete(null);
        running.get(1, TimeUnit.MINUTES);
        command.get(1, TimeUnit.MINUTES);
        assertThat(query.continues()).isFalse();
    }
}
