package io.raftify.replication.stored;

import static io.raftify.replication.ReplicationTestSupport.context;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedFields;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

/** A command whose writes to stored maps are too large is rejected from format level 3 on. */
@NullMarked
@Tag("extended")
class WriteBoundTests {

    private static final int MIB = 1 << 20;

    enum Excess {
        REPLACE_ALL,
        RANGE_CLEAR,
        REMOVE_IF,
        TINY_ENTRIES,
        HUGE_VALUE,
        SEVERAL_MAPS,
        NESTED_COMMANDS,
        CAUGHT,
        WRAPPED
    }

    static class Archive {

        @ReplicatedState
        final StoredMap<Integer, String> pages = StoredMap.create();

        @ReplicatedCommand("archive.add")
        public void add(int key) {
            pages.put(key, "a".repeat(MIB));
        }
    }

    static class Catalog {

        record Page(String text, int a, int b) {}

        record ByText(String text) {}

        record ByA(int a, String text) {}

        record ByB(int b, String text) {}

        @ReplicatedState
        final StoredMap<Integer, Page> pages = StoredMap.create();

        final StoredIndex<ByText, Integer, Page> byText = pages.index(ByText.class);
        final StoredIndex<ByA, Integer, Page> byA = pages.index(ByA.class);
        final StoredIndex<ByB, Integer, Page> byB = pages.index(ByB.class);

        @ReplicatedCommand("catalog.fill")
        public int fill(int count) {
            for (int key = 0; key < count; key++) {
                pages.put(key, new Page("p".repeat(5_000), key, key));
            }
            return pages.size();
        }
    }

