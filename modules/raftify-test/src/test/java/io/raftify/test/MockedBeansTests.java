package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

/** A mock of a replicated bean is a mock and nothing else; beside it, beans are replicated as ever. */
@Tag("extended")
class MockedBeansTests {

    @Nested
    @SpringBootTest(classes = Application.class)
    @AutoConfigureTestMember
    class AsTheTestDeclaresThem {

        @MockitoBean
        Stock stock;

        @MockitoBean
        Shelf shelf;

        @MockitoSpyBean
        Visits visits;

        @Test
        void aMockAnswersAsToldAndASpyIsReplicated() {
            when(stock.take("pen")).thenReturn(7);
            when(shelf.free()).thenReturn(3);

            assertThat(stock.take("pen")).isEqualTo(7);
            assertThat(shelf.free()).isEqualTo(3);
            assertThat(visits.count()).isEqualTo(1);

            verify(stock).take("pen");
            verify(visits).count();
        }
    }

    @Nested
    @SpringBootTest(classes = WithMocks.class)
    @AutoConfigureTestMember
    class AsABeanMethodMakesThem {

        @Test
        void aMockAnswersAsToldAndTheOthersAreReplicated(
                @Autowired Stock stock, @Autowired Shelf shelf, @Autowired Visits visits) {
            when(stock.take("pen")).thenReturn(7);
            when(shelf.free()).thenReturn(3);

            assertThat(stock.take("pen")).isEqualTo(7);
            assertThat(shelf.free()).isEqualTo(3);
            assertThat(visits.count()).isEqualTo(1);

            verify(stock).take("pen");
        }
    }

    /** The annotations stand on the interface, so a mock has them, too. */
    interface Shelf {

        @ReplicatedQuery
        int free();

        @ReplicatedCommand("shelf.put")
        void put(String thing);
    }

    static class Visits {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("visits.count")
        public int count() {
            return ++count;
        }
    }

    @EnableAutoConfiguration
    @Import({Stock.class, Visits.class})
    static class Application {}

    @EnableAutoConfiguration
    @Import(Visits.class)
    static class WithMocks {

        @Bean
        Stock stock() {
            return mock(Stock.class);
        }

        @Bean
        Shelf shelf() {
            return mock(Shelf.class);
        }
    }
}
