package io.raftify.docs.moving;

import com.zaxxer.hikari.HikariDataSource;
import io.raftify.node.RaftNode;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The new version of the service, and the routes with which the test drives it. */
@EnableAutoConfiguration
@Import({Payments.class, PostingTable.class, Move.class})
public class PaymentsApplication {

    /**
     * What one member sees.
     *
     * @param isSent whether the receiver has the journal's last position
     */
    record Progress(boolean isSent, long entries, boolean leads, Map<String, String> warnings) {}

    public static void main(String[] arguments) {
        SpringApplication.run(PaymentsApplication.class, arguments);
    }

    @Bean
    Postings postings() {
        return new Postings();
    }

    @Bean
    HikariDataSource dataSource(@Value("${payments.url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url + "&socketTimeout=30");
        pool.setMaximumPoolSize(4);
        return pool;
    }

    @Bean
    LocalContainerEntityManagerFactoryBean entityManagers(DataSource pool) {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(pool);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(
                AccountRow.class.getName(), HoldRow.class.getName(), PostingRow.class.getName()));
        return factory;
    }

    @Bean
    @Primary
    EntityManager entities(EntityManagerFactory factory) {
        return SharedEntityManagerCreator.createSharedEntityManager(factory);
    }

    @Bean
    JpaTransactionManager transactions(EntityManagerFactory factory) {
        return new JpaTransactionManager(factory);
    }

    @Bean
    RouterFunction<ServerResponse> routes(
            Payments payments, Postings postings, PostingTable history, Move move, RaftNode node) {
        return RouterFunctions.route()
                .POST(
                        "/hold/{hex}/{account}/{cents}/{millis}",
                        answer(in -> payments.hold(
                                new String(HexFormat.of().parseHex(in.pathVariable("hex")), StandardCharsets.UTF_8),
                                number(in, "account"),
                                number(in, "cents"),
                                Duration.ofMillis(number(in, "millis")),
                                null)))
                .POST(
                        "/capture/{id}/{payee}",
                        answer(in -> payments.capture(number(in, "id"), number(in, "payee"), null)))
                .POST("/import-accounts", run(move::importAccounts))
                .POST("/import-changes", run(move::importChanges))
                .POST("/open", run(move::open))
                .POST("/adopt", run(move::adopt))
                .POST("/close", answer(in -> payments.close()))
                .GET("/rows-are-equal", answer(in -> move.rowsAreEqual()))
                .GET(
                        "/progress",
                        answer(in -> new Progress(
                                postings.lastPosition().equals(history.position()),
                                postings.lastNumber(),
                                node.status().leading(),
                                node.warnings())))
                .build();
    }

    private static HandlerFunction<ServerResponse> run(Runnable step) {
        return answer(in -> {
            step.run();
            return true;
        });
    }

    /** Answers a failure with its text. */
    private static HandlerFunction<ServerResponse> answer(Function<ServerRequest, Object> body) {
        return request -> {
            try {
                return ServerResponse.ok().body(body.apply(request));
            } catch (RuntimeException failure) {
                return ServerResponse.status(500).body(failure.toString());
            }
        };
    }

    private static long number(ServerRequest request, String name) {
        return Long.parseLong(request.pathVariable(name));
    }
}
