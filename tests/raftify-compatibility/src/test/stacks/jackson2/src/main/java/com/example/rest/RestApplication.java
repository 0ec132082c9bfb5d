package com.example.rest;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.codec.json.Jackson2JsonDecoder;
import org.springframework.http.codec.json.Jackson2JsonEncoder;
import org.springframework.http.converter.AbstractJacksonHttpMessageConverter;
import org.springframework.http.converter.json.MappingJackson2HttpMessageConverter;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Posts an order to its own server, which returns the body. Only Jackson 2 knows the order's annotation. */
@SpringBootApplication
@SuppressWarnings("removal")
public class RestApplication {

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    public record Order(int orderId) {}

    public static void main(String[] arguments) {
        SpringApplication.run(RestApplication.class, arguments);
    }

    @Bean
    CommandLineRunner post() {
        return arguments -> {
            HttpServer server = startEcho();
            String url = "http://127.0.0.1:" + server.getAddress().getPort();

            RestTemplate template = new RestTemplate();
            template.getMessageConverters().removeIf(converter -> converter instanceof AbstractJacksonHttpMessageConverter);
            template.getMessageConverters().add(new MappingJackson2HttpMessageConverter());
            WebClient client = WebClient.builder()
                    .codecs(codecs -> {
                        codecs.defaultCodecs().jacksonJsonEncoder(new Jackson2JsonEncoder());
                        codecs.defaultCodecs().jacksonJsonDecoder(new Jackson2JsonDecoder());
                    })
                    .build();

            System.out.println("Plain RestTemplate: " + post(new RestTemplate(), url));
            System.out.println("Plain WebClient: " + post(WebClient.create(), url));
            System.out.println("Configured RestTemplate: " + post(template, url));
            System.out.println("Configured WebClient: " + post(client, url));
            System.out.println("Result: done");
            server.stop(0);
        };
    }

    private static String post(RestTemplate template, String url) {
        return template.postForObject(url, new Order(7), String.class);
    }

    private static String post(WebClient client, String url) {
        return client.post()
                .uri(url)
                .bodyValue(new Order(7))
                .retrieve()
                .bodyToMono(String.class)
                .block(Duration.ofMinutes(1));
    }

    private static HttpServer startEcho() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        return server;
    }
}
