package io.raftify.docs.journals;

import com.zaxxer.hikari.HikariDataSource;
import io.raftify.docs.outbox.Breakpoints;
import io.raftify.docs.outbox.Breakpoints.Step;
import io.raftify.leadership.Leadership;
import io.raftify.node.RaftNode;
import io.raftify.replication.journal.JdbcJournalReceiver;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The application that each member process runs: the ledger, and the routes with which the test drives it. */
@EnableAutoConfiguration
@Import({Ledger.class, Postings.class, Recovery.class})
public class LedgerApplication {

    /**
     * What one member knows without a majority.
     *
     * @param held the batches that have reached the latest breakpoint
     * @param released the batches that have gone on after any breakpoint
     */
    record Local(boolean leader, int held, int released, Map<String, String> warnings) {}

    record Books(Map<Long, Long> balances, String position, long unsent) {}

    private static final Breakpoints BREAKPOINTS = new Breakpoints();
    private static final AtomicInteger RELEASED = new AtomicInteger();

    /** Stops where the test has set a breakpoint: while it holds the position's row, or after its commit. */
    static class HeldTable extends PostingsTable {

        HeldTable(Postings postings, PlatformTransactionManager transactions, JdbcClient jdbc) {
            super(postings, transactions, jdbc);
        }

        @Override
        public void store(Batch<Posting> batch) {
            super.store(batch);
            pass(Step.AFTER_STATEMENT);
        }

        @Override
        protected void insert(List<Entry<Posting>> entries) {
            pass(Step.BEFORE_STATEMENT);
            super.insert(entries);
        }

        private static void pass(Step step) {
            if (BREAKPOINTS.pass(step)) {
                RELEASED.incrementAndGet();
            }
        }

        @Override
        public Duration timeout() {
            return Duration.ofSeconds(10);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(LedgerApplication.class, arguments);
    }

    @Bean
    HikariDataSource dataSource(@Value("${ledger.url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url + "&socketTimeout=30");
        pool.setConnectionTimeout(2_000);
        pool.setMaximumPoolSize(2);
        return pool;
    }

    @Bean
    JdbcClient jdbc(DataSource pool) {
        return JdbcClient.create(pool);
    }

    @Bean
    PlatformTransactionManager transactions(DataSource pool, @Value("${ledger.jpa:false}") boolean jpa) {
        return jpa
                ? new JpaTransactionManager(JpaPostingsTable.entityManagers(pool))
                : new JdbcTransactionManager(pool);
    }

    @Bean
    JdbcJournalReceiver<Posting> receiver(Postings postings, PlatformTransactionManager transactions, JdbcClient jdbc) {
        return transactions instanceof JpaTransactionManager jpa
                ? new JpaPostingsTable(postings, jpa)
                : new HeldTable(postings, transactions, jdbc);
    }

    @Bean
    RouterFunction<ServerResponse> routes(
            Ledger ledger, Postings postings, Recovery recovery, Leadership leadership, RaftNode node) {
        return RouterFunctions.route()
                .POST(
                        "/transfer/{request}/{from}/{to}/{cents}",
                        run(in -> ledger.transfer(
                                in.pathVariable("request"),
                                number(in, "from"),
                                number(in, "to"),
                                number(in, "cents"),
                                null)))
                .POST("/pay-out/{accounts}", run(in -> ledger.payOut(Math.toIntExact(number(in, "accounts")), null)))
                .POST("/begin-fees/{account}", run(in -> ledger.beginFees(number(in, "account"), null)))
                .POST("/adopt", run(in -> recovery.adoptNewerEntries()))
                .POST("/import", run(in -> recovery.importIntoNewCluster()))
                .POST("/rebuild", run(in -> recovery.rebuildDatabase()))
                .POST("/hold/{step}", run(in -> BREAKPOINTS.set(Step.valueOf(in.pathVariable("step")))))
                .POST("/release", run(in -> BREAKPOINTS.release()))
                .GET(
                        "/local",
                        in -> ServerResponse.ok()
                                .body(new Local(
                                        leadership.token().isPresent(),
                                        BREAKPOINTS.held(),
                                        RELEASED.get(),
                                        node.warnings())))
                .GET(
                        "/books",
                        in -> ServerResponse.ok()
                                .body(new Books(
                                        ledger.balances(),
                                        postings.lastPosition().toString(),
                                        postings.unsent())))
                .build();
    }

    /** Answers a failure with its text. */
    private static HandlerFunction<ServerResponse> run(Consumer<ServerRequest> action) {
        return request -> {
            try {
                action.accept(request);
            } catch (RuntimeException failure) {
                return ServerResponse.status(500).body(failure.toString());
            }
            return ServerResponse.noContent().build();
        };
    }

    private static long number(ServerRequest request, String name) {
        return Long.parseLong(request.pathVariable(name));
    }
}
