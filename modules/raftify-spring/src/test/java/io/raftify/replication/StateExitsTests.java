package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.Script.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.support.Proxies;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.EventListener;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import reactor.core.publisher.Mono;

@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class StateExitsTests {

    private static final String UNCHANGED = "{1=Ada[Rex]} 1";

    static class Owner {
        String name = "";
        final List<String> pets = new ArrayList<>();

        @Override
        public String toString() {
            return name + pets;
        }
    }

    record Card(String title, Owner owner) {}

    interface Page<T> {
        List<T> content();
    }

    static final class ListPage<T> implements Page<T> {
        private final List<T> content;

        ListPage(List<T> content) {
            this.content = content;
        }

        @Override
        public List<T> content() {
            return content;
        }
    }

    static final class Rejected extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final transient Object subject;

        Rejected(Object subject) {
            this.subject = subject;
        }
    }

    static final class Renamed extends ApplicationEvent {
        private static final long serialVersionUID = 1L;

        Renamed(Owner owner) {
            super(owner);
        }
    }

    static class Clinic {

        @ReplicatedState
        private final Map<Integer, Owner> owners = new TreeMap<>();

        @ReplicatedState
        private final AtomicLong visits = new AtomicLong();

        @ReplicatedState
        private List<String> offers = List.of("check-up");

        private final Map<Integer, Owner> readOnly = Collections.unmodifiableMap(owners);
        private final Logger log = LoggerFactory.getLogger(Clinic.class);
        private final List<String> localNotes = new ArrayList<>();
        private final List<Object> subscribers = new CopyOnWriteArrayList<>();

        @ReplicatedCommand("clinic.register")
        public void register(int id, String name, String pet) {
            Owner owner = new Owner();
            owner.name = name;
            owner.pets.add(pet);
            owners.put(id, owner);
            visits.incrementAndGet();
        }

        @ReplicatedCommand("clinic.save")
        public Owner save(int id, Owner owner) {
            owners.put(id, owner);
            return owner;
        }

        @ReplicatedCommand("clinic.announce")
        public void announce(@Nullable CommandContext context) {
            context.publish(new Card("card", owners.get(1)));
            context.publish(new Renamed(owners.get(1)));
        }

        @ReplicatedCommand("clinic.reject")
        public void reject() {
            throw new Rejected(owners.get(1));
        }

        @ReplicatedQuery
        public String describe() {
            return owners + " " + visits;
        }

        @ReplicatedQuery
        public Owner find(int id) {
            return owners.get(id);
        }

        @ReplicatedQuery
        public Optional<Owner> optional() {
            return Optional.of(owners.get(1));
        }

        @ReplicatedQuery
        public CompletableFuture<Owner> future() {
            return CompletableFuture.completedFuture(owners.get(1));
        }

        @ReplicatedQuery
        public Mono<Owner> mono() {
            return Mono.fromSupplier(() -> owners.get(1));
        }

        @ReplicatedQuery
        public Map<Integer, Owner> all() {
            return owners;
        }

        @ReplicatedQuery
        public Map<Integer, Owner> shallowCopy() {
            return Map.copyOf(owners);
        }

        @ReplicatedQuery
        public Collection<Owner> view() {
            return Collections.unmodifiableCollection(owners.values());
        }

        @ReplicatedQuery
        public Page<? extends Owner> page() {
            return new ListPage<>(List.copyOf(owners.values()));
        }

        @ReplicatedQuery
        public Object untyped() {
            return new Card("card", owners.get(1));
        }

        @ReplicatedQuery
        public AtomicLong visits() {
            return visits;
        }

        @ReplicatedQuery
        public List<String> offers() {
            return offers;
        }

        @ReplicatedQuery
        public void fail() {
            throw new IllegalStateException(new Rejected(owners.get(1)));
        }

        @ReplicatedQuery
        public void forEach(Consumer<? super Owner> action) {
            owners.values().forEach(action);
        }

        @ReplicatedQuery
        public void fill(Map<String, Object> model) {
            model.put("owner", owners.get(1));
        }

        @ReplicatedQuery
        public SseEmitter subscribe() throws IOException {
            SseEmitter emitter = new SseEmitter();
            emitter.send(offers);
            subscribers.add(emitter);
            return emitter;
        }

        public Map<Integer, Owner> getOwners() {
            return owners;
        }

        public Map<Integer, Owner> getReadOnly() {
            return readOnly;
        }

        @ReplicatedQuery
        public Queue<String> queue() {
            Queue<String> queue = new LinkedBlockingQueue<>(offers);
            subscribers.add(queue);
            return queue;
        }

        public List<String> follow() {
            List<String> feed = new CopyOnWriteArrayList<>(offers);
            subscribers.add(feed);
            return feed;
        }

        public List<Owner> logged() {
            List<Owner> all = new ArrayList<>(owners.values());
            log.trace("Returning {}", all);
            return all;
        }

        public Owner first() {
            return lookUp();
        }

        private Owner lookUp() {
            return owners.get(1);
        }

        public CompletableFuture<Owner> awaitFirst(StateWatch watch) {
            return watch.until(() -> owners.get(1), owner -> true, Duration.ofMinutes(1));
        }

        public DeferredResult<Integer> poll() {
            DeferredResult<Integer> result = new DeferredResult<>((long) owners.size());
            subscribers.add(result);
            return result;
        }

        public List<String> getLocalNotes() {
            return localNotes;
        }

        public List<Object> getSubscribers() {
            return subscribers;
        }
    }

    static class Listener {
        final List<Owner> seen = new CopyOnWriteArrayList<>();

        @EventListener
        void on(Card card) {
            seen.add(card.owner());
        }

        @EventListener
        void on(Renamed event) {
            seen.add((Owner) event.getSource());
        }
    }

    static Stream<Named<Function<Clinic, Owner>>> exits() {
        return Stream.of(
                Named.of("element", clinic -> clinic.find(1)),
                Named.of("optional", clinic -> clinic.optional().orElseThrow()),
                Named.of("future", clinic -> clinic.future().join()),
                Named.of("mono", clinic -> clinic.mono().block()),
                Named.of("field", clinic -> clinic.all().remove(1)),
                Named.of("shallow copy", clinic -> clinic.shallowCopy().get(1)),
                Named.of("view", clinic -> clinic.view().iterator().next()),
                Named.of("interface", clinic -> clinic.page().content().get(0)),
                Named.of("object", clinic -> ((Card) clinic.untyped()).owner()),
                Named.of("getter", clinic -> clinic.getOwners().remove(1)),
                Named.of("getter of a view", clinic -> clinic.getReadOnly().get(1)),
                Named.of("logged list", clinic -> clinic.logged().get(0)),
                Named.of("plain method", Clinic::first),
                Named.of(
                        "query exception",
                        clinic -> (Owner) ((Rejected) catchThrowableOfType(IllegalStateException.class, clinic::fail)
                                        .getCause())
                                .subject),
                Named.of("command exception", clinic ->
                        (Owner) catchThrowableOfType(Rejected.class, clinic::reject).subject),
                Named.of("callback", clinic -> {
                    List<Owner> received = new ArrayList<>();
                    clinic.forEach(received::add);
                    return received.get(0);
                }),
                Named.of("model", clinic -> {
                    Map<String, Object> model = new HashMap<>();
                    clinic.fill(model);
                    return (Owner) model.get("owner");
                }));
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("exits")
    void changingWhatACallHandsOutLeavesTheStateUnchanged(Function<Clinic, Owner> exit) {
        withClinic(context -> edit(exit.apply(context.getBean(Clinic.class))));
    }

    @Test
    void anEditedCopyWithAFinalCollectionCanBeSaved() {
        context(Clinic.class).run(context -> {
            Clinic clinic = context.getBean(Clinic.class);
            clinic.register(1, "Ada", "Rex");
            Owner owner = clinic.find(1);
            owner.pets.add("Tom");

            assertThat(clinic.save(1, owner)).hasToString("Ada[Rex, Tom]");
            owner.pets.clear();

            assertThat(clinic.find(1)).hasToString("Ada[Rex, Tom]");
        });
    }

    @Test
    void eventsAreCopies() {
        withClinic(context -> {
            context.getBean(Clinic.class).announce(null);

            List<Owner> seen = context.getBean(Listener.class).seen;
            eventually(() -> assertThat(seen).hasSize(2));
            seen.forEach(StateExitsTests::edit);
        });
    }

    @Test
    void aWatchedFieldIsCopied() {
        withClinic(context -> {
            Clinic target = (Clinic) Proxies.target(context.getBean(Clinic.class));

            edit(target.awaitFirst(context.getBean(StateWatch.class)).join());
        });
    }

    @Test
    void aHolderIsCopiedAndAnImmutableListIsNot() {
        withClinic(context -> {
            Clinic clinic = context.getBean(Clinic.class);

            assertThat(clinic.visits().getAndSet(7)).isEqualTo(1);
            assertThat(clinic.offers()).isSameAs(clinic.offers());
        });
    }

    @Test
    void objectsThatCannotReachTheStateKeepTheirIdentity() {
        withClinic(context -> {
            Clinic clinic = context.getBean(Clinic.class);
            clinic.getLocalNotes().add("note");

            assertThat(List.of(clinic.subscribe(), clinic.poll(), clinic.queue(), clinic.follow()))
                    .zipSatisfy(
                            clinic.getSubscribers(),
                            (returned, kept) -> assertThat(returned).isSameAs(kept));
            assertThat(clinic.getLocalNotes()).containsExactly("note");
        });
    }

    static class Reception {

        @ReplicatedState
        private int calls;

        private final Clinic clinic;

        Reception(Clinic clinic) {
            this.clinic = clinic;
        }

        @ReplicatedCommand("reception.rename")
        public void rename() {
            calls++;
            clinic.find(1).name = "Grace";
            clinic.getOwners().get(1).pets.add("Tom");
        }

        @ReplicatedQuery
        public int calls() {
            return calls;
        }
    }

    @Test
    void aCommandStillGetsTheLiveObjectsOfAnotherBean() {
        context(Clinic.class, Reception.class).run(context -> {
            context.getBean(Clinic.class).register(1, "Ada", "Rex");

            context.getBean(Reception.class).rename();

            assertThat(context.getBean(Clinic.class).describe()).isEqualTo("{1=Grace[Rex, Tom]} 1");
        });
    }

    static class Lazy extends Clinic {

        @ReplicatedQuery
        public Iterator<Owner> iterator() {
            return view().iterator();
        }

        @ReplicatedQuery
        public List<Supplier<Owner>> suppliers() {
            return List.of(() -> find(1));
        }

        @ReplicatedQuery
        public Iterable<Owner> iterable() {
            Collection<Owner> owners = view();
            return () -> owners.stream().iterator();
        }
    }

    @Test
    void aResultThatCannotBeCopiedKeepsWorkingAndIsReported(CapturedOutput output) {
        context(Lazy.class).run(context -> {
            assertThat(output)
                    .contains("The result of Lazy.iterator() cannot be copied: its Iterator")
                    .contains("The result of Lazy.suppliers() cannot be copied: its Supplier")
                    .doesNotContain("Lazy.iterable()");
            Lazy lazy = context.getBean(Lazy.class);
            lazy.register(1, "Ada", "Rex");

            assertThat(lazy.iterator().next().name).isEqualTo("Ada");
            assertThat(lazy.iterable()).hasSize(1);
            assertThat(context.getBean(RaftNode.class).warnings().get("uncopiedState"))
                    .contains("Lazy.iterator()", "Lazy.suppliers()", "Lazy.iterable() cannot be copied: a lambda");
        });
    }

    static class Configured {

        @ReplicatedState
        private Owner settings;

        Configured(Owner settings) {
            this.settings = settings;
        }

        @ReplicatedCommand("configured.set")
        public void set(Owner next) {
            settings = next;
        }

        @ReplicatedQuery
        public Owner settings() {
            return settings;
        }
    }

    @Test
    void aBeanThatIsTheInitialStateIsCopied() {
        context(Owner.class, Configured.class).run(context -> {
            context.getBean(Configured.class).settings().name = "unsaved";

            assertThat(context.getBean(Configured.class).settings().name).isEmpty();
        });
    }

    static class Seeder {
        Seeder(Clinic clinic) {
            clinic.getOwners().put(2, new Owner());
        }
    }

    @Test
    void aGetterCanStillSetAnInitialValueDuringStartupAndIsReported() {
        context(Clinic.class, Seeder.class).run(context -> {
            assertThat(context.getBean(Clinic.class).all()).containsOnlyKeys(2);
            assertThat(context.getBean(RaftNode.class).warnings().get("uncopiedState"))
                    .contains("Clinic.getOwners() during startup");
        });
    }

    static class Journal implements StreamedState {
        private final StringBuilder text = new StringBuilder();

        @ReplicatedCommand("journal.append")
        public void append(String line) {
            text.append(line);
        }

        @ReplicatedQuery
        public CharSequence read() {
            return text;
        }

        public StringBuilder getText() {
            return text;
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
            return out -> out.write(bytes);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            text.replace(0, text.length(), new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void streamedStateIsCopiedToo() {
        context(Journal.class).run(context -> {
            Journal journal = context.getBean(Journal.class);
            journal.append("a");

            ((StringBuilder) journal.read()).append("b");
            journal.getText().append("c");

            assertThat(journal.read()).hasToString("a");
        });
    }

    static class Archive {

        @ReplicatedState
        private final StoredMap<Integer, String> lines = StoredMap.create();

        @ReplicatedCommand("archive.put")
        public void put(int key, String line) {
            lines.put(key, line);
        }

        @ReplicatedQuery
        public Map<Integer, String> lines() {
            return lines;
        }
    }

    @Test
    void aStoredMapIsNotCopiedIntoTheHeap() {
        context(Archive.class)
                .run(context -> assertThatThrownBy(context.getBean(Archive.class)::lines)
                        .hasMessageContaining("lines() returned a StoredMap"));
    }

    private static void edit(Owner owner) {
        assertThat(owner).hasToString("Ada[Rex]");
        owner.name = "unsaved";
        owner.pets.clear();
    }

    private static void withClinic(ThrowingConsumer<ApplicationContext> caller) {
        context(Clinic.class, Listener.class).run(context -> {
            Clinic clinic = context.getBean(Clinic.class);
            clinic.register(1, "Ada", "Rex");

            caller.accept(context);

            assertThat(clinic.describe()).isEqualTo(UNCHANGED);
            assertThat(context.getBean(RaftNode.class).warnings()).doesNotContainKey("uncopiedState");
        });
    }
}
