package io.raftify.replication.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.Resync;
import io.raftify.replication.StateDivergence;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;

@NullMarked
class ListenerTypesTests {

    sealed interface Change {}

    record Sold() implements Change {}

    record Wrapped() {}

    record OfClass() {}

    record OfLambda() {}

    static class Declared {
        @EventListener
        void parameter(Change event) {}

        @EventListener({Resync.class, Sold.class})
        void annotation(Object event) {}

        @EventListener
        void wrapper(PayloadApplicationEvent<Wrapped> event) {}

        @Bean
        ApplicationListener<PayloadApplicationEvent<OfLambda>> lambda() {
            return event -> {};
        }
    }

    static class Implementing implements ApplicationListener<PayloadApplicationEvent<OfClass>> {
        @Override
        public void onApplicationEvent(PayloadApplicationEvent<OfClass> event) {}
    }

    static class Local {
        @EventListener
        void spring(ContextRefreshedEvent event) {}

        @EventListener
        void member(StateDivergence event) {}

        @Bean
        ApplicationListener<ContextRefreshedEvent> lambda() {
            return event -> {};
        }
    }

    static class OfObject {
        @EventListener
        void any(Object event) {}
    }

    static class OfApplicationEvent {
        @EventListener
        void any(ApplicationEvent event) {}
    }

    private static Set<Class<?>> types(Consumer<AnnotationConfigApplicationContext> later, Class<?>... beans) {
        try (var context = new AnnotationConfigApplicationContext(beans)) {
            later.accept(context);
            return ListenerTypes.of(context);
        }
    }

    @Test
    void findsEveryKindOfDeclaration() {
        assertThat(types(context -> {}, Declared.class, Implementing.class))
                .containsExactlyInAnyOrder(
                        Change.class, Resync.class, Sold.class, Wrapped.class, OfLambda.class, OfClass.class);
    }

    @Test
    void eventsOfSpringAndOfTheMemberAreNotRequested() {
        assertThat(types(context -> {}, Local.class)).isEmpty();
    }

    @Test
    void listenerWithoutATypeRequestsEverything() {
        assertThat(types(context -> {}, OfObject.class)).containsExactly(Object.class);
        assertThat(types(context -> {}, OfApplicationEvent.class)).containsExactly(Object.class);
        assertThat(types(
                        context -> context.addApplicationListener(ApplicationListener.forPayload(event -> {})),
                        Local.class))
                .containsExactly(Object.class);
    }

    @Test
    void includesTheListenersOfAParent() {
        try (var parent = new AnnotationConfigApplicationContext(Implementing.class)) {
            assertThat(types(context -> context.setParent(parent), Local.class)).containsExactly(OfClass.class);
        }
    }
}
