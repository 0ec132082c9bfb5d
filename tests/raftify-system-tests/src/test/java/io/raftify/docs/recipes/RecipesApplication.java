package io.raftify.docs.recipes;

import io.raftify.leadership.Leadership;
import java.nio.file.Path;
import java.util.Objects;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

/** The application that each member process runs: the recipes, and the routes with which the test drives them. */
@EnableAutoConfiguration
@Import({Scoreboard.class, ScoreTopic.class, StompConfiguration.class, ScoreStreams.class, Jobs.class, JobWorker.class})
public class RecipesApplication {

    static final String PROFILE = "recipes";

    public static void main(String[] arguments) {
        new SpringApplicationBuilder(RecipesApplication.class).profiles(PROFILE).run(arguments);
    }

    @Bean
    Printer printer(@Value("${printer.directory}") String directory) {
        return new Printer(Path.of(directory));
    }

    @Bean
    RouterFunction<ServerResponse> routes(Scoreboard board, Jobs jobs, Leadership leadership) {
        return RouterFunctions.route()
                .GET("/leads", in -> ok(leadership.token().isPresent()))
                .POST("/points/{points}", in -> {
                    board.add(Integer.parseInt(in.pathVariable("points")), null);
                    return ok(true);
                })
                .POST("/jobs/{id}", in -> ok(jobs.submit(in.pathVariable("id"), in.pathVariable("id"), null)))
                .GET("/jobs/{id}", in -> ok(Objects.requireNonNull(jobs.find(in.pathVariable("id")))))
                .build();
    }

    private static ServerResponse ok(Object body) {
        return ServerResponse.ok().body(body);
    }
}
