package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.BulkChange;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/** The process of {@link SmallHeapTests}. It takes the member's properties as arguments, and exits with 0 if all checks pass. */
@NullMarked
final class SmallHeapMember {

    private static final int PAGES = 55_000;
    private static final int PAGE_LENGTH = 5_000;

    private SmallHeapMember() {}

    @EnableAutoConfiguration
    @Import(Texts.class)
    static class App {}

    /** Its texts are as long as the estimate allows for, which is the worst case. */
    record Form(String a, String b, String c, String d, String e, String f, String g, List<String> lines) {
        Form {
            lines = List.copyOf(lines);
        }
    }

    record ByA(String a) {}

    static class Texts {

        @ReplicatedState
        private final StoredMap<Integer, String> texts = StoredMap.create();

        @ReplicatedState
        private final StoredMap<Integer, Form> forms = StoredMap.create();

        @ReplicatedState
        private final StoredMap<Integer, Form> indexed = StoredMap.create();

        final StoredIndex<ByA, Integer, Form> byA = indexed.index(ByA.class);

        @ReplicatedState
        private BulkChange<Integer> change = new BulkChange<>();

        @ReplicatedCommand("texts.put")
        public void put(int from, int count, int length, char letter) {
            for (int key = from; key < from + count; key++) {
                texts.put(key, String.valueOf(letter).repeat(length));
            }
        }

        @ReplicatedCommand("texts.fill")
        public void fill(int from, int count, int lines) {
            String text = "f".repeat(72);
            for (int key = from; key < from + count; key++) {
                forms.put(key, new Form(text, text, text, text, text, text, text, Collections.nCopies(lines, text)));
            }
        }

        @ReplicatedCommand("texts.index")
        public void index(int count, char letter) {
            String text = String.valueOf(letter).repeat(72);
            for (int key = 0; key < count; key++) {
                indexed.put(key, new Form(text, text, text, text, text, text, text, List.of()));
            }
        }

        @ReplicatedCommand("texts.clear")
        public void clear(int from, int to) {
            texts.subMap(from, to).clear();
        }

        @ReplicatedCommand("texts.replace-all")
        public void replaceAll() {
            texts.replaceAll((key, text) -> text + "!");
        }

        @ReplicatedCommand("texts.step")
        public boolean step() {
            change.start("append");
            return change.replaceAll(texts, (key, text) -> text + "!");
        }

        @ReplicatedQuery
        public List<Integer> lengths() {
            return texts.values().stream().map(String::length).distinct().toList();
        }
    }

    public static void main(String[] arguments) {
        try {
            try (ConfigurableApplicationContext context = start(arguments)) {
                Texts texts = context.getBean(Texts.class);
                rewrite(texts);
                runLargestCommands(texts);
                runMostWrites(texts);
                assertThatIllegalStateException().isThrownBy(texts::replaceAll);
            }
            try (ConfigurableApplicationContext context = start(arguments)) {
                assertThat(context.getBean(Texts.class).lengths())
                        .contains(PAGE_LENGTH + 1)
                        .doesNotContain(PAGE_LENGTH + 2);
            }
        } catch (RuntimeException | Error failure) {
            failure.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static ConfigurableApplicationContext start(String[] arguments) {
        return new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .run(arguments);
    }

    private static void rewrite(Texts texts) {
        for (int from = 0; from < PAGES; from += 5_000) {
            texts.put(from, 5_000, PAGE_LENGTH, 'p');
        }
        assertThatIllegalStateException().isThrownBy(texts::replaceAll).withMessageContaining("BulkChange");
        assertThat(texts.lengths()).containsExactly(PAGE_LENGTH);
        while (texts.step()) {
            // Each call is one step.
        }
        assertThat(texts.lengths()).containsExactly(PAGE_LENGTH + 1);
    }

    /** Each uses the whole allowance for small writes, or is rejected beyond it. */
    private static void runMostWrites(Texts texts) {
        texts.put(10_000_000, 390_000, 72, 's');
        texts.put(10_000_000, 390_000, 72, 't');
        texts.clear(10_000_000, 10_390_000);
        texts.put(10_000_000, 190_000, 328, 'u');
        texts.fill(10_000_000, 117_000, 0);
        texts.index(117_000, 'i');
        texts.index(69_000, 'j');
        assertThatIllegalStateException()
                .isThrownBy(() -> texts.put(20_000_000, 1_000_000, 72, 'x'))
                .withMessageContaining("smallest heap");
    }

    /** Each is just within the bound, and follows others that have filled the overlays. */
    private static void runLargestCommands(Texts texts) {
        List<Runnable> commands = new ArrayList<>();
        // A lookup reads the block of the neighboring keys, so the small values get small neighbors.
        for (int key : List.of(100_000, 5_000_000)) {
            texts.put(key, 1_000, 72, 'n');
            texts.fill(key, 1_000, 0);
        }
        for (int round = 0; round < 2; round++) {
            int keys = -1_000_000 * (round + 1);
            commands.add(() -> texts.put(-keys, 130_000, 72, 't'));
            commands.add(() -> texts.put(keys - 100, 62, 530_000, 'h'));
            commands.add(() -> texts.fill(-keys, 39_000, 0));
            commands.add(() -> texts.fill(keys - 100, 4, 115_000));
            commands.add(() -> texts.put(keys - 200, 4, 8_380_000, 'v'));
            commands.add(() -> texts.put(keys - 200, 2, 8_380_000, 'w'));
            commands.add(() -> texts.put(keys - 300, 4, 4_190_000, 'ж'));
        }
        commands.forEach(Runnable::run);
    }
}
