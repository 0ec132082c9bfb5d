package io.raftify.service;

import io.grpc.ServerInterceptor;
import io.raftify.replication.events.EventFeed;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Declares the {@code Watch} service, and decides whether it sends events. */
@Configuration(proxyBeanMethods = false)
final class WatchConfiguration {

    private static final String EVENTS = "raftify.service.events";

    private static final String CUSTOMIZER = "org.springframework.grpc.server.ServerBuilderCustomizer";

    /** Interceptors and customizers in these packages deny no call. */
    private static final List<String> NEUTRAL =
            List.of("io.micrometer.", "org.springframework.boot.", "org.springframework.grpc.server.exception.");

    @Bean
    WatchService raftifyWatchService(EventFeed feed, UnaryRules rules, CallStreams calls, ApplicationContext context) {
        Boolean configured = context.getEnvironment().getProperty(EVENTS, Boolean.class);
        // Decided at the first stream, when all beans exist.
        Supplier<String> withheld = SingletonSupplier.of(() -> withheld(configured, context));
        return new WatchService(context, rules, calls.reports, feed, withheld, WatchService.Limits.DEFAULT);
    }

    /** Rules for commands and queries do not cover events, so an application that may have such rules must opt in. */
    private static String withheld(@Nullable Boolean configured, ApplicationContext context) {
        if (configured != null) {
            return configured ? "" : "The members send no events, because " + EVENTS + " is false.";
        }
        return Stream.of(BeanFactoryUtils.beanNamesIncludingAncestors(context))
                .filter(name -> mayRestrictCalls(context, name))
                .findFirst()
                .map(name -> "The members send no events, because their bean '" + name
                        + "' may restrict calls by rules that do not cover events. Admit to raftify.v1.WatchService/Watch only"
                        + " clients that may read all events, and set " + EVENTS + "=true on the members.")
                .orElse("");
    }

    /** Looks at beans, because Spring Security may be on the class path without being used. */
    private static boolean mayRestrictCalls(ApplicationContext context, String bean) {
        Class<?> type = context.getType(bean, false);
        if (type == null) {
            return false;
        }
        String name = type.getName();
        if (name.startsWith("org.springframework.security.")) {
            return !name.startsWith("org.springframework.security.crypto.");
        }
        boolean intercepts = ServerInterceptor.class.isAssignableFrom(type)
                || ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                        .anyMatch(each -> each.getName().equals(CUSTOMIZER));
        return intercepts && NEUTRAL.stream().noneMatch(name::startsWith);
    }
}
