package io.raftify.docs.outbox;

import com.zaxxer.hikari.HikariDataSource;
import io.raftify.docs.outbox.Tickets.Order;
import io.raftify.leadership.Leadership;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import io.raftify.seam.InternalNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The ticket shop of database.md, and the routes with which the test drives it. */
@EnableAutoConfiguration
@EnableScheduling
@Import({Tickets.class, OrderTables.class})
public class SaleApplication {

    static final long EVENT = 1;
    static final long SOLD_OUT = 0;

    /**
     * What one member knows without a majority.
     *
     * @param alerts the names of the warnings that are no notices
     */
    record Local(boolean leader, Map<String, String> warnings, Set<String> alerts) {}

    /** @param unwritten the pending effects */
    record Sale(int left, List<Order> orders, int unwritten, List<String> errors) {}

    public static void main(String[] arguments) {
        SpringApplication.run(SaleApplication.class, arguments);
    }

    @Bean
    HikariDataSource dataSource(@Value("${shop.url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url + "&socketTimeout=10");
        pool.setConnectionTimeout(2_000);
        pool.setMaximumPoolSize(4);
        return pool;
    }

    @Bean
    JdbcClient jdbc(DataSource pool) {
        return JdbcClient.create(pool);
    }

    @Bean
    RouterFunction<ServerResponse> routes(
            Tickets tickets, OrderTables tables, PendingTimers timers, Leadership leadership, RaftNode node) {
        return RouterFunctions.route()
                .POST(
                        "/order/{request}",
                        answer(in -> tickets.order(in.pathVariable("request"), EVENT, null)
                                .orElse(SOLD_OUT)))
                .POST("/pay/{id}", answer(in -> tickets.pay(number(in, "id"), null)))
                .POST("/hurry/{id}/{millis}", in -> {
                    tickets.hurry(number(in, "id"), number(in, "millis"), null);
                    return ServerResponse.noContent().build();
                })
                .POST("/rebuild", in -> {
                    tables.rebuild();
                    return ServerResponse.noContent().build();
                })
                .POST("/write-again", in -> {
                    tickets.writeAgain(null);
                    return ServerResponse.noContent().build();
                })
                .GET(
                        "/local",
                        answer(in -> new Local(
                                leadership.token().isPresent(),
                                node.warnings(),
                                ((InternalNode) node).operatorWarnings().keySet())))
                .GET(
                        "/sale",
                        answer(in -> new Sale(
                                tickets.left(EVENT),
                                tickets.all(),
                                timers.task("orders.write").pending(),
                                ShopApplication.errors(timers, "orders.write"))))
                .build();
    }

    private static HandlerFunction<ServerResponse> answer(Function<ServerRequest, Object> body) {
        return request -> ServerResponse.ok().body(body.apply(request));
    }

    private static long number(ServerRequest request, String name) {
        return Long.parseLong(request.pathVariable(name));
    }
}
