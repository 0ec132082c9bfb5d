package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import tools.jackson.databind.json.JsonMapper;

/** What a program gets without any property: copies of the state, exact JSON, and separate limits for its effects. */
@NullMarked
class SafeDefaultsTests {

    static class Owner {
        int id;

        public int getId() {
            return id;
        }
    }

    static class Owners {

        @ReplicatedState
        final List<Owner> owners = new ArrayList<>();

        @ReplicatedCommand("owners.add")
        public void add() {
            Owner owner = new Owner();
            owner.id = owners.size();
            owners.add(owner);
        }

        @ReplicatedQuery
        public List<Owner> all() {
            return List.copyOf(owners);
        }

        @ReplicatedQuery
        public Owner find(int id) {
            return owners.get(id);
        }

        @ReplicatedQuery
        public List<Owner> field() {
            return owners;
        }

        public List<Owner> view() {
            return Collections.unmodifiableList(owners);
        }
    }

    sealed interface Shape {}

    record Circle(int r) implements Shape {}

    /** Its id is meant for results only. */
    static class Note {
        private final int id = Integer.parseInt("7");
        public String text = "";

        public int getId() {
            return id;
        }
    }

    static class Remote {

        @ReplicatedState
        int calls;

        @ReplicatedCommand("remote.date")
        public LocalDate date(LocalDate date) {
            calls++;
            return date;
        }

        @ReplicatedCommand("remote.flag")
        public boolean flag(boolean flag) {
            calls++;
            return flag;
        }

        @ReplicatedCommand("remote.hour")
        public int hour(OffsetDateTime time) {
            calls++;
            return time.getHour();
        }

        @ReplicatedQuery
        public Shape shape() {
            return new Circle(2);
        }

        @ReplicatedQuery
        public String text(Note note) {
            return note.text;
        }
    }

    static class Pool {

        private final AtomicInteger inUse = new AtomicInteger();
        private final AtomicInteger peak = new AtomicInteger();
        private final Semaphore mayReturn = new Semaphore(0);

        void use() throws InterruptedException {
            peak.accumulateAndGet(inUse.incrementAndGet(), Math::max);
            mayReturn.acquire();
            inUse.decrementAndGet();
        }
    }

    static class Senders {

        final Pool shared = new Pool();
        final Pool separate = new Pool();

        @LeaderEffect(value = "a", timeout = "5m")
        void first(String key) throws InterruptedException {
            shared.use();
        }

        @LeaderEffect(value = "b", timeout = "5m")
        void second(String key) throws InterruptedException {
            shared.use();
        }

        @LeaderEffect(value = "c", timeout = "5m")
        void third(String key) throws InterruptedException {
            shared.use();
        }

        @LeaderEffect(value = "d", timeout = "5m", concurrency = "20")
        void declared(String key) throws InterruptedException {
            separate.use();
        }
    }

    @Test
    void eachResultIsACopy() {
        with(Owners.class).run(context -> {
            Owners owners = context.getBean(Owners.class);
            owners.add();
            owners.add();

            assertThat(owners.all().indexOf(owners.find(1))).isEqualTo(-1);
        });
    }

    @Test
    void viewFromAGetterDoesNotFollowCommands() {
        with(Owners.class).run(context -> {
            Owners owners = context.getBean(Owners.class);
            List<Owner> gauge = owners.view();

            owners.add();

            assertThat(gauge).isEmpty();
        });
    }

    @Test
    void queryNeverReturnsAReplicatedCollectionItself() {
        with(Owners.class).run(context -> {
            Owners owners = context.getBean(Owners.class);
            owners.add();

            owners.field().clear();

            assertThat(owners.all()).hasSize(1);
        });
    }

    @Test
    void remoteJsonIsExact() {
        with(Remote.class).run(context -> {
            JsonCaller calls = json(context);

            assertThatExceptionOfType(UnsupportedArgumentException.class)
                    .isThrownBy(() -> calls.command("remote.date", "[\"2026-01-05T10:15:00\"]", ""));
            assertThatExceptionOfType(UnsupportedArgumentException.class)
                    .isThrownBy(() -> calls.command("remote.flag", "[-1]", ""));
            assertThat(calls.command("remote.hour", "[\"2026-01-05T10:15+02:00\"]", ""))
                    .isEqualTo("10");
            assertThatExceptionOfType(UnsupportedArgumentException.class)
                    .isThrownBy(() -> calls.query("bean.text", "[{\"id\":7,\"text\":\"a\"}]"))
                    .withMessageContaining("'id'");
        });
    }

    @Test
    void sealedResultNamesItsType() {
        with(Remote.class)
                .run(context ->
                        assertThat(json(context).query("bean.shape", "")).isEqualTo("{\"@type\":\"Circle\",\"r\":2}"));
    }

    @Test
    void eachEffectWithoutAConcurrencyHasItsOwnLimit() {
        int atOnce = 3 * 16;
        with(Senders.class).withUserConfiguration(Script.class).run(context -> {
            Senders senders = context.getBean(Senders.class);
            Script.run(context, command -> {
                for (String task : List.of("a", "b", "c", "d")) {
                    for (int key = 0; key < 30; key++) {
                        command.schedule(task, "key " + key, Duration.ZERO);
                    }
                }
            });
            try {
                eventually(() -> assertThat(senders.shared.inUse).hasValueGreaterThanOrEqualTo(atOnce));
                eventually(() -> assertThat(senders.separate.inUse).hasValue(20));
            } finally {
                senders.shared.mayReturn.release(90);
                senders.separate.mayReturn.release(30);
            }

            eventually(() ->
                    assertThat(context.getBean(PendingTimers.class).size()).isZero());
            assertThat(senders.shared.peak).hasValue(atOnce);
        });
    }

    private static ApplicationContextRunner with(Class<?> bean) {
        return context().withBean("bean", bean);
    }

    private static JsonCaller json(ApplicationContext context) {
        return new JsonCaller(context, new JsonMapper());
    }
}