    @Test
    void severalIndexesLowerTheLimit() {
        context(Catalog.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(3);
            Catalog catalog = context.getBean(Catalog.class);

            assertThatIllegalStateException()
                    .isThrownBy(() -> catalog.fill(4_000))
                    .withMessageContaining("32 MiB");
            assertThat(catalog.fill(100)).isEqualTo(100);
        });
    }

    static class Library {

        @ReplicatedState
        final StoredMap<Integer, String> books = StoredMap.create();

        @ReplicatedState
        final StoredMap<Integer, String> notes = StoredMap.create();

        @ReplicatedState
        final List<Integer> inbox = new ArrayList<>();

        @ReplicatedState
        int attempts;

        private final Archive archive;

        Library(Archive archive) {
            this.archive = archive;
        }

        @ReplicatedCommand("library.add")
        public void add(int key, int length) {
            books.put(key, "b".repeat(length));
            inbox.add(key);
        }

        @ReplicatedCommand("library.remove")
        public void remove(int key) {
            books.remove(key);
            notes.put(key, "removed");
        }

        @ReplicatedCommand("library.plain")
        public void plain(Excess excess, @Nullable CommandContext context) {
            attempts++;
            requireNonNull(context).schedule("library.due", "key", Duration.ofDays(1));
            exceed(excess);
        }

        @ReplicatedCommand(value = "library.atomic", atomic = true)
        public void atomic(Excess excess) {
            inbox.clear();
            exceed(excess);
        }

        @ReplicatedCommand("library.drain")
        public void drain() {
            while (!inbox.isEmpty()) {
                notes.put(inbox.get(0), "n".repeat(MIB));
                inbox.remove(/* index */ 0);
            }
        }

        @ReplicatedCommand("library.throw")
        public void changeAndThrow() {
            attempts++;
            notes.put(0, "kept");
            throw new IllegalArgumentException();
        }

        @ReplicatedCommand("library.cancel")
        public boolean cancel(@Nullable CommandContext context) {
            return requireNonNull(context).cancel("library.due", "key");
        }

        @ReplicatedTimer("library.due")
        void due(String key) {}

        private void exceed(Excess excess) {
            switch (excess) {
                case REPLACE_ALL -> books.replaceAll((key, text) -> text + "!");
                case RANGE_CLEAR -> books.tailMap(1).clear();
                case REMOVE_IF -> books.values().removeIf(text -> !text.isEmpty());
                case TINY_ENTRIES -> {
                    for (int key = 0; key < 1_000_000; key++) {
                        notes.put(key, "");
                    }
                }
                case HUGE_VALUE -> notes.put(0, "€".repeat(3 * MIB));
                case SEVERAL_MAPS -> {
                    books.headMap(20).clear();
                    for (int key = 0; key < 20; key++) {
                        notes.put(key, "n".repeat(MIB));
                    }
                }
                case NESTED_COMMANDS -> {
                    for (int key = 0; key < 40; key++) {
                        archive.add(key);
                    }
                }
                case CAUGHT -> {
                    for (int key = 0; key < 40; key++) {
                        try {
                            books.remove(key);
                        } catch (IllegalStateException ignored) {
                            attempts++;
                        }
                    }
                }
                case WRAPPED -> {
                    try {
                        books.tailMap(1).clear();
                    } catch (IllegalStateException rejected) {
                        throw new IllegalArgumentException("Try again.", rejected);
                    }
                }
            }
        }

        @ReplicatedQuery
        public List<Integer> sizes() {
            return List.of(books.size(), notes.size(), inbox.size(), attempts);
        }
    }

    private static void atLevel(int level, int books, Consumer<ApplicationContext> test) {
        context(Library.class, Archive.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(level);
            for (int key = 0; key < books; key++) {
                context.getBean(Library.class).add(key, MIB);
            }
            test.accept(context);
        });
    }

    private static List<String> digests(ApplicationContext context) {
        return ReplicatedFields.read(
                context.getBean(ReplicatedBeans.class),
                fields -> fields.stream()
                        .map(ReplicatedFields.ReplicatedField::digest)
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void rejectedCommandChangesNothing(Excess excess) {
        atLevel(3, 34, context -> {
            Library library = context.getBean(Library.class);
            List<String> before = digests(context);

            assertThatIllegalStateException()
                    .isThrownBy(() -> library.plain(excess, null))
                    .withMessageContainingAll("was rejected", "It changed nothing", "BulkChange");
            assertThat(library.cancel(null)).isFalse();
            assertThatIllegalStateException()
                    .isThrownBy(() -> library.atomic(excess))
                    .withMessageContainingAll("was rejected", "It changed nothing", "BulkChange");

            assertThat(digests(context)).isEqualTo(before);
            library.remove(0);
            assertThat(library.sizes()).containsExactly(33, 1, 34, 0);
        });
    }

    @Test
    void commandThatChangesHeapObjectsKeepsItsEarlierChangesAndLosesNothing() {
        atLevel(3, 0, context -> {
            Library library = context.getBean(Library.class);
            for (int key = 0; key < 40; key++) {
                library.add(key, 1);
            }

            assertThatIllegalStateException()
                    .isThrownBy(library::drain)
                    .withMessageContainingAll("earlier changes remain", "not atomic", "BulkChange");

            assertThat(library.sizes()).containsExactly(40, 31, 9, 0);
        });
    }

    @Test
    void changesStillSurviveAnyOtherException() {
        atLevel(3, 0, context -> {
            Library library = context.getBean(Library.class);

            assertThatIllegalArgumentException().isThrownBy(library::changeAndThrow);

            assertThat(library.sizes()).containsExactly(0, 1, 0, 1);
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void olderLevelAppliesTheCommandAndWarns(CapturedOutput output) {
        atLevel(2, 34, context -> {
            Library library = context.getBean(Library.class);
            assertThat(output).doesNotContain("may exhaust the heap");

            library.plain(Excess.RANGE_CLEAR, null);

            assertThat(library.sizes()).containsExactly(1, 0, 34, 1);
            assertThat(output.getAll())
                    .containsOnlyOnce("'library.plain' may exhaust the heap")
                    .contains("older version of raftify", "BulkChange");
        });
    }

    @Test
    void oversizedValueOfAnOlderLevelCanBeRemoved() {
        context(Library.class, Archive.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(2);
            Library library = context.getBean(Library.class);
            library.add(0, 33 * MIB);
            context.getBean(SingleMemberNode.class).setFormatLevel(3);

            library.remove(0);

            assertThat(library.sizes()).containsExactly(0, 1, 1, 0);
        });
    }
}
