package org.example.limits;

import org.jspecify.annotations.NullMarked;
import org.springframework.context.ApplicationEventPublisher;

@NullMarked
record Till(int limit, ApplicationEventPublisher events) {}
