package io.raftify.docs.outbox;

import com.zaxxer.hikari.HikariDataSource;
import io.raftify.annotation.LeaderEffect;
import io.raftify.docs.outbox.Breakpoints.Step;
import io.raftify.leadership.Leadership;
import io.raftify.replication.PendingTimers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.namedparam.SqlParameterSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The application that each member process runs: the mirror, and the routes with which the test drives it. */
@EnableAutoConfiguration
@Import({Prices.class, PriceMirror.class})
public class ShopApplication {

    /** @param lateStatements the statements that PostgreSQL has executed after a breakpoint held them */
    record Status(boolean leader, int held, int lateStatements) {}

    /** @param errors the last errors of the pending writes */
    record State(Map<Long, Long> prices, int pending, List<String> errors) {}

    /** The price that removes an item. */
    static final long REMOVED = -1;

    private static final Breakpoints BREAKPOINTS = new Breakpoints();

    private final AtomicInteger lateStatements = new AtomicInteger();

    public static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments);
    }

    @Bean
    HikariDataSource dataSource(@Value("${shop.url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url + "&socketTimeout=10");
        pool.setConnectionTimeout(2_000);
        return pool;
    }

    @Bean
    JdbcClient jdbc(DataSource pool, @Value("${shop.check-position:true}") boolean checkPosition) {
        return JdbcClient.create(new NamedParameterJdbcTemplate(pool) {
            @Override
            public int update(String sql, SqlParameterSource parameters) {
                boolean late = BREAKPOINTS.pass(Step.BEFORE_STATEMENT);
                int rows = super.update(
                        checkPosition ? sql : sql.replaceAll("WHERE \\w+.position <= excluded.position", ""),
                        parameters);
                if (late) {
                    lateStatements.incrementAndGet();
                }
                BREAKPOINTS.pass(Step.AFTER_STATEMENT);
                return rows;
            }
        });
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor afterEffect() {
        MethodInterceptor advice = call -> {
            Object result = call.proceed();
            BREAKPOINTS.pass(Step.AFTER_EFFECT);
            return result;
        };
        return new DefaultPointcutAdvisor(AnnotationMatchingPointcut.forMethodAnnotation(LeaderEffect.class), advice);
    }

    @Bean
    RouterFunction<ServerResponse> routes(
            Prices prices, PriceMirror mirror, PendingTimers timers, Leadership leadership) {
        return RouterFunctions.route()
                .POST("/change/{item}/{cents}", run(in -> change(prices, number(in, "item"), number(in, "cents"))))
                .POST("/load/{count}", run(in -> prices.load(Math.toIntExact(number(in, "count")))))
                .POST("/backfill", run(in -> prices.backfill(null)))
                .POST("/adopt", run(in -> mirror.adopt()))
                .POST("/hold/{step}", run(in -> BREAKPOINTS.set(Step.valueOf(in.pathVariable("step")))))
                .POST("/release", run(in -> BREAKPOINTS.release()))
                .GET(
                        "/status",
                        in -> ServerResponse.ok()
                                .body(new Status(
                                        leadership.token().isPresent(), BREAKPOINTS.held(), lateStatements.get())))
                .GET(
                        "/state",
                        in -> ServerResponse.ok()
                                .body(new State(prices.all(), timers.size(), errors(timers, "prices.mirror"))))
                .build();
    }

    static List<String> errors(PendingTimers timers, String task) {
        return timers.pending(task, 10).stream()
                .map(PendingTimers.RowDetails::lastError)
                .filter(Objects::nonNull)
                .toList();
    }

    private static void change(Prices prices, long item, long cents) {
        if (cents == REMOVED) {
            prices.remove(item, null);
        } else {
            prices.set(item, cents, null);
        }
    }

    private static HandlerFunction<ServerResponse> run(Consumer<ServerRequest> action) {
        return request -> {
            action.accept(request);
            return ServerResponse.noContent().build();
        };
    }

    private static long number(ServerRequest request, String name) {
        return Long.parseLong(request.pathVariable(name));
    }
}
