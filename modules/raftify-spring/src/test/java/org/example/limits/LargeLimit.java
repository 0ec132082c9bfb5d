package org.example.limits;

import org.jspecify.annotations.NullMarked;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;

@NullMarked
public class LargeLimit {
    @Bean
    Till till(ApplicationEventPublisher events) {
        return new Till(100, events);
    }
}
