package io.raftify.replication.encoding.exact;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.FormatFeature;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.StoredMap;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.outcome.ExceptionFields;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.testnode.SingleMemberNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.text.Collator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

/** Values that a constructor, a comparator or a key's form would alter on their way. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class AlteredValuesTests {

    private static final String ESCAPES = "the constructor of " + Html.class.getName() + " changes 'text'";
    private static final Locale TAIWAN = Locale.forLanguageTag("zh-Hant-TW");

    record Html(String text) {
        Html {
            text = text.replace("&", "&amp;");
        }
    }

    record Fee(long cents) {
        Fee {
            cents += 30;
        }
    }

    /** Changes a value only a limited number of times. */
    record Plain(String text, List<String> notes) {
        Plain {
            text = text.replace("&amp;", "&");
        }
    }

    record Page(Optional<Html> title, List<Html> paragraphs) {
        Page {
            paragraphs = List.copyOf(paragraphs);
        }
    }

    record Trail(List<String> steps) {
        Trail {
            steps = new ArrayList<>(steps);
            steps.add("created");
        }
    }

    /** Normalizes, and so accepts its own output. */
    record Tags(String name, Set<String> tags, Map<String, Tag> byName) {
        Tags {
            name = name.strip().toLowerCase(Locale.ROOT);
            tags = Set.copyOf(tags);
            byName = Map.copyOf(byName);
        }
    }

    /** Has no {@code equals}. */
    static class Tag {
        String name = "";

        static Tag of(int number) {
            Tag tag = new Tag();
            tag.name = "tag" + number;
            return tag;
        }
    }

    static class Price {
        final long cents;

        Price(long cents) {
            this.cents = cents + 30;
        }
    }

    record Menu(Map<Locale, String> names) {
        Menu {
            names = Map.copyOf(names);
        }
    }

    static class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @SuppressWarnings("serial")
        final Html reason;

        Refused(Html reason) {
            this.reason = reason;
        }
    }

    static class Site {

        @ReplicatedState
        final StoredMap<String, Page> pages = StoredMap.create();

        @ReplicatedState
        final StoredMap<Html, Long> titles = StoredMap.create();

        @ReplicatedState
        final StoredMap<String, Menu> menus = StoredMap.create();

        @ReplicatedState
        final List<Fee> fees = new ArrayList<>();

        @ReplicatedState
        final List<Trail> trails = new ArrayList<>();

        @ReplicatedState
        final List<Plain> plain = new ArrayList<>();

        @ReplicatedState
        final Set<Locale> locales = new HashSet<>();

        @ReplicatedCommand("locale")
        @SuppressWarnings("deprecation")
        public void locale(String language, String country, String variant) {
            locales.add(new Locale(language, country, variant));
        }

        @ReplicatedQuery
        public List<String> locales() {
            return locales.stream().map(Locale::toString).toList();
        }

        @ReplicatedCommand("page")
        public void page(String text) {
            pages.put("home", new Page(Optional.empty(), List.of(new Html(text))));
        }

        @ReplicatedCommand("title")
        public void title(String text) {
            titles.put(new Html(text), 1L);
        }

        @ReplicatedCommand("heap")
        public void heap(String kind) {
            switch (kind) {
                case "Fee" -> fees.add(new Fee(1));
                case "Trail" -> trails.add(new Trail(List.of()));
                default -> plain.add(new Plain("&amp;amp;", List.of()));
            }
        }

        @ReplicatedCommand(value = "fail", atomic = true)
        public void fail() {
            trails.get(0).steps().add("failed");
            throw new IllegalStateException("rolled back");
        }

        @ReplicatedCommand("take")
        public void take(@Nullable Page page, @Nullable Price price, @Nullable Plain text) {}

        @ReplicatedCommand("ordered")
        public String ordered(SortedSet<String> names, Queue<Integer> jobs) {
            return names + " " + jobs.peek();
        }

        @SuppressWarnings("NonApiType") // Unlike a Set, it is deserialized in another order.
        @ReplicatedCommand("unordered")
        public Tags unordered(Tags tags, HashSet<Tag> others) {
            return tags;
        }

        @ReplicatedCommand("render")
        public List<Html> render(String text) {
            return List.of(new Html(text));
        }

        @ReplicatedCommand("ranking")
        public SortedSet<String> ranking() {
            return reversed("a", "b");
        }

        @ReplicatedCommand("menu")
        public @Nullable String menu(Map<Locale, String> names) {
            menus.put("drinks", new Menu(names));
            return names.get(TAIWAN);
        }

        @ReplicatedQuery
        public Map<Locale, String> names() {
            return menus.get("drinks").names();
        }

        @ReplicatedQuery
        public List<String> stored() {
            List<String> all = new ArrayList<>();
            pages.values().forEach(page -> all.add(page.paragraphs().get(0).text()));
            titles.keySet().forEach(title -> all.add(title.text()));
            return all;
        }

        @ReplicatedQuery
        public int steps() {
            return trails.get(0).steps().size();
        }
    }

    @Test
    void aLocaleKeyKeepsItsScript() {
        context(Site.class).run(context -> {
            Site site = context.getBean(Site.class);

            assertThat(site.menu(Map.of(TAIWAN, "tea"))).isEqualTo("tea");
            assertThat(site.names()).containsOnlyKeys(TAIWAN);

            // An entry of a version with other argument types is checked as a conversion.
            byte[] converted = commands(node(context)).get(0).toBuilder()
                    .clearArgumentsForm()
                    .build()
                    .toByteArray();
            assertThat(node(context).arrives(converted)).succeedsWithin(Duration.ofSeconds(60));
        });
    }

    /** Preview 3 made the first two out of other locales, so a state may hold them. */
    @Test
    void aLocaleWithoutALanguageTagSurvivesASnapshot() {
        context(Site.class).run(context -> {
            Site site = context.getBean(Site.class);
            site.locale("und", "", "");
            site.locale("zh", "TW", "#Hant");
            site.locale("no", "NO", "NY");

            node(context).restore(node(context).writeSnapshot());

            assertThat(site.locales()).containsExactlyInAnyOrder("und", "zh_TW_#Hant", "no_NO_NY");
        });
    }

    @Test
    void aStoredRecordThatItsConstructorWouldChangeIsRejected() {
        context(Site.class).run(context -> {
            Site site = context.getBean(Site.class);
            site.page("ab");

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> site.page("a&b"))
                    .withMessageContainingAll("was not stored", ".pages", ESCAPES)
                    .withMessageNotContaining("a&");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> site.title("a&b"))
                    .withMessageContainingAll(".titles", ESCAPES);
            assertThat(site.stored()).containsExactly("ab");
        });
    }

    @Test
    void anArgumentThatWouldChangeIsNotProposed() {
        context(Site.class).run(context -> {
            Site site = context.getBean(Site.class);
            Queue<Integer> jobs = new PriorityQueue<>(List.of(1, 3, 2));

            assertThatThrownBy(() -> site.take(new Page(Optional.of(new Html("a&b")), List.of()), null, null))
                    .isInstanceOf(UnsupportedArgumentException.class)
                    .hasMessageContainingAll("Argument 1", ESCAPES);
            assertThatThrownBy(() -> site.take(null, null, new Plain("&amp;amp;", List.of())))
                    .hasMessageContainingAll("Argument 3", "Plain changes 'text'");
            assertThatThrownBy(() -> site.ordered(reversed("a", "b"), new PriorityQueue<>()))
                    .hasMessageContainingAll("Argument 1", "comparator");
            assertThat(node(context).entries()).isEmpty();

            // A graph restores the fields of a class without its constructor.
            assertThatNoException().isThrownBy(() -> site.take(null, new Price(1), null));
            assertThat(site.ordered(new TreeSet<>(), jobs))
                    .as("a queue that is sent as a graph")
                    .isEqualTo("[] 1");
        });
    }

    @Test
    void normalizingConstructorsAndUnorderedCollectionsAreAccepted() {
        context(Site.class).run(context -> {
            Set<String> names = new LinkedHashSet<>();
            Map<String, Tag> byName = new HashMap<>();
            HashSet<Tag> others = new HashSet<>();
            IntStream.range(0, 100).forEach(i -> {
                names.add("name" + i);
                byName.put("name" + i, Tag.of(i));
                others.add(Tag.of(i % 50));
            });

            Tags back = context.getBean(Site.class).unordered(new Tags(" A ", names, byName), others);

            assertThat(back.name()).isEqualTo("a");
            assertThat(back.tags()).isEqualTo(names);
        });
    }

    @Test
    void aResultThatWouldChangeIsReportedInsteadOfReturned() {
        context(Site.class).run(context -> {
            Site site = context.getBean(Site.class);

            assertThat(site.render("ab")).containsExactly(new Html("ab"));
            assertThatThrownBy(() -> site.render("a&b"))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContainingAll("was applied", ESCAPES);
            assertThat(List.copyOf(site.ranking())).containsExactly("b", "a");
        });
    }

    @Test
    void anExceptionIsNotRebuiltWithAChangedField() {
        assertThat(ExceptionFields.write(new Refused(new Html("ab")), FormatFeature.highestLevel()))
                .containsOnlyKeys("reason");
        assertThat(ExceptionFields.write(new Refused(new Html("a&b")), FormatFeature.highestLevel()))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Fee", "Trail", "Plain"})
    void aSnapshotThatWouldRestoreAnotherRecordFails(String kind) {
        context(Site.class).run(context -> {
            context.getBean(Site.class).heap(kind);

            assertThatThrownBy(node(context)::writeSnapshot).hasStackTraceContaining(kind + " changes '");
        });
    }

    @Test
    void aRollbackDoesNotChangeARecord() {
        context(Site.class).run(context -> {
            Site site = context.getBean(Site.class);
            site.heap("Trail");

            assertThatThrownBy(site::fail).hasMessage("rolled back");
            assertThat(site.steps()).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"Fee", "Trail"})
    void aSnapshotOfAnOlderVersionIsNotRestoredWithAChangedRecord(String kind) {
        context(Site.class).run(context -> {
            context.getBean(Site.class).heap(kind);
            ReplicatedStateMachine machine = context.getBean(ReplicatedStateMachine.class);
            ByteArrayOutputStream older = new ByteArrayOutputStream();
            new Waiver().apply(() -> {
                try {
                    machine.snapshot().writeTo(older);
                } catch (IOException impossible) {
                    throw new UncheckedIOException(impossible);
                }
                return older;
            });

            assertThatThrownBy(() -> node(context).restore(older.toByteArray()))
                    .hasStackTraceContaining(kind + " changes '");
        });
    }

    /** Preview 3 has stored the entry, so this version must replay it alike. */
    @Test
    void entryOfAnOlderMemberIsStoredWithAWarning(CapturedOutput output) {
        List<CommandEnvelope> log = new ArrayList<>();
        context(Site.class).run(context -> {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> context.getBean(Site.class).page("a&b"));
            assertThat(node(context).warnings()).doesNotContainKey("alteredValues");
            log.addAll(commands(node(context)));
        });
        context(Site.class).run(context -> {
            node(context)
                    .arrives(log.get(0).toBuilder().clearExactValues().build().toByteArray())
                    .join();

            assertThat(output).contains(ESCAPES, "older version of raftify");
            assertThat(node(context).warnings().get("alteredValues")).contains(ESCAPES);
            assertThatThrownBy(context.getBean(Site.class)::stored)
                    .as("a query gives no wrong answer")
                    .hasMessageContaining(ESCAPES);
        });
    }

    static final class Sku {
        String code = "a";
        int hash;

        @Override
        public boolean equals(Object other) {
            return other instanceof Sku sku && sku.code.equals(code);
        }

        @Override
        public int hashCode() {
            if (hash == 0) {
                hash = code.hashCode();
            }
            return hash;
        }
    }

    static class Catalog {

        @ReplicatedState
        int calls;

        @ReplicatedCommand("skus")
        public Set<Sku> skus(Set<Sku> skus) {
            calls++;
            return Set.of(new Sku());
        }

        @ReplicatedCommand("names")
        public void names(SortedSet<String> names) {
            calls += names.headSet("m").size();
        }
    }

    @Test
    void aCachedHashCodeIsNoChange() {
        context(Catalog.class)
                .run(context -> assertThat(context.getBean(Catalog.class).skus(Set.of(new Sku())))
                        .containsExactly(new Sku()));
    }

    @Test
    void aComparatorThatWouldBeLostIsRejectedEvenIfTheOrderIsTheSame() {
        context(Catalog.class).run(context -> {
            Catalog catalog = context.getBean(Catalog.class);
            catalog.names(new TreeSet<>(Comparator.<String>naturalOrder()));
            catalog.names(new TreeSet<>(String.CASE_INSENSITIVE_ORDER));

            assertThatThrownBy(() -> catalog.names(new TreeSet<>(Collator.getInstance(Locale.ROOT))))
                    .isInstanceOf(UnsupportedArgumentException.class);
        });
    }

    private static SortedSet<String> reversed(String... names) {
        SortedSet<String> set = new TreeSet<>((one, other) -> other.compareTo(one));
        set.addAll(List.of(names));
        return set;
    }

    private static SingleMemberNode node(ApplicationContext context) {
        return context.getBean(SingleMemberNode.class);
    }
}
